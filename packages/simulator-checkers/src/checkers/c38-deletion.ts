// C38: deleted records stay deleted, and uncommitted ones are not deleted (KAFKA-5634).
import type { AdminOperation, ListOffsetsOperation, PollOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isDuringFault, mayBeOfPast } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'
import { byKey, highestBefore } from './timeline.ts'

const EARLIEST = -2
/** Not the log start. The record with the largest timestamp may lie below it until its segment is deleted. */
const OF_WHOLE_LOG: readonly number[] = [-1, -3]

// Each replica deletes on its own, so a log start that goes back is only a breach while the leader stays the same.
/** The log start never passes the high watermark, and until the first fault it never goes back. */
export const deletion: Checker = {
  id: 'C38',
  name: 'deletion',
  promise: 'the log start offset never decreases, and never exceeds the high watermark',
  check(evidence: Evidence): readonly Finding[] {
    const calmUntilUs = Math.min(...evidence.faultSpans.map(({ fromUs }) => fromUs))
    const told = evidence.operations.filter(
      (one) =>
        one.outcome === 'ok' &&
        (one.f === 'poll' || (one.f === 'listOffsets' && one.timestamp === EARLIEST)) &&
        startOf(one) >= 0 &&
        !isDuringFault(evidence, one, 'K'),
    ) as Told[]
    const calm = told.filter(
      (one) =>
        (one.endedAtUs as number) < calmUntilUs && !('isOfFollower' in one && one.isOfFollower),
    )
    return [
      ...evidence.operations
        .filter((one) => one.f === 'admin')
        .flatMap((one) => cameBack(evidence, one)),
      ...told.filter((one) => one.f === 'poll').flatMap(passed),
      ...[...byKey(calm, nameOf).values()].flatMap(wentBack),
    ].slice(0, FINDINGS_MAX)
  },
}

/**
 * The leader that has deleted records never returns or names them again. Neither does another one, unless brokers or
 * disks have failed since: a log start is only in memory for a while.
 */
function cameBack(evidence: Evidence, deleted: AdminOperation): Finding[] {
  if (deleted.api !== 'DeleteRecords' || deleted.outcome !== 'ok') return []
  const { topic, partition } = deleted.request as { topic: string; partition: number }
  const start = deleted.answer as number
  const calledAtUs = deleted.endedAtUs as number
  const back = evidence.operations.find(
    (one) =>
      (one.f === 'poll' || one.f === 'listOffsets') &&
      one.topic === topic &&
      one.partition === partition &&
      one.calledAtUs > calledAtUs &&
      (recordIn(one) ?? start) < start,
  ) as Told | undefined
  if (back === undefined) return []
  const since = { calledAtUs, endedAtUs: back.endedAtUs }
  const isOfOther = 'isOfFollower' in back && back.isOfFollower === true
  const mayForget = isOfOther || hasElected(evidence, topic, deleted.calledAtUs, back)
  if (mayForget && isDuringFault(evidence, since, 'PDLKR')) return []
  if (isDuringFault(evidence, back, 'K') || mayBeOfPast(evidence, back)) return []
  const verb = back.f === 'poll' ? 'returned' : 'reported'
  const said = `${verb} offset ${recordIn(back)} after DeleteRecords had removed everything below ${start}`
  return [finding(back, said, [deleted.index, back.index])]
}

/** Whether the topic has had a leader election between that moment and the end of an answer. */
function hasElected(
  { elections }: Evidence,
  topic: string,
  fromUs: number,
  { endedAtUs = fromUs }: Told,
): boolean {
  return elections.some((one) => one.topic === topic && one.atUs >= fromUs && one.atUs <= endedAtUs)
}

type Told = PollOperation | ListOffsetsOperation

/** The first record that a client received, or was told to start from. */
function recordIn(one: Told): number | undefined {
  if (one.f === 'poll') return one.offsets[0]
  return one.outcome === 'ok' && !OF_WHOLE_LOG.includes(one.timestamp) && one.offset >= 0
    ? one.offset
    : undefined
}

function startOf(one: Told): number {
  return one.f === 'poll' ? one.logStartOffset : one.offset
}

function passed(poll: PollOperation): Finding[] {
  const { logStartOffset, highWatermark } = poll
  if (logStartOffset <= highWatermark) return []
  const said = `has log start ${logStartOffset}, above its high watermark ${highWatermark}`
  return [finding(poll, said, [poll.index])]
}

function wentBack(told: readonly Told[]): Finding[] {
  const newest = highestBefore(
    told.map((one) => ({
      endedAtUs: one.endedAtUs as number,
      floor: startOf(one),
      operation: one.index,
    })),
  )
  return told.flatMap((one) => {
    const before = newest(one.calledAtUs)
    if (before === undefined || before.floor <= startOf(one)) return []
    const said = `has log start ${startOf(one)}, after it had been ${before.floor}`
    return [finding(one, said, [before.operation, one.index])]
  })
}

function finding(one: Told, said: string, operations: readonly number[]): Finding {
  const { topic, partition, endedAtUs } = one
  const sentence = `${nameOf(one)} ${said}`
  const offset = startOf(one)
  return { checker: 'C38', sentence, atUs: endedAtUs ?? 0, topic, partition, offset, operations }
}
