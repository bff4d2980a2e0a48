// C04: the members of a group together miss no record: where one stops, the next one continues.
import type { PollOperation } from '../history/operation.ts'
import { jumpsOf } from './c11-poll-order.ts'
import type { Checker, Evidence } from './checker.ts'
import { deletedTo, isCompacted, isExcused } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger } from './ledger.ts'
import { ackedBy, startOf } from './passed-over.ts'
import { byKey } from './timeline.ts'

/** A group's consumers miss no record between them; C10 and C11 cover a single poll and a single consumer. */
export const unseen: Checker = {
  id: 'C04',
  name: 'unseen',
  promise: 'the members of a group together receive every record, without gaps',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .filter(({ topic }) => !isCompacted(evidence, topic))
      .flatMap((ledger) => ofLedger(evidence, ledger))
      .slice(0, FINDINGS_MAX)
  },
}

function ofLedger(evidence: Evidence, ledger: PartitionLedger): Finding[] {
  const findings: Finding[] = []
  const polls = ledger.polls.filter(({ via }) => via === 'group')
  for (const [workload, read] of byKey(polls, (poll) => poll.workload)) {
    const holes = holesOf(read)
    if (holes.length === 0) continue
    const acked = ackedBy(ledger)
    const jumps = jumpsOf(evidence, ledger)
    // Deleted records may be back after a crash, but nobody has to read them.
    const start = Math.max(startOf(ledger), deletedTo(evidence, ledger))
    for (const { from, to, before, after } of holes) {
      // A reader that finds a damaged batch skips it.
      if (read.some(({ damaged }) => damaged.some((at) => from <= at && at < to))) continue
      for (let offset = Math.max(from, start); offset < to; offset++) {
        const value = ledger.at.get(offset)?.value ?? acked.get(offset)?.[1]
        if (value === undefined || isExcused(evidence, ledger, offset)) continue
        if (jumps.some((jump) => jump.from <= offset && offset < jump.to)) continue
        findings.push({
          checker: 'C04',
          sentence:
            `the group of ${workload} received ${nameOf(ledger)} below offset ${from} and from ${to} on, ` +
            `but no member received ${value} at offset ${offset}`,
          atUs: after.endedAtUs ?? 0,
          topic: ledger.topic,
          partition: ledger.partition,
          offset,
          operations: [before.index, after.index],
        })
        break
      }
    }
  }
  return findings
}

interface Hole {
  readonly from: number
  readonly to: number
  readonly before: PollOperation
  readonly after: PollOperation
}

/** The gaps between the ranges of all polls. */
function holesOf(polls: readonly PollOperation[]): Hole[] {
  const holes: Hole[] = []
  const sorted = polls
    .filter(({ offsets }) => offsets.length > 0)
    .sort((one, other) => one.fromOffset - other.fromOffset)
  let before: PollOperation | undefined
  let end = 0
  for (const poll of sorted) {
    if (before !== undefined && poll.fromOffset > end)
      holes.push({ from: end, to: poll.fromOffset, before, after: poll })
    const reached = (poll.offsets.at(-1) ?? -1) + 1
    if (before === undefined || reached > end) [before, end] = [poll, reached]
  }
  return holes
}
