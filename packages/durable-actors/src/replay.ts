// Rebuilds the state of one actor from its snapshot and its entries, and refuses where that would give another state
// than all of its entries do. Pure.

import type { Codec, NewTopic } from '@actorlog/client'
import { invalid } from '@actorlog/runtime/actors'
import type { TopicOptions } from '@actorlog/stateful-engine/cluster'
import {
  checkVersion,
  deserializeValue,
  isPlainObject,
  type Shape,
  upgraded,
  type Versioning,
} from '@actorlog/stateful-engine/state'
import { applyStored } from './guarded-apply.ts'
import { decodeEntry, type Entry, type Snapshot } from './records.ts'
import { RecoveredEvents } from './recovered-events.ts'
import { ReplayedState } from './replayed-state.ts'

/** What the journals of one definition share. */
export interface JournalSettings extends Versioning {
  readonly name: string
  readonly topic: NewTopic & { readonly value?: Codec<unknown> }
  readonly apply: { apply(state: unknown, event: unknown): void }['apply'] | undefined
  readonly snapshotEvery: number
  /** Whether a large state may get its snapshots less often than `snapshotEvery` says. */
  readonly spacesSnapshots: boolean
  readonly topics?: TopicOptions
  readonly transactionTimeoutMs?: number
}

/** What a replay starts from. */
export interface ReplayStart {
  readonly label: string
  readonly initial: object
  /** Whether to find out if snapshots would have given another state. */
  readonly comparesSnapshots: boolean
  readonly snapshot: Snapshot | undefined
  /** The id of the journal topic that got the actor's first entry, if that is known. */
  readonly firstTopicId: string | undefined
  /** An entry that is known to be committed; 0 if there is none. */
  readonly lastSequence: number
  /** The journal's partition now. */
  readonly journal: { readonly topicId: string; readonly end: bigint }
}

const FIRST_SHAPE: Shape = { version: 1, fields: undefined }

/** One recovery of an actor: `add` its entries from the offset `from` on, then `finish`. */
export class Replay {
  readonly from: bigint
  /** The paths of the initial state, taken before events change it. */
  readonly paths: readonly string[]
  readonly fields: readonly string[]
  sequence: number
  /** The sequence of the snapshot, if the next recovery can start from it as it is; otherwise undefined. */
  readonly snapshotSequence: number | undefined
  /** Entries that repeat a sequence number; the first counts. */
  repeated = 0
  /** After `finish`, with `comparesSnapshots`. */
  snapshotsDiffer = false
  /** Whether it has thrown because the journal has lost its oldest entries. */
  lacksEntries = false
  /** If snapshots may be spaced, the events that were applied, until the journal takes them. */
  events: RecoveredEvents | undefined
  readonly #settings: JournalSettings
  readonly #start: ReplayStart
  /** The snapshot is of other code, and only the events give today's state. */
  readonly #isOutdated: boolean
  /** A stored state is decoded only once no later one has replaced it. */
  #stored: { readonly bytes: Entry['value']; readonly shape: Shape } | undefined
  #state: unknown
  #lastSeen = 0
  #withSnapshots: ReplayedState | undefined

  constructor(settings: JournalSettings, start: ReplayStart) {
    const { label, initial, snapshot, journal } = start
    this.#settings = settings
    this.#start = start
    this.#state = initial
    this.paths = pathsOf(initial)
    this.fields = Object.keys(initial)
    const shape = snapshot?.shape ?? FIRST_SHAPE
    checkVersion(shape.version, settings, label)
    this.#isOutdated = snapshot !== undefined && isOutdated(snapshot, settings, this.paths)
    const used = this.#isOutdated ? undefined : snapshot
    const isPlaced = used?.topicId === journal.topicId && used.offset <= journal.end
    this.from = isPlaced ? used.offset : 0n
    this.sequence = used?.sequence ?? 0
    const isCurrent = snapshot === undefined || (isPlaced && shape.version === settings.version)
    this.snapshotSequence = isCurrent ? this.sequence : undefined
    this.#stored = used && { bytes: used.state, shape }
  }

  /** Whether `finish` needs the partition's first offset: an old snapshot names no topic, and its entry is gone. */
  get needsLogStart(): boolean {
    const { snapshot } = this.#start
    return snapshot !== undefined && snapshot.topicId === undefined && this.#lacksSnapshotEntry
  }

  get #lacksSnapshotEntry(): boolean {
    return this.#lastSeen < (this.#start.snapshot?.sequence ?? 0)
  }

  add(entry: Entry): void {
    const { apply, topic } = this.#settings
    const { label } = this.#start
    if (entry.sequence <= this.#lastSeen) this.repeated++
    this.#lastSeen = Math.max(this.#lastSeen, entry.sequence)
    if (entry.sequence <= this.sequence) return
    checkVersion(entry.shape.version, this.#settings, label)
    if (entry.encoding === 'state') {
      this.#stored = { bytes: entry.value, shape: entry.shape }
    } else {
      if (entry.sequence !== this.sequence + 1) throw this.#missing(entry.sequence - 1)
      if (apply === undefined)
        throw invalid(`'${topic.name}' holds events of ${label}, which has no 'apply'.`)
      this.#addEvent(entry)
    }
    this.sequence = entry.sequence
  }

  /** The state after all entries. */
  finish(logStart: bigint | undefined): unknown {
    const { snapshot, firstTopicId, lastSequence, journal } = this.#start
    if (snapshot === undefined) {
      if (firstTopicId !== undefined && this.#lastSeen === 0)
        throw this.#lost(firstTopicId !== journal.topicId)
    } else if (this.#lacksSnapshotEntry) {
      // A copy of the journal has another id too, but it has the entries.
      const isRecreated =
        snapshot.topicId === undefined
          ? (logStart ?? 0n) <= snapshot.offset
          : snapshot.topicId !== journal.topicId || snapshot.offset > journal.end
      if (isRecreated) throw this.#lost(true)
      if (this.#isOutdated) throw this.#missing(snapshot.sequence)
    }
    if (this.sequence < lastSequence) throw this.#lost(false)
    const state = this.#current()
    this.snapshotsDiffer = this.#withSnapshots?.equals(state) === false
    return state
  }

  #addEvent({ encoding, value, time }: Entry): void {
    const { label, comparesSnapshots } = this.#start
    const state = this.#current()
    if (comparesSnapshots) this.#withSnapshots ??= new ReplayedState(label, state, this.#settings)
    this.#withSnapshots?.addStored({ encoding, value: value && Buffer.from(value), time })
    if (this.#settings.spacesSnapshots) this.events ??= new RecoveredEvents(state)
    this.events?.add({ encoding, value, time })
    const event = decodeEntry({ encoding, value }, this.#settings.topic.value)
    applyStored(this.#settings, state, event, time)
  }

  #current(): unknown {
    const stored = this.#stored
    if (stored === undefined) return this.#state
    const { label: owner, initial } = this.#start
    const state = decodeEntry({ encoding: 'state', value: stored.bytes }, undefined)
    const current = { ...this.#settings, owner, fields: this.fields, initial: () => initial }
    this.#state = upgraded(state, stored.shape, current)
    this.#stored = undefined
    return this.#state
  }

  #missing(last: number): Error {
    const { topic } = this.#settings
    this.lacksEntries = true
    const text = `The events ${this.sequence + 1} to ${last} of ${this.#start.label} are missing from '${topic.name}'.`
    if (!this.#isOutdated) return new Error(text)
    return invalid(
      `${text} Its snapshot cannot replace them, as the state has changed its shape since: raise 'version', and add 'migrate'.`,
    )
  }

  #lost(isRecreated: boolean): Error {
    const { name } = this.#settings.topic
    this.lacksEntries = !isRecreated
    const cause = isRecreated ? 'was deleted and created again' : 'has deleted its old records'
    return invalid(
      `The journal '${name}' ${cause}, so changes of ${this.#start.label} are missing. Restore it, or delete both '${name}' and '${name}-snapshots' to start all its actors over.`,
    )
  }
}

function isOutdated(
  snapshot: Snapshot,
  settings: JournalSettings,
  paths: readonly string[],
): boolean {
  // Without events there is nothing to replay: the entries have the snapshot's shape.
  if (settings.apply === undefined) return false
  if ((snapshot.shape ?? FIRST_SHAPE).version < settings.version)
    return settings.migrate === undefined
  const stored = new Set(snapshot.paths ?? pathsOf(deserializeValue(snapshot.state)))
  if (snapshot.paths !== undefined && stored.size !== paths.length) return true
  return paths.some((path) => !stored.has(path))
}

/** The paths of the fields in a tree of plain objects. */
function pathsOf(root: unknown): string[] {
  const paths: string[] = []
  const prefixes = new Map(isPlainObject(root) ? [[root, '']] : [])
  for (const [object, prefix] of prefixes) {
    for (const [key, value] of Object.entries(object)) {
      const path = prefix + JSON.stringify(key)
      paths.push(path)
      if (isPlainObject(value) && !prefixes.has(value)) prefixes.set(value, path)
    }
  }
  return paths
}
