// Sends the records of `produce` in order, and reports each acknowledgement as it arrives. Whatever ends it early, the
// error says how many records were written.

import {
  ActorlogError,
  type Producer,
  type RawRecord,
  type RecordMetadata,
  SendBatchError,
} from '@actorlog/client'
import { plural } from '@actorlog/user-io/text'
import type { Cutoff } from '../cutoff.ts'
import { withReason } from '../output/error-report.ts'
import type { InputRecord } from './input-records.ts'

/** Reading pauses at this many unacknowledged records, or bytes. */
const UNACKNOWLEDGED_MAX = 1000
const UNACKNOWLEDGED_BYTES_MAX = 32 * 1024 * 1024

/** A record with the topic it goes to. */
export interface AddressedRecord extends InputRecord {
  readonly topic: string
}

/** The input and output of one run. */
export interface Sending {
  /** In groups, each of which is at hand without waiting. */
  readonly records: AsyncIterable<Iterable<AddressedRecord>>
  /** Throws or rejects for a record that must not be sent. Most records need no promise. */
  readonly check?: (record: AddressedRecord) => Promise<void> | undefined
  /** Ends a pending read, which would notice neither a failure nor the cutoff. */
  readonly closeInput: () => void
  /** Whether Ctrl-C is an ordinary end just now: the input is a terminal or a pipe with nothing to read. */
  readonly isInputIdle: () => boolean
  /** Called in the order of the input. */
  readonly acknowledged: (placed: readonly RecordMetadata[]) => Promise<void>
}

type Outcome = RecordMetadata | { readonly error: unknown }

/** Records that were sent together, and are not reported yet. */
interface Pending {
  readonly records: readonly AddressedRecord[]
  readonly settled: Promise<void>
  outcomes: readonly Outcome[] | undefined
}

/** Resolves once every record of the input is acknowledged. */
export async function sendRecords(
  producer: Pick<Producer, 'sendBatch' | 'flush'>,
  sending: Sending,
  cutoff: Cutoff,
): Promise<void> {
  const pending: Pending[] = []
  const tally = { written: 0, refused: 0, unknown: 0 }
  /** Of one topic. A promise for each record would cost a third of the command's time. */
  let unsent: AddressedRecord[] = []
  /** These count the unsent records too. */
  let pendingRecords = 0
  let pendingBytes = 0
  let lastLine = 0
  let reporting: Promise<void> | undefined
  let failure: { readonly error: unknown; readonly line?: number } | undefined
  let isReading = true
  let isRead = false
  let wasIdle = false
  cutoff.onReached(() => {
    wasIdle = isReading && sending.isInputIdle()
    sending.closeInput()
  })
  const failed = ({ line }: InputRecord, error: unknown): void => {
    tally[mayBeWritten(error) ? 'unknown' : 'refused'] += 1
    if (!(cutoff.isReached && mayBeWritten(error))) failure ??= { error, line }
    sending.closeInput()
  }
  /** Reports the oldest batch, and those after it that have their outcomes too. */
  const report = async (): Promise<void> => {
    await pending[0]?.settled
    const open = pending.findIndex(({ outcomes }) => outcomes === undefined)
    const placed: RecordMetadata[] = []
    for (const { records, outcomes } of pending.splice(0, open < 0 ? pending.length : open)) {
      pendingRecords -= records.length
      records.forEach((record, at) => {
        const outcome = outcomes?.[at] as Outcome
        pendingBytes -= sizeOf(record)
        if ('error' in outcome) failed(record, outcome.error)
        else placed.push(outcome)
      })
    }
    tally.written += placed.length
    await sending.acknowledged(placed).catch((error: unknown) => {
      failure ??= { error }
      sending.closeInput()
    })
    reporting = pending.length > 0 ? report() : undefined
  }
  const send = (): void => {
    const records = unsent
    const last = records.at(-1)
    if (last === undefined) return
    unsent = []
    const settled = outcomesOf(producer, last.topic, records.map(sentForm)).then((outcomes) => {
      batch.outcomes = outcomes
    })
    const batch: Pending = { records, settled, outcomes: undefined }
    pending.push(batch)
    lastLine = last.line
    reporting ??= report()
  }
  /** Before a wait, since no further record would fill a batch that lingers. Each failure is in the outcomes. */
  const flush = (): void => {
    send()
    producer.flush().catch(() => {})
  }
  const add = (record: AddressedRecord): void => {
    if (record.topic !== unsent[0]?.topic) send()
    unsent.push(record)
    pendingRecords += 1
    pendingBytes += sizeOf(record)
  }
  try {
    reading: for await (const records of sending.records) {
      isReading = false
      for (const record of records) {
        const checking = sending.check?.(record)
        if (checking !== undefined) {
          send()
          await checking
        }
        if (cutoff.isReached || failure !== undefined) break reading
        add(record)
        while (pendingRecords >= UNACKNOWLEDGED_MAX || pendingBytes > UNACKNOWLEDGED_BYTES_MAX) {
          flush()
          await reporting
        }
      }
      send()
      isReading = true
    }
    isRead = !cutoff.isReached && failure === undefined
  } catch (error) {
    // Otherwise the error only tells that the input was closed.
    if (!cutoff.isReached) failure ??= { error }
  }
  // The records before a bad line.
  flush()
  while (reporting !== undefined) await reporting
  const done = [
    `${plural(tally.written, 'record')} written`,
    ...(tally.refused > 0 ? [`${plural(tally.refused, 'record')} refused`] : []),
    ...(tally.unknown > 0 ? [`${plural(tally.unknown, 'record')} sent but not acknowledged`] : []),
  ].join(', ')
  if (failure !== undefined) {
    const { error, line } = failure
    const rest = isRead ? '' : `; nothing after line ${lastLine} was sent`
    throw withReason(error, line === undefined ? done : `first at line ${line}; ${done}${rest}`)
  }
  const isComplete = isRead || (wasIdle && !cutoff.isTimedOut)
  if (isComplete && tally.unknown === 0) return
  throw cutoff.error(isComplete ? done : `${done}; the rest of the input was not sent`)
}

/** One for each record. A malformed record would fail them all, so the caller's parser must let none pass. */
export async function outcomesOf(
  producer: Pick<Producer, 'sendBatch'>,
  topic: string,
  records: readonly RawRecord[],
): Promise<Outcome[]> {
  try {
    return [...(await producer.sendBatch(topic, records))]
  } catch (error) {
    if (!(error instanceof SendBatchError)) return records.map(() => ({ error }))
    return error.results.map((it) => (it instanceof ActorlogError ? { error: it } : it))
  }
}

function sizeOf({ key, value }: InputRecord): number {
  return (key?.length ?? 0) + (value?.length ?? 0)
}

/** Spreading would take longer than the send. */
function sentForm({ key, value, headers, timestamp, partition }: InputRecord): RawRecord {
  const record: { -readonly [Name in keyof RawRecord]: RawRecord[Name] } = { key, value, headers }
  if (timestamp !== undefined) record.timestamp = timestamp
  if (partition !== undefined) record.partition = partition
  return record
}

function mayBeWritten(error: unknown): boolean {
  if (!(error instanceof ActorlogError)) return false
  return /^(CLOSED|NETWORK_EXCEPTION|NOT_ENOUGH_REPLICAS_AFTER_APPEND)$|TIMED_OUT$/.test(error.code)
}
