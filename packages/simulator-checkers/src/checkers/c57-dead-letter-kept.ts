// C57: a record that a share group has finished without an accept is in its dead-letter topic.
import type { DeadLettersOperation, ShareOffsetsOperation } from '../history/share-operations.ts'
import type { Checker, Evidence, FaultSpan } from './checker.ts'
import {
  bySource,
  deadLetterReads,
  type Source,
  sourceName,
  sourceOf,
} from './dead-letter-facts.ts'
import { finalReadOf, isDamaged } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { type Deliveries, deliveriesOf } from './share-deliveries.ts'

/** Kafka gives a dead letter up after retrying for about 30 s. */
const RETRIED_US = 30_000_000
/** A broker or a link needs time to come back, and a writer may miss a short time between two outages. */
const RETURN_US = 13_000_000
/** A description is recorded when it ends, so its lag may be older than its operation. */
const DESCRIBED_US = 2_000_000
const STEP_US = 500_000
/** Faults that end the processes of the brokers that they name, and do nothing else. */
const KILLS: ReadonlySet<string> = new Set(['P01', 'P03', 'P04', 'P05'])

type Place = Omit<Source, 'offset'>

/** Judges the delivered records that are still in their log, because retention lets a group pass records too. */
export const deadLetterKept: Checker = {
  id: 'C57',
  name: 'dead-letter-kept',
  promise:
    'a record that is rejected or reaches the delivery limit gets a dead letter, unless that topic is out of reach for 30 s',
  check(evidence: Evidence): readonly Finding[] {
    const reads = deadLetterReads(evidence)
    const deliveries = reads.length === 0 ? [] : [...deliveriesOf(evidence).values()]
    return reads.flatMap((read) => missing(evidence, read, deliveries)).slice(0, FINDINGS_MAX)
  },
}

function missing(
  evidence: Evidence,
  read: DeadLettersOperation,
  deliveries: readonly Deliveries[],
): Finding[] {
  const described = evidence.operations.findLast(
    (one): one is ShareOffsetsOperation =>
      one.f === 'shareOffsets' && one.group === read.group && one.index < read.index,
  )
  if (described === undefined) return []
  const letters = bySource(read.letters, sourceOf)
  return deliveries.flatMap((delivered) => {
    const { group, record, acquisitions, acknowledgements } = delivered
    if (group !== read.group || !isFinished(delivered, described)) return []
    if (acknowledgements.some(({ type }) => type === 'accept')) return []
    const own = letters.get(sourceName(record)) ?? []
    if (own.some(({ key }) => key !== null || !read.copiesRecords)) return []
    const { offsets = [], values = [] } = finalReadOf(evidence, record) ?? {}
    if (values[offsets.indexOf(record.offset)] !== record.value) return []
    const target = { topic: read.deadLetterTopic, partition: record.partition % read.partitions }
    const sinceUs = acquisitions.at(-1)?.calledAtUs ?? 0
    if (isDamaged(evidence, target) || wasOutOfReach(evidence, target, sinceUs)) return []
    // A leader that cannot read the record writes only the headers.
    if (own.length > 0 && wasOutOfReach(evidence, record, sinceUs)) return []
    const reject = acknowledgements.findLast(({ type }) => type === 'reject')
    const fate = reject ? 'was rejected' : `was delivered ${acquisitions.length} times`
    const lack = own.length > 0 ? 'copy of it' : 'dead letter for it'
    const { topic, partition, offset } = record
    return {
      checker: 'C57',
      sentence: `${record.value} at ${sourceName(record)} ${fate} and ${group} has finished it, but ${read.deadLetterTopic} has no ${lack}`,
      atUs: read.endedAtUs ?? 0,
      ...{ topic, partition, offset },
      operations: [reject?.operation ?? acquisitions.at(-1) ?? [], read]
        .flat()
        .map((it) => it.index),
    }
  })
}

function isFinished(
  { record, acquisitions }: Deliveries,
  described: ShareOffsetsOperation,
): boolean {
  const { topic, partition, offset } = record
  const told = described.offsets.find((it) => it.topic === topic && it.partition === partition)
  if (told === undefined) return false
  const wasThere = (acquisitions[0]?.endedAtUs ?? 0) < described.calledAtUs - DESCRIBED_US
  return offset < told.startOffset || (told.lag === 0 && wasThere)
}

/** Whether faults may have kept a broker from the partition for as long as Kafka retries, at some time from then on. */
function wasOutOfReach(evidence: Evidence, place: Place, sinceUs: number): boolean {
  let fromUs = sinceUs
  let troubledAtUs = Number.NEGATIVE_INFINITY
  for (let atUs = sinceUs - RETURN_US; atUs <= evidence.endedAtUs; atUs += STEP_US) {
    if (isTroubled(evidence, place, atUs)) troubledAtUs = atUs
    if (atUs - troubledAtUs > RETURN_US) fromUs = Math.max(fromUs, atUs)
    if (atUs - fromUs >= RETRIED_US) return true
  }
  return false
}

/** The partition has no leader or a dead one, or any fault but a kill is active. */
function isTroubled(
  { elections, faultSpans, plan, healedAtUs }: Evidence,
  place: Place,
  atUs: number,
): boolean {
  // The brokers outside the core are broken without a fault.
  if (plan.healing.mode === 'core' && atUs >= healedAtUs) return true
  const own = elections.filter((it) => it.topic === place.topic && it.partition === place.partition)
  const leader = own.findLast((it) => it.atUs <= atUs)?.leader ?? own[0]?.leaderBefore
  const mayHit = ({ kind, where }: FaultSpan): boolean =>
    !KILLS.has(kind) || leader === undefined || new RegExp(`broker-${leader}(?!\\d)`).test(where)
  const isActive = ({ fromUs, untilUs = Number.POSITIVE_INFINITY }: FaultSpan): boolean =>
    fromUs <= atUs && atUs < untilUs + STEP_US
  return leader === -1 || faultSpans.some((span) => isActive(span) && mayHit(span))
}
