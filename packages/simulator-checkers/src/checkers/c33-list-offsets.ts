// C33: ListOffsets for the end of a partition covers everything that was acknowledged or read before the request
// (KIP-207).
import type { ListOffsetsOperation, Operation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isDamaged, isDuringFault, mayBeOfPast } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'
import { byKey, type Fact, highestBefore } from './timeline.ts'

const LATEST = -1

/** The latest offset never goes back, nor below committed records; read_committed never sees more than others. */
export const listOffsetsLatest: Checker = {
  id: 'C33',
  name: 'list-offsets',
  promise:
    'ListOffsets returns a latest offset above everything acknowledged, read or returned before',
  check(evidence: Evidence): readonly Finding[] {
    const told = evidence.operations.filter(
      (one) => floorOf(one) !== undefined && !isDuringFault(evidence, one, 'K'),
    )
    return [...byKey(told, keyOf).values()]
      .flatMap((ofPartition) => wentBack(evidence, ofPartition))
      .slice(0, FINDINGS_MAX)
  },
}

function wentBack(evidence: Evidence, told: readonly Operation[]): Finding[] {
  const asked = told.filter((one) => one.f === 'listOffsets')
  if (asked.length === 0 || isDamaged(evidence, asked[0] as ListOffsetsOperation)) return []
  const newest = highestBefore(told.flatMap(factOf))
  const newestStable = highestBefore(told.filter(isStable).flatMap(factOf))
  return asked.flatMap((one) => {
    const before = (one.isolation === 'committed' ? newestStable : newest)(one.calledAtUs)
    if (before === undefined || before.floor <= one.offset) return []
    if (isOfPast(evidence.operations[before.operation], one)) return []
    if (!isOfPresent(evidence, before, one) && mayBeOfPast(evidence, one)) return []
    const { topic, partition, offset, endedAtUs, index } = one
    const known = evidence.operations[before.operation]?.f ?? 'listOffsets'
    const sentence =
      `ListOffsets returned ${offset} as the end of ${nameOf(one)}, ` +
      `although offset ${before.floor - 1} was already known from an earlier ${known}`
    const operations = [before.operation, index]
    return [
      { checker: 'C33', sentence, atUs: endedAtUs ?? 0, topic, partition, offset, operations },
    ]
  })
}

/** A deposed leader that does not know it yet answers with what it has: no Kafka broker can avoid that. */
function isOfPast(known: Operation | undefined, asked: ListOffsetsOperation): boolean {
  return known !== undefined && 'leaderEpoch' in known && known.leaderEpoch > asked.leaderEpoch
}

/** A leader must have all facts known before the next election, even if it has since been deposed. */
function isOfPresent({ elections }: Evidence, known: Fact, asked: ListOffsetsOperation): boolean {
  return elections.every(
    ({ topic, partition, leaderEpoch, atUs }) =>
      leaderEpoch <= asked.saidEpoch ||
      atUs > known.endedAtUs ||
      topic !== asked.topic ||
      partition !== asked.partition,
  )
}

function isStable(one: Operation): boolean {
  return (one.f === 'listOffsets' || one.f === 'poll') && one.isolation === 'committed'
}

function factOf(operation: Operation): Fact[] {
  const floor = floorOf(operation)
  if (floor === undefined) return []
  return [{ endedAtUs: operation.endedAtUs as number, floor, operation: operation.index }]
}

/** A lower bound for the partition's end, once this operation has ended. */
function floorOf(one: Operation): number | undefined {
  if (one.outcome !== 'ok') return undefined
  if (one.f === 'send') return one.acks === -1 ? one.baseOffset + one.values.length : undefined
  if (one.f === 'poll')
    return one.offsets.length > 0 ? (one.offsets.at(-1) as number) + 1 : undefined
  return one.f === 'listOffsets' && one.timestamp === LATEST ? one.offset : undefined
}

function keyOf(one: Operation): string {
  return 'topic' in one ? nameOf(one) : ''
}
