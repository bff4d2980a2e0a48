// C80: what `send` has told its caller is true of the logs.
import type { FaultSpan } from '@actorlog/simulator-checkers/checkers'
import type { LibraryChecker, Violation } from '../library-workload.ts'
import { byValue, type CommittedLog, type Located, placeText } from '../logs/committed-log.ts'
import { repeatedRequest } from './excuses.ts'

export const sendOutcome: LibraryChecker = {
  id: 'C80',
  name: 'send-outcome',
  promise:
    'a send that resolves is stored once, in order and at its offset; one that fails as not written is absent',
}

/** Where `send` says that a record is; the offset is -1 if the broker did not report it. */
export interface Reported {
  readonly partition: number
  readonly offset: number
}

/** One record that was given to a producer. */
export interface Send {
  readonly client: number
  readonly value: string
  readonly calledAtUs: number
  endedAtUs?: number
  written?: Reported
  /** The code of an error that says that the record was not written. */
  notWritten?: string
}

/** The sends of a workload in the order of their calls, and what they are compared with. */
export interface SendEvidence {
  readonly sends: readonly Send[]
  readonly logs: readonly CommittedLog[]
  readonly isIdempotent: boolean
  /** `producer.id.expiration.ms`. */
  readonly expiryMs: number
  readonly faultSpans: readonly FaultSpan[]
}

export function checkSends(evidence: SendEvidence): readonly Violation[] {
  const { sends, logs, isIdempotent, faultSpans } = evidence
  const stored = byValue(logs)
  const violations: Violation[] = []
  const latest = new Map<string, Located>()
  for (const send of sends) {
    const { value, written, notWritten } = send
    const copies = stored.get(value) ?? []
    const found = (what: string, partition: number, excuse?: string): void => {
      const atUs = send.endedAtUs ?? send.calledAtUs
      const sentence = `send of ${value} by client-${send.client} ${what}`
      violations.push({ checker: sendOutcome, sentence, atUs, partition, excuse })
    }
    const [first] = copies
    if (notWritten !== undefined && first !== undefined) {
      const what = `failed as not written (${notWritten}), but is at ${placeText(first)}`
      found(what, first.log.partition, repeatedRequest(faultSpans, send))
    }
    // A retry may reach a topic that was created again: the first copy went with the old one.
    const second = copies.find(({ log }, at) => copies.findIndex((one) => one.log === log) < at)
    if (isIdempotent && second !== undefined) {
      const what = `is stored twice, again at ${placeText(second)}`
      found(what, second.log.partition, expiredProducer(evidence, send, second))
    }
    if (written === undefined) continue
    const copy = copies.find((each) => isAt(each, written))
    if (copy === undefined) {
      const where = first === undefined ? 'in no log' : `at ${placeText(first)}`
      const what = `resolved with partition ${written.partition} and offset ${written.offset}, but is ${where}`
      found(what, written.partition)
    } else if (isIdempotent && copies.length === 1) {
      const key = `${send.client} ${copy.log.topicId} ${copy.log.partition}`
      const before = latest.get(key)
      latest.set(key, copy)
      if (before === undefined || before.record.offset < copy.record.offset) continue
      const what = `is at ${placeText(copy)}, before ${before.record.value}, which was sent earlier`
      found(what, written.partition, expiredProducer(evidence, send, copy))
    }
  }
  return violations
}

/** Whether a copy is where `send` has said. */
export function isAt({ log, record }: Located, { partition, offset }: Reported): boolean {
  return log.partition === partition && (offset === -1 || record.offset === offset)
}

/**
 * A leader that has expired a producer takes any sequence from it. It counts from the timestamp of the last record,
 * which is when that was given to `send`. Clocks that jump make it expire early.
 */
function expiredProducer(
  { sends, expiryMs, faultSpans }: SendEvidence,
  { calledAtUs }: Send,
  { log, record }: Located,
): string | undefined {
  const last = log.records.findLast(({ offset }) => offset < record.offset)
  const lastCalledAtUs = sends.find(({ value }) => value === last?.value)?.calledAtUs
  const sinceUs = Math.min(calledAtUs, lastCalledAtUs ?? last?.atUs ?? calledAtUs)
  const isExpired =
    record.atUs - sinceUs >= expiryMs * 1000 ||
    faultSpans.some(({ kind, fromUs }) => kind.startsWith('T') && fromUs <= record.atUs)
  return isExpired ? 'a producer that expired before its retry' : undefined
}
