// The state of an actor with `apply` as a recovery from a snapshot would find it. It can differ from the state that
// handlers see: a handler may change that state itself, and `apply` may read a variable, or compare a part with ===.
//
// A large state is not checked after every handler. So `apply` may put a value into it that cannot be stored, and the
// ask still succeeds. The actor then runs on without snapshots, with a warning.
import { areEqualValues } from '@actorlog/io-node/inspect-values'
import { ActorError, messageOf } from '@actorlog/runtime/actors'
import { warn } from '@actorlog/stateful-engine/cluster'
import {
  checkStorable,
  deserializeValue,
  encodeStorable,
  type ObjectCheck,
  serializeChecking,
} from '@actorlog/stateful-engine/state'
import { EventSources } from './event-sources.ts'
import { ExactCopies } from './exact-copies.ts'
import { guardOf } from './guarded-apply.ts'
import { decodeEntry, ENTRY_BYTES, type Encoded } from './records.ts'
import type { JournalSettings } from './replay.ts'

/** A state with fewer values is checked after each message. A commit costs enough to pay for as many. */
const ALWAYS_CHECKED_VALUES = 1000
/** What a message pays for if it shares the commit of an earlier one. */
const CHECKED_VALUES_PER_MESSAGE = 20
/** What a comparison takes from the guards' budget, beside a value for each byte. */
const COMPARISON_VALUES = 50
/** To compare a state of this size costs about as much as a message. */
const SMALL_BYTES = 512
/** So many events are kept before they are applied, or more if the state takes more memory than they do. */
const EVENTS_MAX = 10_000

/** What it takes to apply stored events. */
export type ReplaySettings = Pick<JournalSettings, 'apply' | 'topic'>

/** A serialized state, and the events since. */
export class ReplayedState {
  /** Whether it was found to differ from the handlers' state. It has then gone on from that state. */
  hasDiffered = false
  /** Whether the initial state holds an object that keeps its identity, so that `apply` may compare it with ===. */
  hasConstant = false
  /** Whether a comparison has met a constant, or anything else that a snapshot may not keep exactly. */
  hasInexactPart = false
  /** Whether retention deletes the events, so that an actor without snapshots loses its state. */
  needsSnapshots = false
  readonly #label: string
  readonly #settings: JournalSettings
  /** Undefined once the events give a state that cannot be stored; the actor then goes on without snapshots. */
  #bytes: Uint8Array | undefined
  #events: Encoded[] = []
  /** The values of the last check that later messages have not paid for yet. */
  #unpaidValues = 0
  #handlers = 0
  #handlersWithEvents = 0

  constructor(label: string, state: unknown, settings: JournalSettings) {
    this.#label = label
    this.#settings = settings
    this.#store(() => state)
  }

  /** Takes the events of a handler; throws if they have put something into its state that a snapshot cannot hold. */
  add(events: readonly Encoded[], live: unknown, sharesCommit: boolean): void {
    if (this.#bytes === undefined) return
    const paysLittle = sharesCommit && !this.needsSnapshots
    this.#unpaidValues -= paysLittle ? CHECKED_VALUES_PER_MESSAGE : ALWAYS_CHECKED_VALUES
    if (this.#unpaidValues < 0) {
      const values = checkStorable(live, this.#label)
      this.#unpaidValues = values < ALWAYS_CHECKED_VALUES ? 0 : values
    }
    for (const event of events) this.#events.push(event)
  }

  /** Takes an event of a recovery. After 1, 2, 4, … events, it goes on as if from a snapshot. */
  addStored(event: Encoded): void {
    if (this.#bytes !== undefined) this.#events.push(event)
    if (this.#countCall()) this.#catchUp()
  }

  /** Whether the handlers' state is what the events give. */
  equals(live: unknown): boolean {
    return this.#watchingCopies((see) => {
      const replayed = this.#catchUp(see)
      return replayed !== undefined && areEqual(replayed, bytesOf(live, see))
    })
  }

  /** After a change outside `apply`: throws unless the events have made the same change. */
  checkExplained(live: unknown): void {
    if (!this.equals(live) && this.#bytes !== undefined) throw this.#changedOutside()
  }

  /**
   * Compares the states after 1, 2, 4, … handlers, since a handler that forgets `persist` leads to no snapshot, and
   * after events that may depend on a constant. Once a snapshot is stored, such events would be lost at a restart, so
   * a small state is then compared whatever the budget says. Throws ACTOR_INVALID_STATE if the reason for a difference
   * is certain.
   */
  handled(live: unknown, events: number, hasSnapshot: boolean): void {
    if (this.#isFull) return void this.compare(live)
    const isRegular = this.#countCall() && this.#handlers > 1
    const isEarly = events > 0 && Number.isInteger(Math.log2(++this.#handlersWithEvents))
    const bytes = this.#bytes
    if (this.hasDiffered || bytes === undefined) return
    const isAtRisk = this.#events.length > 0 && hasSnapshot
    const isOwed = isAtRisk && this.hasConstant && bytes.length <= SMALL_BYTES
    if (!isOwed && !isRegular && !isEarly && !isAtRisk) return
    if (!isOwed && !guardOf(this.#settings).allows(COMPARISON_VALUES + bytes.length)) return
    const pending = this.#events
    const [liveBytes, replayed] = this.#watchingCopies((see) => [
      bytesOf(live, see),
      this.#catchUp(see),
    ])
    if (areEqual(replayed, liveBytes)) return
    // Otherwise earlier handlers have been answered, and a restart would only take their changes back.
    const isOfThisHandler = pending.length === events
    if (isOfThisHandler && replayed !== undefined && this.#settings.constants !== 'share') {
      if (events === 0) throw this.#changedOutside()
      if (!areEqual(replayed, bytesOf(replayOn(bytes, pending, this.#settings))))
        throw this.#notRepeatable()
    }
    this.compare(live)
  }

  /** Returns the handlers' state as bytes, if possible. */
  compare(live: unknown): Uint8Array | undefined {
    const bytes = this.#bytes
    if (this.equals(live) || bytes === undefined) return this.#bytes
    // Otherwise there has been a warning.
    if (this.#bytes !== undefined) this.#store(() => live)
    if (this.#bytes === undefined) this.hasDiffered = true
    else this.differs()
    return this.#bytes
  }

  differs(): void {
    if (!this.hasDiffered && Number.isFinite(this.#settings.snapshotEvery))
      warn(
        `The state of ${this.#label} differs from what its events give after a snapshot. So it gets no snapshots, and a restart replays its events. Change the state only in 'apply', and there only by what the event holds: a restart loses other changes. Compare its parts by their fields, since a snapshot holds copies that === tells from a constant.`,
      )
    this.hasDiffered = true
  }

  get #isFull(): boolean {
    return this.#events.length >= Math.max(EVENTS_MAX, (this.#bytes?.length ?? 0) / ENTRY_BYTES)
  }

  #countCall(): boolean {
    return Number.isInteger(Math.log2(++this.#handlers)) || this.#isFull
  }

  /** Runs a function that writes both states. */
  #watchingCopies<Result>(write: (see: ObjectCheck) => Result): Result {
    const copies = new ExactCopies()
    const result = write(copies.see)
    this.hasInexactPart ||= !copies.areCertain
    return result
  }

  #catchUp(see?: ObjectCheck): Uint8Array | undefined {
    const [bytes, events] = [this.#bytes, this.#events]
    if (bytes === undefined || events.length === 0) return bytes
    this.#events = []
    this.#store(() => replayOn(bytes, events, this.#settings), see)
    return this.#bytes
  }

  #changedOutside(): Error {
    const text = `The state of ${this.#label} was changed outside 'apply', and a restart would lose that change. Persist an event, and change the state only in 'apply'.`
    return new ActorError('ACTOR_INVALID_STATE', text)
  }

  #notRepeatable(): Error {
    const text = `'apply' of ${this.#label} gives another state each time for the same event, so a restart would give another too. Put each value that it needs into the event. Give each state its own copy of a constant, as with structuredClone(EMPTY).`
    return new ActorError('ACTOR_INVALID_STATE', text)
  }

  #store(compute: () => unknown, see?: ObjectCheck): void {
    try {
      this.#bytes = encodeStorable(compute(), this.#label, (state, check) =>
        serializeChecking(state, (object) => {
          check(object)
          see?.(object)
        }),
      )
    } catch (error) {
      this.#bytes = undefined
      warn(
        `${this.#label} gets no snapshots, so its recovery replays more events: ${messageOf(error)}`,
      )
    }
  }
}

/** The state that the events give from a serialized one. */
export function replayOn(
  bytes: Uint8Array,
  events: readonly Encoded[],
  { apply, topic }: ReplaySettings,
): unknown {
  const state = deserializeValue(bytes)
  for (const event of events)
    new EventSources(event.time).call(apply, state, decodeEntry(event, topic.value))
  return state
}

/** Undefined if the state holds a value that cannot be stored. */
export function bytesOf(state: unknown, see?: ObjectCheck): Uint8Array | undefined {
  try {
    return serializeChecking(state, see)
  } catch {
    return undefined
  }
}

/** Equal values may differ in the order of their fields. */
function areEqual(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  if (one === undefined || other === undefined) return false
  return (
    Buffer.compare(one, other) === 0 ||
    areEqualValues(deserializeValue(one), deserializeValue(other))
  )
}
