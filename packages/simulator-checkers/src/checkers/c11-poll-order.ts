// C11: a consumer's next poll continues where the last one stopped, unless the consumer had a reason to look up its
// position: partitions were assigned or revoked, it asked for an offset, was told OFFSET_OUT_OF_RANGE, or restarted.
import type { Operation, PollOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isCompacted, isExcused } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger } from './ledger.ts'
import { ackedBy, startOf } from './passed-over.ts'

/** The polls of one consumer follow each other without gaps and without going back. */
export const pollOrder: Checker = {
  id: 'C11',
  name: 'poll-skip',
  promise: 'a consumer continues where its last poll ended',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .filter(({ topic }) => !isCompacted(evidence, topic))
      .flatMap((ledger) =>
        jumpsOf(evidence, ledger).flatMap((jump) => found(evidence, ledger, jump)),
      )
      .slice(0, FINDINGS_MAX)
  },
}

/** Two polls of one consumer, which stopped at `from` and continued at `to`. */
export interface Jump {
  readonly before: PollOperation
  readonly after: PollOperation
  readonly from: number
  readonly to: number
}

/** Jumps that no operation of the consumer explains. */
export function jumpsOf({ operations }: Evidence, { polls }: PartitionLedger): Jump[] {
  const jumps: Jump[] = []
  const newest = new Map<number, PollOperation>()
  for (const after of polls) {
    const before = newest.get(after.client)
    const isBeside = before !== undefined && (before.endedAtUs as number) > after.calledAtUs
    // Of two concurrent polls, the one that got further determines the position.
    const isAhead = isBeside && positionAfter(before) > positionAfter(after)
    newest.set(after.client, isAhead ? before : after)
    if (before === undefined || isBeside) continue
    // It continues after the damaged batch, wherever that ends.
    if (before.damaged.length > 0) continue
    const from = positionAfter(before)
    const to = after.fromOffset
    if (from === to || to === 0 || to === after.logStartOffset) continue
    if (operations.slice(before.index + 1, after.index).some((one) => isNewStart(one, after)))
      continue
    jumps.push({ before, after, from, to })
  }
  return jumps
}

function positionAfter({ offsets, fromOffset }: PollOperation): number {
  return Math.max(fromOffset, (offsets.at(-1) ?? -1) + 1)
}

function isNewStart(operation: Operation, { client, topic, partition }: PollOperation): boolean {
  if (operation.client !== client) return false
  if (operation.f === 'assigned' || operation.f === 'revoked') return true
  if (operation.f === 'poll' && operation.error !== 'OFFSET_OUT_OF_RANGE') return false
  if (!['poll', 'listOffsets', 'committed'].includes(operation.f)) return false
  return 'topic' in operation && operation.topic === topic && operation.partition === partition
}

function found(evidence: Evidence, ledger: PartitionLedger, jump: Jump): Finding[] {
  const { before, after, from, to } = jump
  const left = to > from ? leftOut(evidence, ledger, jump) : undefined
  if (to > from && left === undefined) return []
  const said =
    left === undefined ? 'received records again' : `missed ${left[1]} at offset ${left[0]}`
  return [
    {
      checker: 'C11',
      sentence:
        `client ${after.client} had stopped at offset ${from} of ${nameOf(after)}, ` +
        `but continued at offset ${to} and ${said}`,
      atUs: after.calledAtUs,
      topic: after.topic,
      partition: after.partition,
      offset: left?.[0] ?? to,
      operations: [before.index, after.index],
    },
  ]
}

function leftOut(
  evidence: Evidence,
  ledger: PartitionLedger,
  { from, to }: Jump,
): readonly [offset: number, value: string] | undefined {
  const acked = ackedBy(ledger)
  for (let offset = Math.max(from, startOf(ledger)); offset < to; offset++) {
    const value = ledger.at.get(offset)?.value ?? acked.get(offset)?.[1]
    if (value !== undefined && !isExcused(evidence, ledger, offset)) return [offset, value]
  }
  return undefined
}
