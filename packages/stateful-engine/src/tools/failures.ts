// What has failed in a kind of entity or in a processor, and a person's decision to retry or skip it. It needs neither
// the program's code nor a process that runs it.
import type { CallOptions, Client, PartialOptions } from '@actorlog/client'
import type { Command } from '../messages/envelopes.ts'
import { lookUpOptions } from './availability.ts'
import {
  canReadDeadLetters,
  type DeadLetter,
  type DeadLetterChoice,
  type DeadLetterSource,
  openCounts,
  openDeadLetters,
  type SettledDeadLetters,
  settleDeadLetters,
} from './dead-letters.ts'
import { withinLimits } from './limits.ts'
import { hasMembers } from './owners.ts'

/** The first message of an entity, or the first step of a processor's key, which holds up its others. */
export interface BlockedMessage {
  /** It waits for other code, or for its next attempt. */
  readonly status: 'held' | 'retrying'
  readonly id: string
  /** For a processor's key that is no text: what its codec reads. */
  readonly decodedKey?: string | undefined
  /** Tells it from the others with that id. */
  readonly sequence: number
  readonly message: string
  /** As in `DeadLetter`. */
  readonly place?: string | undefined
  readonly error: string
  /** Undefined for an entity that is held. */
  readonly attempts: number | undefined
  /** Since when it is blocked, and when a held message is given up, in ms since 1970. */
  readonly since: number | undefined
  readonly until: number | undefined
  /** What a person has ordered for it, and no process has carried out yet. */
  readonly pending?: Command['command'] | undefined
}

/** What has failed in a program, and nobody has dealt with. */
export interface Failures {
  readonly blocked: readonly BlockedMessage[]
  readonly deadLetters: readonly DeadLetter[]
  /** Also those beyond the `limit`. */
  readonly blockedCount: number
  readonly deadLetterCount: number
}

/** Without any field, everything of the program. `offsets` chooses only dead letters. */
export interface FailureChoice extends DeadLetterChoice {
  /** Only blocked messages; a number means the one with this sequence. */
  readonly blocked?: true | number | undefined
}

/** The numbers of dead letters that were dealt with, and of blocked messages for which an order was sent. */
export interface SettledFailures extends SettledDeadLetters {
  readonly blocked: number
  /** After an order: whether a process runs the program. Undefined if that is unknown. */
  readonly isRunning?: boolean | undefined
}

/** What differs between entities and processors. */
export interface FailureSource extends DeadLetterSource {
  /** Those with this id, or all. Only with `lookUp` do they have `pending`. */
  blocked(id: string | undefined, lookUp?: PartialOptions): Promise<BlockedMessage[]>
  /** Tells the owners of their partitions. */
  order(command: Command['command'], blocked: readonly BlockedMessage[]): Promise<void>
}

/** Rejects if there is no such program. */
export type OpenFailures = (
  client: Client,
  name: string,
  signal: AbortSignal,
) => Promise<FailureSource>

/** The tools for one type of program. */
export class FailureTools {
  readonly #open: OpenFailures

  constructor(open: OpenFailures) {
    this.#open = open
  }

  /**
   * Reads all dead letters, and the changelog's partitions that have blocked messages. `limit` cuts each list. `from`
   * counts through the blocked messages, and on through the dead letters.
   */
  list(
    client: Client,
    name: string,
    options: PartialOptions & {
      readonly id?: string | undefined
      readonly from?: number
      readonly limit: number
    },
  ): Promise<Failures> {
    const { id, from = 0, limit } = options
    return withinLimits(client, options, async (signal) => {
      const source = await this.#open(client, name, signal)
      const lookUp = lookUpOptions(options, signal)
      const blocked = await source.blocked(id, lookUp)
      const { items, total } = (await canReadDeadLetters(source, lookUp))
        ? await openDeadLetters(source, { id }, { from: Math.max(0, from - blocked.length), limit })
        : { items: [], total: 0 }
      return {
        blocked: blocked.slice(from, from + limit),
        deadLetters: items,
        blockedCount: blocked.length,
        deadLetterCount: total,
      }
    })
  }

  /** For each of the source's partitions, the dead letters that nobody has dealt with. Null if they cannot be read. */
  countDeadLetters(
    client: Client,
    name: string,
    options: PartialOptions = {},
  ): Promise<number[] | null> {
    return withinLimits(client, options, async (signal) => {
      const source = await this.#open(client, name, signal)
      const canRead = await canReadDeadLetters(source, lookUpOptions(options, signal))
      return canRead ? await openCounts(source) : null
    })
  }

  /**
   * 'retry' sends each dead letter again, once, and has a blocked message attempted now. 'skip' takes a dead letter off
   * the list, and makes a blocked message one. The latter happens when a process runs its partition.
   */
  settle(
    client: Client,
    name: string,
    command: Command['command'],
    choice: FailureChoice,
    options: CallOptions = {},
  ): Promise<SettledFailures> {
    return withinLimits(client, options, async (signal) => {
      const source = await this.#open(client, name, signal)
      // Looked up first, and told last: neither half may act on what the other has caused.
      const found = choice.offsets === undefined ? await source.blocked(choice.id) : []
      const blocked = found.filter(
        ({ sequence }) => typeof choice.blocked !== 'number' || sequence === choice.blocked,
      )
      const letters =
        choice.blocked === undefined
          ? await settleDeadLetters(source, command, choice)
          : { deadLetters: 0 }
      if (blocked.length === 0) return { ...letters, blocked: 0 }
      await source.order(command, blocked)
      const isRunning = await hasMembers(client, source.group, signal)
      return { ...letters, blocked: blocked.length, isRunning }
    })
  }
}
