// Sends the records of `produce` in order, and reports each acknowledgement as it arrives. Whatever ends it early, the
// error says how many records were written.

import { ActorlogError, type Producer, type RawRecord, type RecordMetadata } from '@actorlog/client'
import { plural } from '../../library/text/plural.ts'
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

/** A record that was sent, and is not reported yet. */
interface Pending {
  readonly line: number
  readonly bytes: number
  readonly settled: Promise<void>
  outcome: RecordMetadata | { readonly error: unknown } | undefined
}

/** Resolves once every record of the input is acknowledged. */
export async function sendRecords(
  producer: Pick<Producer, 'send'>,
  sending: Sending,
  cutoff: Cutoff,
): Promise<void> {
  const pending: Pending[] = []
  const tally = { written: 0, refused: 0, unknown: 0 }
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
  /** Reports the oldest record, and those after it that have an outcome too. */
  const report = async (): Promise<void> => {
    await pending[0]?.settled
    const open = pending.findIndex(({ outcome }) => outcome === undefined)
    const placed: RecordMetadata[] = []
    for (const { outcome, line, bytes } of pending.splice(0, open < 0 ? pending.length : open)) {
      pendingBytes -= bytes
      if (outcome === undefined) continue
      if ('error' in outcome) {
        const { error } = outcome
        tally[mayBeWritten(error) ? 'unknown' : 'refused'] += 1
        if (!(cutoff.isReached && mayBeWritten(error))) failure ??= { error, line }
        sending.closeInput()
      } else placed.push(outcome)
    }
    tally.written += placed.length
    await sending.acknowledged(placed).catch((error: unknown) => {
      failure ??= { error }
      sending.closeInput()
    })
    reporting = pending.length > 0 ? report() : undefined
  }
  const send = (record: AddressedRecord): void => {
    const { topic, line, key, value } = record
    const bytes = (key?.length ?? 0) + (value?.length ?? 0)
    const settled = producer.send(topic, sentForm(record)).then(
      (placed) => {
        sent.outcome = placed
      },
      (error: unknown) => {
        sent.outcome = { error }
      },
    )
    const sent: Pending = { line, bytes, settled, outcome: undefined }
    pending.push(sent)
    lastLine = line
    pendingBytes += bytes
    reporting ??= report()
  }
  try {
    reading: for await (const records of sending.records) {
      isReading = false
      for (const record of records) {
        const checking = sending.check?.(record)
        if (checking !== undefined) await checking
        if (cutoff.isReached || failure !== undefined) break reading
        send(record)
        while (pending.length >= UNACKNOWLEDGED_MAX || pendingBytes > UNACKNOWLEDGED_BYTES_MAX)
          await reporting
      }
      isReading = true
    }
    isRead = !cutoff.isReached && failure === undefined
  } catch (error) {
    // Otherwise the error only tells that the input was closed.
    if (!cutoff.isReached) failure ??= { error }
  }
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
