// A person's skips and retries, which are records of the inbox. One may lie behind a backlog, or be unread when a new
// owner begins. So before a blocked message is attempted again, the rest of the inbox is searched for them.
import { ActorlogError } from '@actorlog/client'
import type { Command } from '@actorlog/stateful-engine/messages'
import type { Input, Task } from '@actorlog/stateful-engine/program'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import { type FoundCommand, readCommands } from '../store/inbox-commands.ts'

/** A search that has ended. */
interface Search {
  readonly found: readonly FoundCommand[]
  /** Those that waited when it began. */
  readonly mailboxes: readonly Mailbox[]
}

/** While no attempt is due, a backlog is searched this often. */
const SEARCH_EVERY_MS = 1000
const RETRY_MS = 100

/** Finds the commands of one partition ahead of its intake. */
export class CommandsAhead {
  readonly #task: Task
  readonly #mailboxes: Pick<Mailboxes, 'putBack'>
  readonly #obey: (id: string, command: Command) => void
  /** They keep their shares, so that no time passes between the search and their attempts. */
  #waiting: Mailbox[] = []
  #search: Search | 'running' | undefined
  #searchedTo = 0n
  /** By the monotonic clock. */
  #endedAt = Number.NEGATIVE_INFINITY
  #hasFailed = false
  /** The offsets of those that are obeyed, until the intake comes to them. */
  readonly #obeyed = new Set<bigint>()

  constructor(
    task: Task,
    mailboxes: Pick<Mailboxes, 'putBack'>,
    obey: (id: string, command: Command) => void,
  ) {
    this.#task = task
    this.#mailboxes = mailboxes
    this.#obey = obey
  }

  /** Whether the first message may be attempted now. If not, the mailbox is made ready when it may. */
  admits(mailbox: Mailbox): boolean {
    const { attempts, heldSince, isSearched } = mailbox.first
    if ((attempts === 0 && heldSince === undefined) || isSearched === true) return true
    this.#waiting.push(mailbox)
    return false
  }

  /** For the command that the intake takes at this offset. */
  wasObeyed(offset: bigint): boolean {
    return this.#obeyed.delete(offset)
  }

  /** Returns whether it has done anything. `hasBlocked`: a message is held, or in a pause. */
  step(hasBlocked: boolean): boolean {
    const search = this.#search
    if (search === undefined && !hasBlocked && this.#waiting.length === 0) return false
    const [input] = this.#task.inputs
    if (input === undefined || search === 'running') return false
    if (search !== undefined) return this.#apply(search, input)
    const isAwaited = this.#waiting.length > 0
    if (!isAwaited && input.peek() === undefined) return false
    const pauseMs = isAwaited ? Number(this.#hasFailed) * RETRY_MS : SEARCH_EVERY_MS
    const leftMs = this.#endedAt + pauseMs - this.#task.client.doors.clock.now()
    if (leftMs > 0) this.#task.wake(leftMs)
    else void this.#run(input)
    return false
  }

  #apply({ found, mailboxes }: Search, input: Input): boolean {
    this.#search = undefined
    for (const [offset, id, command] of found) {
      if (offset < input.position) continue
      this.#obeyed.add(offset)
      this.#obey(id, command)
    }
    for (const mailbox of mailboxes.toReversed()) {
      mailbox.first.isSearched = true
      this.#mailboxes.putBack(mailbox)
    }
    // Further ones may wait for the next search.
    this.#task.wake()
    return found.length + mailboxes.length > 0
  }

  async #run(input: Input): Promise<void> {
    const task = this.#task
    const mailboxes = this.#waiting.splice(0)
    this.#search = 'running'
    try {
      this.#search = { found: await this.#read(input), mailboxes }
    } catch (error) {
      if (!(error instanceof ActorlogError && error.retriable)) return task.fail(error)
      this.#search = undefined
      this.#waiting = [...mailboxes, ...this.#waiting]
    }
    this.#hasFailed = this.#search === undefined
    this.#endedAt = task.client.doors.clock.now()
    task.wake()
  }

  async #read(input: Input): Promise<Search['found']> {
    const { client, partition, signal } = this.#task
    const place = { topic: input.topic.name, partition }
    const [last] = await client.admin.listOffsets([place], 'latest', {
      confirmLeaders: true,
      signal,
    })
    const end = last?.offset ?? 0n
    // An unclean election may have shortened the log.
    const isAhead = this.#searchedTo > input.position && this.#searchedTo <= end
    const from = isAhead ? this.#searchedTo : input.position
    const found = await readCommands(client, {
      ...place,
      topicId: input.topic.id,
      signal,
      from,
      end,
    })
    this.#searchedTo = end
    return found
  }
}
