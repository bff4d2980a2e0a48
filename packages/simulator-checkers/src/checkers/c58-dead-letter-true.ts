// C58: each dead letter tells the truth about a record that its group has given up.
import { isTombstone, keyOf } from '../history/record-key.ts'
import type { DeadLetter, DeadLettersOperation } from '../history/share-operations.ts'
import type { Checker, Evidence } from './checker.ts'
import { bySource, deadLetterReads, sourceName, sourceOf } from './dead-letter-facts.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { settingOf } from './plan-settings.ts'
import { type Deliveries, deliveriesOf } from './share-deliveries.ts'

/** The default of `group.share.delivery.count.limit`. */
const DELIVERY_LIMIT = 5
const REJECTED = 'Offset rejected by client.'
const AT_LIMIT = 'Offset delivery count exceeded the threshold.'

/** Judges the headers of every dead letter, and the rest against what members were delivered. */
export const deadLetterTrue: Checker = {
  id: 'C58',
  name: 'dead-letter-true',
  promise:
    'a dead letter names a record that was rejected or reached the delivery limit, copies it exactly, and is repeated only after a fault',
  check(evidence: Evidence): readonly Finding[] {
    return deadLetterReads(evidence)
      .flatMap((read) => untrue(evidence, read))
      .slice(0, FINDINGS_MAX)
  },
}

function untrue(evidence: Evidence, read: DeadLettersOperation): Finding[] {
  const limit = Number(
    settingOf(evidence.plan, 'group.share.delivery.count.limit') ?? DELIVERY_LIMIT,
  )
  const ofGroup = [...deliveriesOf(evidence).values()].filter(({ group }) => group === read.group)
  const deliveries = bySource(ofGroup, ({ record }) => record)
  const letters = bySource(read.letters, sourceOf)
  const isUndisturbed =
    evidence.faultSpans.length + evidence.elections.length === 0 &&
    evidence.plan.healing.mode === 'all'
  return read.letters.flatMap((letter) => {
    const name = sourceName(sourceOf(letter))
    const isRepeated = isUndisturbed && letters.get(name)?.[0] !== letter
    // Lost fetches and lost data leave records of which the deliveries say nothing.
    const delivered = deliveries.get(name)?.[0]
    const fault =
      faultOfHeaders(letter, read, limit) ??
      (delivered && faultOfRecord(letter, delivered)) ??
      (isUndisturbed && !delivered ? 'is about a record that no member got' : undefined) ??
      (isRepeated ? 'is a second one, in a run without faults' : undefined)
    if (fault === undefined) return []
    const { partition, offset } = letter
    return {
      checker: 'C58',
      sentence: `the dead letter for ${name}, at ${sourceName({ topic: read.deadLetterTopic, partition, offset })}, ${fault}`,
      atUs: read.endedAtUs ?? 0,
      ...{ topic: read.deadLetterTopic, partition, offset },
      operations: [read.index],
    }
  })
}

function faultOfHeaders(
  letter: DeadLetter,
  { group, partitions, copiesRecords }: DeadLettersOperation,
  limit: number,
): string | undefined {
  const { headers, key, value } = letter
  const count = Number(headers['__dlq.errors.delivery.count'])
  const message = headers['__dlq.errors.message']
  if (headers['__dlq.errors.group'] !== group) return 'names another group'
  if (letter.partition !== sourceOf(letter).partition % partitions)
    return 'is in the wrong partition'
  if (message !== REJECTED && message !== AT_LIMIT) return `has the message ${message}`
  if (!(count >= (message === AT_LIMIT ? limit : 1))) return `has the delivery count ${count}`
  if (!copiesRecords && (key !== null || value !== null)) return 'has a copy that nobody wanted'
  return undefined
}

function faultOfRecord(
  { headers, key, value }: DeadLetter,
  { record, acknowledgements }: Deliveries,
): string | undefined {
  const isRejected = acknowledgements.some(({ type }) => type === 'reject')
  if (headers['__dlq.errors.message'] === REJECTED && !isRejected)
    return 'speaks of a reject that no member has sent'
  if (key === null && value === null) return undefined
  const sent = record.value ?? ''
  const isValue = isTombstone(sent) ? value === null : value?.startsWith(`${sent}|`) === true
  return isValue && key === keyOf(sent) ? undefined : `is no copy of ${sent}`
}
