// Offsets that a poll skipped although a record is known to be there. The meaning depends on when it was known:
//
//   known to be there before or while the poll was made, and still there ──▶ skipped     (C10)
//   first known after the poll had ended                                 ──▶ resurrected (C07)
//   acknowledged, and in no reading at all                               ──▶ lost        (C02)
//   a final read does not have it either                                 ──▶ the final read's finding (C02, C03)
import type { PollOperation, SendOperation } from '../history/operation.ts'
import type { Evidence, FinalRead } from './checker.ts'
import { coveredTo, isCompacted, isExcused, mayBeMisread } from './excuses.ts'
import { ledgersOf, type PartitionLedger } from './ledger.ts'

/** A record that a poll should have had. */
export interface PassedOver {
  readonly meaning: 'skipped' | 'resurrected' | 'lost'
  readonly poll: PollOperation
  readonly offset: number
  readonly value: string
  /** Operations that prove that it was there. */
  readonly witnesses: readonly number[]
}

/** Limit per run: more add no information. */
const PASSED_OVER_MAX = 200
/** Limit per gap: only the beginning of longer ones is checked. */
const GAP_MAX = 1_000

const found = new WeakMap<Evidence, readonly PassedOver[]>()

/** All of a run, in the order of partitions and polls; computed once per evidence. */
export function passedOver(evidence: Evidence): readonly PassedOver[] {
  const known = found.get(evidence)
  if (known !== undefined) return known
  const made: PassedOver[] = []
  for (const ledger of ledgersOf(evidence)) {
    if (!isCompacted(evidence, ledger.topic)) made.push(...ofLedger(evidence, ledger))
    if (made.length >= PASSED_OVER_MAX) break
  }
  found.set(evidence, made)
  return made
}

/** Tells for each offset whether the read has it. */
export function hasOf({ offsets }: FinalRead): (offset: number) => boolean {
  const [first, last] = [offsets[0] ?? 0, offsets.at(-1) ?? -1]
  if (last - first + 1 === offsets.length) return (offset) => first <= offset && offset <= last
  const all = new Set(offsets)
  return (offset) => all.has(offset)
}

/** The highest log start in any answer: nothing below it can be missed. */
export function startOf({ polls, final }: PartitionLedger): number {
  return polls.reduce(
    (start, poll) => Math.max(start, poll.logStartOffset),
    final?.logStartOffset ?? 0,
  )
}

/** Records acknowledged with acks=all, by offset. */
export function ackedBy({ batches }: PartitionLedger): Map<number, [SendOperation, string]> {
  const acked = new Map<number, [SendOperation, string]>()
  for (const { send } of batches)
    if (send.outcome === 'ok' && send.acks === -1)
      for (const [i, value] of send.values.entries()) acked.set(send.baseOffset + i, [send, value])
  return acked
}

function ofLedger(evidence: Evidence, ledger: PartitionLedger): PassedOver[] {
  const gaps = ledger.polls.flatMap(gapsOf).filter(({ poll }) => !mayBeMisread(evidence, poll))
  if (gaps.length === 0) return []
  const made: PassedOver[] = []
  const acked = ackedBy(ledger)
  const start = startOf(ledger)
  const has = ledger.final === undefined ? () => false : hasOf(ledger.final)
  const covered = ledger.final === undefined ? 0 : coveredTo(ledger.final)
  for (const { poll, from, to } of gaps) {
    for (let offset = Math.max(from, start); offset < Math.min(to, from + GAP_MAX); offset++) {
      if (made.length === PASSED_OVER_MAX) return made
      if (isExcused(evidence, ledger, offset)) continue
      if (offset < covered && !has(offset)) continue
      const [send, ackedValue] = acked.get(offset) ?? []
      const sight = ledger.at.get(offset)
      const value = sight?.value ?? ackedValue
      if (value === undefined) continue
      const readers = sight === undefined ? [] : readersOf(ledger, offset)
      const meaning = meaningOf(poll, { send, readers, isSeen: sight !== undefined })
      const first = readers.map(({ index }) => index).slice(0, 1)
      const witnesses = send === undefined ? first : [send.index, ...first]
      made.push({ meaning, poll, offset, value, witnesses })
    }
  }
  return made
}

interface Gap {
  readonly poll: PollOperation
  readonly from: number
  readonly to: number
}

function gapsOf(poll: PollOperation): Gap[] {
  const { offsets, fromOffset, damaged } = poll
  if (offsets.length === 0 || (offsets.at(-1) as number) - fromOffset < offsets.length) return []
  const gaps: Gap[] = []
  let expected = fromOffset
  for (const offset of offsets) {
    // A damaged batch was there: the reader noticed the wrong checksum.
    if (offset > expected && !damaged.includes(expected))
      gaps.push({ poll, from: expected, to: offset })
    expected = offset + 1
  }
  return gaps
}

function readersOf({ polls }: PartitionLedger, offset: number): PollOperation[] {
  return polls.filter(
    ({ fromOffset, offsets }) =>
      fromOffset <= offset && offset <= (offsets.at(-1) ?? -1) && offsets.includes(offset),
  )
}

function meaningOf(
  poll: PollOperation,
  known: {
    readonly send: SendOperation | undefined
    readonly readers: readonly PollOperation[]
    readonly isSeen: boolean
  },
): PassedOver['meaning'] {
  if (!known.isSeen) return 'lost'
  const endedAtUs = poll.endedAtUs as number
  const isTold = known.send !== undefined && (known.send.endedAtUs as number) <= poll.calledAtUs
  if (isTold || known.readers.some(({ calledAtUs }) => calledAtUs <= endedAtUs)) return 'skipped'
  return 'resurrected'
}
