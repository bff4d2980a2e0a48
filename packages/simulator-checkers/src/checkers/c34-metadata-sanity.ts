// C34: metadata is consistent: one leader per epoch, which is one of the replicas; epochs never go back, and ids never
// change.
import type { MetadataOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isDuringFault } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'
import { byKey, highestBefore } from './timeline.ts'

type Told = MetadataOperation['partitions'][number]
/** One partition in one answer. */
interface Line {
  readonly answer: MetadataOperation
  readonly told: Told
}

/** What brokers say about partitions is consistent; each one alone may lag behind the others. */
export const metadataSanity: Checker = {
  id: 'C34',
  name: 'metadata-sanity',
  promise:
    'metadata names one leader per epoch, which is one of the replicas, and epochs never decrease',
  check(evidence: Evidence): readonly Finding[] {
    const { operations } = evidence
    const answers = operations.filter((one) => one.f === 'metadata' && one.outcome === 'ok')
    const lines = (answers as MetadataOperation[])
      .filter((one) => !isDuringFault(evidence, one, 'K'))
      .flatMap((answer) => answer.partitions.map((told) => ({ answer, told })))
    const isRecreated = operations.some((one) => one.f === 'admin' && one.api === 'DeleteTopics')
    return [
      ...lines.flatMap(unfit),
      ...twoLeaders(lines),
      ...wentBack(lines),
      ...(isRecreated ? [] : renamed(lines)),
    ].slice(0, FINDINGS_MAX)
  },
}

function unfit(line: Line): Finding[] {
  const { leader, replicas, isr } = line.told
  const set = new Set(replicas)
  if (set.size < replicas.length)
    return [finding(line, `has duplicate replicas: ${replicas.join()}`)]
  if (leader >= 0 && !set.has(leader))
    return [finding(line, `is led by broker ${leader}, which is not a replica`)]
  const stranger = isr.find((broker) => !set.has(broker))
  return stranger === undefined
    ? []
    : [finding(line, `has broker ${stranger} in the ISR, which is not a replica`)]
}

function twoLeaders(lines: readonly Line[]): Finding[] {
  const leaders = new Map<string, Line>()
  return lines.flatMap((line) => {
    const { topicId, partition, leader, leaderEpoch } = line.told
    if (leader < 0) return []
    const key = `${topicId} ${partition} ${leaderEpoch}`
    const first = leaders.get(key) ?? line
    leaders.set(key, first)
    if (first.told.leader === leader) return []
    const said = `is led by ${leader} in epoch ${leaderEpoch}, which already had leader ${first.told.leader}`
    return [finding(line, said, first.answer.index)]
  })
}

/** Successive answers of the same broker. */
function wentBack(lines: readonly Line[]): Finding[] {
  const ofBroker = byKey(
    lines,
    ({ answer, told }) => `${answer.broker} ${told.topicId} ${told.partition}`,
  )
  return [...ofBroker.values()].flatMap((told) => {
    const newest = highestBefore(
      told.map(({ answer, told: { leaderEpoch } }) => ({
        endedAtUs: answer.endedAtUs as number,
        floor: leaderEpoch,
        operation: answer.index,
      })),
    )
    return told.flatMap((line) => {
      const before = newest(line.answer.calledAtUs)
      const { leaderEpoch } = line.told
      if (before === undefined || before.floor <= leaderEpoch) return []
      const said = `is in leader epoch ${leaderEpoch}, after it had been in ${before.floor}`
      return [finding(line, said, before.operation)]
    })
  })
}

function renamed(lines: readonly Line[]): Finding[] {
  const ids = new Map<string, Line>()
  return lines.flatMap((line) => {
    const first = ids.get(line.told.topic) ?? line
    ids.set(line.told.topic, first)
    if (first.told.topicId === line.told.topicId) return []
    return [finding(line, 'has a different topic id than before', first.answer.index)]
  })
}

function finding({ answer, told }: Line, said: string, earlier?: number): Finding {
  const { topic, partition } = told
  return {
    checker: 'C34',
    sentence: `according to broker ${answer.broker}, ${nameOf(told)} ${said}`,
    atUs: answer.endedAtUs ?? 0,
    topic,
    partition,
    broker: answer.broker,
    operations: earlier === undefined ? [answer.index] : [earlier, answer.index],
  }
}
