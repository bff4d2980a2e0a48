// C06: readers only find what was sent: in its partition, unchanged, and not before it was sent.

import { FEED_WORKLOAD, PROGRAM_WORKLOAD } from '@actorlog/chaos/plan'
import type { PollOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { haveDisksCorrupted } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger, type Sight } from './ledger.ts'

/** No record comes from nowhere, and none is changed on its way. */
export const phantom: Checker = {
  id: 'C06',
  name: 'phantom',
  promise: 'readers receive only records that were sent to the partition, unchanged',
  check(evidence: Evidence): readonly Finding[] {
    return ledgersOf(evidence)
      .flatMap((ledger) => [...invented(evidence, ledger), ...damaged(evidence, ledger)])
      .slice(0, FINDINGS_MAX)
  },
}

function invented(evidence: Evidence, ledger: PartitionLedger): Finding[] {
  const findings: Finding[] = []
  for (const sight of ledger.sights) {
    const poll = evidence.operations[sight.reader]
    if (isOfProgram(evidence, sight)) continue
    const wrong = wrongWith(ledger, sight, poll?.endedAtUs ?? evidence.endedAtUs)
    if (wrong === undefined) continue
    const send = sight.record?.send
    findings.push({
      checker: 'C06',
      sentence: `${nameOf(ledger)} offset ${sight.offset} holds ${sight.value}, ${wrong}`,
      atUs: poll?.endedAtUs ?? evidence.endedAtUs,
      topic: ledger.topic,
      partition: ledger.partition,
      offset: sight.offset,
      operations: [send?.index ?? -1, sight.reader].filter((index) => index >= 0),
    })
  }
  return findings
}

/** A user's own program may write anything anywhere. */
function isOfProgram({ plan }: Evidence, sight: Sight | undefined): boolean {
  if (sight === undefined || sight.record !== undefined) return false
  return plan.workloads.some(({ kind }) => kind === PROGRAM_WORKLOAD || kind === FEED_WORKLOAD)
}

function wrongWith(
  { topic, partition }: PartitionLedger,
  { record }: Sight,
  readAtUs: number,
): string | undefined {
  if (record === undefined) return 'which was never sent'
  const { send } = record
  if (send.topic !== topic || send.partition !== partition)
    return `which was sent to ${nameOf(send)}`
  return send.calledAtUs > readAtUs ? 'which had not been sent yet' : undefined
}

/** Readers discard records with a wrong checksum: a faulty disk may cause that on a leader, and nothing else may. */
function isThrownAway(evidence: Evidence, { offsets, endedAtUs }: PollOperation, offset: number) {
  return !offsets.includes(offset) && haveDisksCorrupted(evidence, endedAtUs ?? 0)
}

function damaged(evidence: Evidence, ledger: PartitionLedger): Finding[] {
  const { topic, partition, polls, at } = ledger
  const findings: Finding[] = []
  for (const poll of polls)
    for (const offset of poll.damaged) {
      if (isThrownAway(evidence, poll, offset) || isOfProgram(evidence, at.get(offset))) continue
      findings.push({
        checker: 'C06',
        sentence: `the record at ${nameOf(ledger)} offset ${offset} differs from what was sent`,
        atUs: poll.endedAtUs ?? 0,
        topic,
        partition,
        offset,
        operations: [poll.index],
      })
    }
  return findings
}
