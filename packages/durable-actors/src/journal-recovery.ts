// Takes over the journal of one actor, and reads its state.
import { partitionOfKey } from '@actorlog/bytes'
import type { Client, Producer } from '@actorlog/client'
import { ActorError, type ActorOutcome } from '@actorlog/runtime/actors'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import {
  discard,
  type RecoveredPartition,
  type TakeOver,
  takeOver,
  warn,
} from '@actorlog/stateful-engine/cluster'
import { canonicalHash, deserializeValue } from '@actorlog/stateful-engine/state'
import { EntrySpans, type StoredSpans, skipperOf } from './entry-spans.ts'
import { JournalTopics } from './journal-topics.ts'
import { JournalWatch } from './journal-watch.ts'
import { Lease } from './lease.ts'
import type { Ownership } from './ownership.ts'
import { type ActorKeys, entryIn, INDEXED, type Snapshot, textOf } from './records.ts'
import { type JournalSettings, Replay } from './replay.ts'
import type { SnapshotReader } from './snapshot-reader.ts'

/** One spawn of a durable actor. */
export interface JournalActor {
  readonly label: string
  readonly settings: JournalSettings
  readonly keys: ActorKeys
  readonly ownership: Ownership
  /** Aborts when the actor has ended. */
  readonly signal: AbortSignal
  readonly hasInput: boolean
}

/** What was read of an actor. */
interface Recovered {
  readonly state: unknown
  readonly replay: Replay
  /** The id of the journal topic, and an offset that no later entry will lie before. */
  readonly topicId: string
  readonly end: bigint
  /** Whether the snapshot topic says that the actor has entries. */
  readonly isRecorded: boolean
  readonly spans: EntrySpans
  /** The record of the snapshot that the recovery has found. */
  readonly firstSnapshot: Uint8Array | null
  /** Whether that record is not yet stored as the snapshot. */
  readonly mustKeep?: boolean
  readonly inputHash: Snapshot['inputHash']
  /** Whether another system has claimed the actor before. */
  readonly hadOtherOwner: boolean
}

/** What one take-over gives. */
export interface JournalAccess {
  readonly producer: Producer
  readonly lease: Lease
  /** With all that earlier producers have committed. */
  readonly journal: RecoveredPartition
}

/** A journal that an instance has taken over. */
export interface OpenedJournal extends Recovered {
  readonly client: Client
  readonly access: JournalAccess
  readonly events: string
  readonly snapshots: string
  readonly partition: number
  /** Whether the journal's retention is limited. */
  readonly expires: boolean
  readonly watch: JournalWatch
  /** Takes the journal over again, without a replay. Rejects as `recoverJournal` does. */
  reopen(renewsId: boolean): Promise<JournalAccess>
}

/**
 * Rejects with ACTOR_FENCED if a newer instance has started since this actor first did, and with TIMED_OUT after one
 * to two minutes without progress. `initial` is called when the replay begins.
 */
export async function recoverJournal(
  client: Client,
  actor: JournalActor,
  initial: () => object,
  renewsId: boolean,
): Promise<OpenedJournal> {
  const { label, settings, keys, ownership, signal } = actor
  const topics = JournalTopics.of(client, settings.topic, settings.topics)
  const layout = await topics.prepare()
  const events = layout.events.name
  const snapshots = layout.snapshots.name
  const partition = partitionOfKey(keys.entry, layout.partitions)
  const claim = { topic: snapshots, partition, key: keys.owner, signal }
  const isOwner = (): Promise<boolean> =>
    topics.limited(() => ownership.holds(client, claim, layout.snapshots.id))
  const { transactionTimeoutMs } = settings
  const transactionalId = `${events}/${keys.snapshot}`
  const { clock } = client.doors
  const checkOwner = async (): Promise<void> => {
    if (!(await isOwner())) throw fencedError(label, 'not-written')
  }
  const order = {
    transactionalId,
    transactionTimeoutMs,
    partitions: {
      events: { topic: events, partition },
      snapshots: { topic: snapshots, partition },
    },
    signal,
  }
  /** `check` runs before each fencing, and `use` after the last. */
  const open = async <Used extends { readonly hadOtherOwner: boolean }>(
    renewsId: boolean,
    check: () => Promise<void>,
    use: (taken: TakeOver<'events' | 'snapshots'>, journal: RecoveredPartition) => Promise<Used>,
  ): Promise<Used & { readonly access: JournalAccess }> => {
    const beganAt = clock.now()
    const taken = await takeOver(client, { ...order, renewsId, beforeFencing: check })
    const { producer } = taken
    const fencing = { beganAt, endedAt: clock.now() }
    try {
      const journal = await taken.partition('events')
      const used = await use(taken, journal)
      taken.recovered()
      const { hadOtherOwner } = used
      const parts = { client, producer, transactionalId, transactionTimeoutMs, isOwner }
      const lease = new Lease({ ...parts, fencing, hadOtherOwner })
      return { ...used, access: { producer, lease, journal } }
    } catch (error) {
      discard(producer)
      throw error
    }
  }
  const recovered = await open(renewsId, checkOwner, (taken, journal) =>
    topics.limited(() => read(client, actor, layout.reader, taken, journal, initial())),
  )
  const watch = new JournalWatch(client, { name: events, id: recovered.topicId }, layout.snapshots)
  const checkAgain = async (): Promise<void> => {
    // A claim in a deleted topic would be waited for without end.
    await watch.checkTopics()
    await checkOwner()
  }
  const reopen = async (renewsId: boolean): Promise<JournalAccess> => {
    // Another instance may have started, and written, between the first check and the fencing.
    const checked = () => checkAgain().then(() => ({ hadOtherOwner: false }))
    return (await open(renewsId, checkAgain, checked)).access
  }
  const { expires } = layout
  return { ...recovered, client, events, snapshots, partition, expires, watch, reopen }
}

export function fencedError(label: string, outcome: ActorOutcome, cause?: unknown): ActorError {
  const doubt = outcome === 'unknown' ? ' Its last changes may have been committed.' : ''
  const text = `A newer instance of ${label} has taken over its journal, so this one stops.${doubt}`
  return new ActorError(
    'ACTOR_FENCED',
    text,
    cause === undefined ? { outcome } : { outcome, cause },
  )
}

async function read(
  client: Client,
  actor: JournalActor,
  reader: SnapshotReader,
  taken: TakeOver<'events' | 'snapshots'>,
  events: RecoveredPartition,
  initial: object,
): Promise<Recovered> {
  const { label, settings, keys, ownership, signal, hasInput } = actor
  const snapshots = await taken.partition('snapshots')
  const values = await reader.read(snapshots, actor)
  const { hadOtherOwner } = values
  const firstSnapshot = values.get(keys.snapshot)
  const lastFallback = values.get(keys.fallback)
  const claim = textOf(values.get(keys.owner))
  const firstTopicId = textOf(values.get(keys.topic))
  const lastSequence = Number(textOf(values.get(keys.last)) ?? 0)
  const indexedId = textOf(values.get(INDEXED))
  const stored: StoredSpans | undefined =
    JSON.parse(textOf(values.get(keys.spans)) ?? 'null') ?? undefined
  if (ownership.isForeign(claim)) throw fencedError(label, 'not-written')
  const journal = { topicId: events.topic.id, end: events.end }
  const found = [firstSnapshot, lastFallback].map((bytes) =>
    bytes === null ? undefined : deserializeValue<Snapshot>(bytes),
  )
  const [snapshot, fallback] = Number.isFinite(settings.snapshotEvery) ? found : []
  const hasDiffered = fallback !== undefined && fallback.sequence > (snapshot?.sequence ?? 0)
  const isNew =
    indexedId === journal.topicId && (firstTopicId ?? firstSnapshot ?? stored) === undefined
  const skip = stored?.topicId === journal.topicId ? skipperOf(stored, journal.end) : undefined
  const place = { topic: events.topic.name, partition: events.partition }
  const needsHash = hasInput && settings.apply !== undefined && snapshot === undefined
  const inputHash = needsHash ? canonicalHash(initial) : undefined
  const known = { initial, label, firstTopicId, lastSequence, journal }
  const finished = async (replay: Replay): Promise<Recovered> => {
    const spans = new EntrySpans(journal.topicId, replay.from)
    const each = (record: RawRecord): void => {
      const entry = entryIn(record, settings.name, keys.entry)
      if (entry === undefined) return
      replay.add(entry)
      spans.found(record.offset)
    }
    if (!isNew) await events.read(replay.from, each, { skip })
    if (replay.repeated > 0) {
      warn(
        `${replay.repeated} entries of ${label} in '${place.topic}' repeat a sequence number, and are left out. Release 0.1.0 wrote such entries after it had recovered from a deposed leader.`,
      )
    }
    const [first] = replay.needsLogStart
      ? await client.admin.listOffsets([place], 'earliest', { signal })
      : []
    const state = replay.finish(first?.offset)
    return {
      ...journal,
      state,
      replay,
      spans,
      isRecorded: firstTopicId !== undefined,
      firstSnapshot,
      hadOtherOwner,
      inputHash: hasDiffered ? fallback.inputHash : inputHash,
    }
  }
  const replay = new Replay(settings, {
    ...known,
    snapshot,
    lastSequence: Math.max(lastSequence, ...found.map((each) => each?.sequence ?? 0)),
    comparesSnapshots: hasDiffered,
  })
  if (!hasDiffered) return finished(replay)
  const hasOtherInput = snapshot === undefined && (fallback.inputHash ?? inputHash) !== inputHash
  // Today's `apply` need not know the events of a version that `migrate` converts.
  const needsMigration =
    settings.migrate !== undefined &&
    (fallback.shape?.version ?? 1) < settings.version &&
    fallback.sequence - (snapshot?.sequence ?? 0) >= settings.snapshotEvery
  try {
    if (!hasOtherInput && !needsMigration) return await finished(replay)
  } catch (error) {
    if (!replay.lacksEntries) throw error
  }
  const last = new Replay(settings, { ...known, snapshot: fallback, comparesSnapshots: false })
  const recovered = await finished(last)
  const other = hasOtherInput ? 'input' : 'version'
  const cause = replay.lacksEntries
    ? `'${place.topic}' lacks the oldest`
    : `it has another ${other}`
  warn(
    `The events of ${label} cannot be replayed, as ${cause}. It goes on from a copy of its state after event ${fallback.sequence}. If its 'apply' compares a part with ===, later events give a wrong state. While the journal is whole, "snapshotEvery: Infinity" replays it instead.`,
  )
  // If the state differs again, this fallback becomes its snapshot: a later fallback would no longer show the need.
  return needsMigration ? { ...recovered, mustKeep: true, firstSnapshot: lastFallback } : recovered
}
