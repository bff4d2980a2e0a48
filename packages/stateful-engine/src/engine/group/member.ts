// A system's membership in the consumer group of a program. It reads no records: it starts and stops the actors of
// the partitions that it is assigned. It lives on the main thread, so the death of a worker causes no rebalance.
// The partitions of a worker that cannot import the program move to a worker that has it. While none has, the member
// stays out of the group, whose other members take its partitions.
import { ActorlogError, type Client, type Duration, type TopicPartition } from '@actorlog/client'
import {
  type ActorEvent,
  checkKeys,
  codeOf,
  type ImportListener,
  type ImportWatch,
  millisOf,
  type PlainSystem,
  type Thread,
} from '@actorlog/runtime/actors'
import { allowingBreakpoints, clientOf } from '../../cluster/thread-client.ts'
import {
  type Division,
  describeInputs,
  notePrepared,
  prepareTopics,
} from '../input/program-topics.ts'
import type { Program } from '../program/program.ts'
import { HEARTBEAT_MS_MAX } from '../program/program-options.ts'
import type { RunnableDefinition } from './partition-actor.ts'
import { PartitionActors } from './partition-actors.ts'
import { identityOf, type ProgramView, programViewOf } from './program-view.ts'
import { TaskInquiry } from './task-inquiry.ts'
import { errorText } from './thread-tasks.ts'

/** A processor, or a kind of entity, that runs in a system. Leaving an `await using` block closes it. */
export interface RunningProcessor extends AsyncDisposable {
  /** The partitions of the input that this system processes now, in order. */
  readonly partitions: readonly number[]
  /**
   * Lets the running handlers finish and commit, for at most `timeout` (default: `stopTimeout`), and leaves the group,
   * whose other members take over. Idempotent.
   */
  close(options?: {
    /** How long to wait for the work in progress. */
    readonly timeout?: Duration
  }): Promise<void>
}

/** What a member uses of its system. */
export interface MemberHost {
  readonly system: PlainSystem
  readonly thread: Thread
  report(event: ActorEvent): void
  watchImport(listener: ImportListener): ImportWatch | undefined
  /** The system may be assigned this many partitions of the program. */
  divided(partitions: number): void
  closed(): void
}

const UNASSIGNED = 'It has no assignment from its group yet.'
const HANDOVER_MS = 3000
const REJOIN_MS = 1000
// A member reads no records, so nothing else would show it an added partition for five minutes.
const DISCOVERY_MS = 5000
// A member whose JoinGroup is never answered waits this long, and no record is handled in its callbacks.
const REBALANCE_MS_MIN = 30_000
/** What a rebalance has beyond the time for a stop. */
const REBALANCE_MARGIN_MS = 10_000

/** One member of a program's group. */
export class Member implements RunningProcessor {
  readonly stopTimeoutMs: number
  readonly #definition: RunnableDefinition
  readonly #program: Program
  readonly #host: MemberHost
  readonly #actors: PartitionActors
  readonly #inquiry: TaskInquiry
  /** Why it has no assignment. Undefined while it has one, even an empty one. */
  #unassigned: string | undefined = UNASSIGNED
  /** Set while no worker thread can import the program. */
  #lacksModule = false
  readonly #closed = new AbortController()
  #running: Promise<void> | undefined
  #closing: Promise<void> | undefined
  #wake: (() => void) | undefined
  /** From the first assignment. */
  #imports: ImportWatch | undefined
  /** Set while it is in the group. `rejoin` leaves it, to join again. */
  #membership: { readonly left: AbortSignal; rejoin(): void } | undefined
  /** The partitions that are on their way to another worker. None rejects. */
  readonly #moves = new Set<Promise<void>>()

  constructor(definition: RunnableDefinition, host: MemberHost) {
    this.#program = definition.program
    this.#definition = definition
    this.#host = host
    this.#actors = new PartitionActors(definition, host)
    this.#inquiry = new TaskInquiry(host.thread, definition.program)
    this.stopTimeoutMs = definition.program.stopTimeoutMs
  }

  get partitions(): readonly number[] {
    return this.#actors.partitions
  }

  /** Never rejects. */
  async inspect(): Promise<ProgramView> {
    const reason = this.#whyUnready()
    return programViewOf(
      identityOf(this.#definition),
      reason,
      await this.#inquiry.ask(this.partitions),
    )
  }

  #whyUnready(): string | undefined {
    if (this.#closing !== undefined) return 'It is closing.'
    if (this.#lacksModule) return 'No worker thread can import its module.'
    if (this.#actors.isSpawning)
      return 'Its partitions are starting: a worker thread is busy, or is importing its module.'
    return this.#unassigned
  }

  /** Resolves after the first assignment. A failure before it rejects; after it, the member rejoins. */
  start(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#running = this.#run(resolve)
        .finally(() => {
          this.#imports?.end()
          this.#host.closed()
        })
        .then(resolve, reject)
    })
  }

  async close(options: { readonly timeout?: Duration } = {}): Promise<void> {
    checkKeys(options, ['timeout'], 'close()')
    await Member.closeAll([this], millisOf(options.timeout ?? this.stopTimeoutMs, 'timeout'))
  }

  /** No partition ends before all have drained, as the handlers of one kind may ask another. */
  static async closeAll(members: readonly Member[], timeoutMs: number): Promise<void> {
    const stopped = PartitionActors.close(
      members.map((member) => member.#actors),
      timeoutMs,
    )
    await Promise.all(members.map((member) => (member.#closing ??= member.#leave(stopped))))
  }

  /** Heartbeats go on until the actors have stopped, so that no successor fences them. */
  async #leave(stopped: Promise<void>): Promise<void> {
    await stopped
    this.#closed.abort()
    this.#imports?.end()
    this.#wake?.()
    await this.#running
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #run(started: () => void): Promise<void> {
    const client = await clientOf(this.#host.thread)
    let hasStarted = false
    while (!this.#closed.signal.aborted) {
      try {
        const division = await prepareTopics(client, this.#program)
        this.#host.divided(division.partitions)
        const rejoins = await this.#join(client, division, () => {
          this.#imports ??= this.#host.watchImport((ids) => this.#cannotLoad(ids))
          this.#unassigned = undefined
          hasStarted = true
          started()
        })
        // Otherwise the loop has ended by `close`, or because the system has closed the client.
        if (!rejoins) return
      } catch (error) {
        if (!hasStarted) throw error
        if (codeOf(error) === 'CLOSED' || codeOf(error) === 'ACTOR_SYSTEM_CLOSED') return
        this.#reportFailure(error)
      }
      await this.#pause(client)
      if (this.#imports !== undefined) await this.#imports.loadable()
      this.#lacksModule = false
    }
  }

  #cannotLoad(ids: readonly string[]): void {
    const partitions = this.#actors.abandon(ids.map(Number))
    const membership = this.#membership
    if (membership === undefined) return
    this.#lacksModule = !this.#imports?.isLoaded()
    if (this.#lacksModule) membership.rejoin()
    else if (partitions.length > 0) {
      const move = this.#actors
        .replace(partitions, membership.left)
        .then((areFree) => {
          if (!areFree && !membership.left.aborted) membership.rejoin()
        })
        .catch((error: unknown) => {
          if (membership.left.aborted || this.#closing !== undefined) return
          this.#reportFailure(error)
          membership.rejoin()
        })
        .finally(() => this.#moves.delete(move))
      this.#moves.add(move)
    }
  }

  /** A partition that is moving would otherwise start after it has been given up. */
  async #stopActors(partitions: () => readonly number[]): Promise<void> {
    while (this.#moves.size > 0) await Promise.all(this.#moves)
    await this.#actors.stop(partitions(), this.stopTimeoutMs)
  }

  #reportFailure(error: unknown): void {
    const { name } = this.#definition
    this.#unassigned = `It cannot join its group: ${errorText(error)}`
    this.#host.report({
      type: 'actorFailed',
      name,
      id: 'group',
      handler: 'join',
      error,
      isAsk: false,
    })
  }

  /**
   * Resolves with whether it has left to join again: an import has failed, or one of several inputs has another number
   * of partitions.
   */
  async #join(client: Client, division: Division, assigned: () => void): Promise<boolean> {
    const { name } = this.#program
    const sessionTimeoutMs = allowingBreakpoints(this.#host.thread, this.#program.sessionTimeoutMs)
    let cancel: (() => void) | undefined
    let fresh: Division | undefined = division
    let isStarting = false
    let hasWaited = false
    const left = new AbortController()
    const rebalanceMs = Math.max(
      REBALANCE_MS_MIN,
      sessionTimeoutMs,
      this.stopTimeoutMs + REBALANCE_MARGIN_MS,
    )
    const consumer = client.consumer({
      group: name,
      topics: division.topic,
      assignors: ['cooperative-sticky'],
      commit: 'manual',
      isolation: 'read_uncommitted',
      userData: this.#program.memberData,
      // Reading them would wait for the open transaction of a dead owner, which only its successor's start aborts.
      groupOffsets: 'ignore',
      discoveryInterval: DISCOVERY_MS,
      sessionTimeout: sessionTimeoutMs,
      maxPollInterval: rebalanceMs,
      heartbeatInterval: Math.min(HEARTBEAT_MS_MAX, Math.ceil(sessionTimeoutMs / 3)),
      signal: this.#closed.signal,
      onAssigned: async (partitions) => {
        const known = fresh
        fresh = undefined
        isStarting = true
        await this.#startActors(client, partitions, known, left.signal).finally(() => {
          isStarting = false
        })
        if (left.signal.aborted) return
        // Partitions that others have to give up come with the next generation, which a spare member never sees.
        if (partitions.length > 0 || hasWaited) assigned()
        else
          cancel ??= client.doors.timer(HANDOVER_MS, () => {
            hasWaited = true
            assigned()
          })
      },
      onRevoked: (partitions) => {
        if (partitions.length >= this.partitions.length) this.#unassigned = UNASSIGNED
        return this.#stopActors(() => partitions.map((it) => it.partition))
      },
    })
    consumer.pause()
    let rejoins = false
    const rejoin = (): void => {
      rejoins = true
      // As below.
      consumer.close().catch(() => {})
    }
    this.#membership = { left: left.signal, rejoin }
    const stopWatching = this.#watchInputs(client, division, rejoin)
    try {
      await consumer[Symbol.asyncIterator]().next()
    } catch (error) {
      // The consumer has given up on `onAssigned`, and names options that a program does not have.
      throw isStarting && codeOf(error) === 'TIMED_OUT' ? this.#lateStart(rebalanceMs) : error
    } finally {
      this.#membership = undefined
      this.#unassigned ??= UNASSIGNED
      left.abort()
      cancel?.()
      stopWatching()
      // It commits nothing, and the group evicts a member that could not leave.
      await consumer.close().catch(() => {})
      await this.#actors.cancelSpawns()
      await this.#stopActors(() => this.partitions)
    }
    return rejoins
  }

  #lateStart(limitMs: number): ActorlogError {
    const { name, owner } = this.#program
    const late = `The partitions of ${owner} did not start within ${Math.round(limitMs)} ms`
    const longer = `raise 'stopTimeout', as a start may take ${REBALANCE_MARGIN_MS / 1000} s longer than that`
    const [why, cure] = this.#actors.isSpawning
      ? [
          'a worker thread is busy, or is still importing its modules',
          "imports wait for other work on libuv's thread pool, such as password hashes: begin that work after system.run(), or use 'workers: 0'",
        ]
      : ['the brokers were slow to describe or create its topics', 'check the brokers']
    const detail = { group: name, hint: `${cure}; or ${longer}` }
    return new ActorlogError('TIMED_OUT', `${late}: ${why}`, detail)
  }

  /**
   * The group sees only the topic that it divides, but a task also reads its partition of the others. That must be the
   * one with the most partitions, also after it was created again with fewer.
   */
  #watchInputs(client: Client, { inputs }: Division, changed: () => void): () => void {
    if (inputs.length === 1) return () => {}
    let isWatching = true
    const look = async (): Promise<void> => {
      // The tasks report an input that cannot be reached, and the next look asks again.
      const now = await describeInputs(client, this.#program).catch(() => inputs)
      if (!isWatching) return
      if (now.some(({ partitions }, at) => partitions !== inputs[at]?.partitions)) changed()
      else cancel = client.doors.timer(DISCOVERY_MS, () => void look())
    }
    let cancel = client.doors.timer(DISCOVERY_MS, () => void look())
    return () => {
      isWatching = false
      cancel()
    }
  }

  /** The topics are prepared again, unless they just were, and for all of these partitions. */
  async #startActors(
    client: Client,
    partitions: readonly TopicPartition[],
    fresh: Division | undefined,
    left: AbortSignal,
  ): Promise<void> {
    if (partitions.length === 0) return
    const isPrepared =
      fresh !== undefined && partitions.every((it) => it.partition < fresh.partitions)
    const division = isPrepared ? fresh : await prepareTopics(client, this.#program)
    if (left.aborted) return
    const used = partitions.map((it) => it.partition).filter((it) => it < division.partitions)
    const added = used.filter((it) => !this.#actors.has(it))
    notePrepared(client, this.#program, division, added)
    await this.#actors.start(used)
  }

  #pause({ doors }: Client): Promise<void> {
    return new Promise((resolve) => {
      const cancel = doors.timer(this.#closed.signal.aborted ? 0 : REJOIN_MS, resolve)
      this.#wake = () => {
        cancel()
        resolve()
      }
    })
  }
}
