// Learns the limits of a topic from a record that the brokers have refused, where its settings are not known.
// That record has aborted its transaction. When its handler runs again, it fails by itself, and the partition goes on.
import {
  ActorlogError,
  type Client,
  type RawRecord as RawOutput,
  type RecordExtremes,
  type RecordWriter,
} from '@actorlog/client'
import { invalid } from '@actorlog/runtime/actors'

/** A record that reaches one of these is refused. */
interface Refused {
  bytes?: number
  aheadMs?: number
  behindMs?: number
  isKeyless?: boolean
  /** By the monotonic clock. */
  until: number
}

/** Nothing tells us when a limit is raised, so a record gets another chance after this time. */
const KEEP_MS = 300_000
/** The default of a topic's message.timestamp.after.max.ms. */
const AHEAD_MS_MAX = 3_600_000
/** A handler that runs again sends a timestamp that is a little nearer. */
const TIME_MARGIN = 0.99

const refusals = new WeakMap<Client, Map<string, Refused>>()

/** After a transaction with these records has failed. */
export function noteRefusal(client: Client, error: unknown, records: RecordWriter): void {
  if (!(error instanceof ActorlogError)) return
  const { code, topic = '' } = error
  const { clock } = client.doors
  const found = refusedIn(code, records.extremesOf(topic), clock.timestamp())
  if (found === undefined) return noteRefusal(client, error.cause, records)
  const known = refusals.get(client) ?? new Map<string, Refused>()
  const before = current(client, topic)
  if (found.bytes !== undefined) found.bytes = Math.min(found.bytes, before?.bytes ?? found.bytes)
  refusals.set(client, known.set(topic, { ...before, ...found, until: clock.now() + KEEP_MS }))
}

/** False spares a caller the work of finding sizes. */
export function hasRefusals(client: Client): boolean {
  return refusals.has(client)
}

/** Throws if the topic has lately refused such a record. `sizeBytes` is at least its key, value and headers. */
export function checkNotRefused(
  client: Client,
  topic: string,
  sizeBytes: number,
  record?: RawOutput,
): void {
  const refused = current(client, topic)
  if (refused === undefined) return
  const flaw = flawOf(refused, sizeBytes, record, client.doors.clock.timestamp())
  if (flaw !== undefined)
    throw invalid(`The topic '${topic}' would refuse the record: it has refused one ${flaw}.`)
}

function flawOf(
  { bytes, aheadMs, behindMs, isKeyless }: Refused,
  sizeBytes: number,
  record: RawOutput | undefined,
  now: number,
): string | undefined {
  if (bytes !== undefined && sizeBytes >= bytes)
    return `of ${bytes} bytes, so see its max.message.bytes`
  if (record === undefined) return undefined
  if (isKeyless === true && (record.key ?? null) === null) return 'without a key'
  const ms = Number(record.timestamp ?? now) - now
  const isFar =
    (aheadMs !== undefined && ms >= aheadMs) || (behindMs !== undefined && -ms >= behindMs)
  return isFar ? 'whose timestamp was as far from now' : undefined
}

function current(client: Client, topic: string): Refused | undefined {
  const refused = refusals.get(client)?.get(topic)
  return refused !== undefined && client.doors.clock.now() < refused.until ? refused : undefined
}

/** The error does not say which record it was, but the most extreme one would be refused too. */
function refusedIn(
  code: string,
  batches: readonly RecordExtremes[],
  now: number,
): Omit<Refused, 'until'> | undefined {
  if (batches.length === 0) return undefined
  const most = (of: (batch: RecordExtremes) => number): number =>
    batches.reduce((max, batch) => Math.max(max, of(batch)), 0)
  if (code === 'MESSAGE_TOO_LARGE' || code === 'RECORD_LIST_TOO_LARGE')
    return { bytes: most(({ largestBytes }) => largestBytes) }
  if (code === 'INVALID_RECORD')
    return batches.some(({ hasKeyless }) => hasKeyless) ? { isKeyless: true } : undefined
  if (code !== 'INVALID_TIMESTAMP') return undefined
  const aheadMs = most(({ timestampMax }) => timestampMax - now)
  const behindMs = most(({ timestampMin }) => now - timestampMin)
  if (aheadMs + behindMs === 0) return undefined
  return aheadMs > Math.min(behindMs, AHEAD_MS_MAX)
    ? { aheadMs: aheadMs * TIME_MARGIN }
    : { behindMs: behindMs * TIME_MARGIN }
}
