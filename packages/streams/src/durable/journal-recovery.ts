// Takes over the journal of one actor, and reads its state.
import { partitionOfKey } from '@actorlog/bytes'
import type { Client, Producer } from '@actorlog/client'
import { ActorError, type ActorOutcome } from '@actorlog/runtime/actors'
import type { RawRecord } from '../cluster/plain-bytes.ts'
import { type TakeOver, takeOver } from '../cluster/recovery.ts'
import { warn } from '../cluster/thread-client.ts'
import { discard } from '../cluster/transactions.ts'
import { deserializeValue } from '../state/deserialize-value.ts'
import { EntrySpans, type StoredSpans, skipperOf } from './entry-spans.ts'
import { JournalTopics } from './journal-topics.ts'
import { JournalWatch } from './journal-watch.ts'
import type { Ownership } from './ownership.ts'
import { type ActorKeys, entryIn, hasKey, INDEXED, type Snapshot, textOf } from './records.ts'
import { type JournalSettings, Replay } from './replay.ts'

/** One spawn of a durable actor. */
export interface JournalActor {
  readonly label: string
  readonly settings: JournalSettings
  readonly keys: ActorKeys
  readonly ownership: Ownership
  readonly signal: AbortSignal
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
}

/** A journal that an instance has taken over. */
export interface OpenedJournal extends Recovered {
  readonly client: Client
  readonly producer: Producer
  readonly events: string
  readonly snapshots: string
  readonly partition: number
  /** Whether the journal's retention is limited. */
  readonly expires: boolean
  readonly watch: JournalWatch
  /** Whether no newer instance has started. */
  isOwner(): Promise<boolean>
}

/** Rejects with ACTOR_FENCED if a newer instance has started since this actor first did. */
export async function recoverJournal(
  client: Client,
  actor: JournalActor,
  initial: object,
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
  const taken = await takeOver(client, {
    transactionalId: `${events}/${keys.snapshot}`,
    transactionTimeoutMs: settings.transactionTimeoutMs,
    partitions: {
      events: { topic: events, partition },
      snapshots: { topic: snapshots, partition },
    },
    signal,
    renewsId,
    beforeFencing: async () => {
      if (!(await isOwner())) throw fencedError(label, 'not-written')
    },
  })
  const { producer } = taken
  try {
    const recovered = await topics.limited(() => read(client, actor, taken, initial))
    taken.recovered()
    return {
      ...recovered,
      client,
      producer,
      events,
      snapshots,
      partition,
      expires: layout.expires,
      watch: new JournalWatch(client, { name: events, id: recovered.topicId }, layout.snapshots),
      isOwner,
    }
  } catch (error) {
    discard(producer)
    throw error
  }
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
  { label, settings, keys, ownership, signal }: JournalActor,
  taken: TakeOver<'events' | 'snapshots'>,
  initial: object,
): Promise<Recovered> {
  const [events, snapshots] = await Promise.all([
    taken.partition('events'),
    taken.partition('snapshots'),
  ])
  let snapshot: Snapshot | undefined
  let claim: string | undefined
  let firstTopicId: string | undefined
  let lastSequence = 0
  let indexedId: string | undefined
  let stored: StoredSpans | undefined
  await snapshots.read(0n, (record) => {
    if (hasKey(record, keys.owner)) claim = textOf(record)
    else if (hasKey(record, keys.topic)) firstTopicId = textOf(record)
    else if (hasKey(record, INDEXED)) indexedId = textOf(record)
    else if (hasKey(record, keys.spans)) stored = JSON.parse(textOf(record) ?? 'null') ?? undefined
    else if (hasKey(record, keys.last)) lastSequence = Number(textOf(record) ?? 0)
    else if (hasKey(record, keys.snapshot))
      snapshot = record.value === null ? undefined : deserializeValue<Snapshot>(record.value)
  })
  if (ownership.isForeign(claim)) throw fencedError(label, 'not-written')
  const journal = { topicId: events.topic.id, end: events.end }
  const replay = new Replay(settings, {
    label,
    initial,
    snapshot,
    firstTopicId,
    lastSequence,
    journal,
  })
  const spans = new EntrySpans(journal.topicId, replay.from)
  const each = (record: RawRecord): void => {
    const entry = entryIn(record, settings.name, keys.entry)
    if (entry === undefined) return
    replay.add(entry)
    spans.found(record.offset)
  }
  const isNew = indexedId === journal.topicId && (firstTopicId ?? snapshot ?? stored) === undefined
  const skip = stored?.topicId === journal.topicId ? skipperOf(stored, journal.end) : undefined
  if (!isNew) await events.read(replay.from, each, skip)
  const place = { topic: events.topic.name, partition: events.partition }
  if (replay.repeated > 0) {
    warn(
      `${replay.repeated} entries of ${label} in '${place.topic}' repeat a sequence number, and are left out. Release 0.1.0 wrote such entries after it had recovered from a deposed leader.`,
    )
  }
  const [first] = replay.needsLogStart
    ? await client.admin.listOffsets([place], 'earliest', { signal })
    : []
  const state = replay.finish(first?.offset)
  return { ...journal, state, replay, spans, isRecorded: firstTopicId !== undefined }
}
