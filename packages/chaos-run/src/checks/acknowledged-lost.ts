// Why records were lost, and whose fault that is.

import { faultKinds } from '@actorlog/chaos/faults'
import type { Plan } from '@actorlog/chaos/plan'
import { allowsLoss } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { type LostRecord, lostRecords } from '../facts/lost.ts'
import { reusedSequences } from '../facts/sequences.ts'
import { eventText, lastFault, sendSteps, storyOf } from '../facts/story.ts'
import { partitionName } from '../tap/events.ts'
import { recordAt } from '../tap/final-logs.ts'
import type { Send } from '../tap/sends.ts'
import {
  type ApplicationFinding,
  type Check,
  earliestOfEach,
  type Found,
  hasSent,
} from './finding.ts'
import { SET_ACKS } from './remedies.ts'

export const acknowledgedLost: Check = {
  name: 'acknowledged-lost',
  promise: 'acknowledged records are kept',
  breach: 'a record that counts as sent is missing',
  applies: hasSent,
  find: (evidence) =>
    earliestOfEach(appendedAndLost(evidence), ({ send }) => `${send.acks} ${send.topic}`).map(
      (each) => explain(evidence, ...each),
    ),
}

/** The cluster answers only for a record that it has appended. */
function appendedAndLost(evidence: ApplicationEvidence): readonly LostRecord[] {
  const dropped = new Set(reusedSequences(evidence).map(({ record }) => record))
  return lostRecords(evidence).filter(({ record }) => !dropped.has(record))
}

function explain(
  evidence: ApplicationEvidence,
  { send, index, record }: LostRecord,
  count: number,
): Found {
  const { history, logs, plan } = evidence
  const { topic, partition, result } = send
  const offset = result === undefined ? undefined : result.baseOffset + index
  const leaders = history.events.flatMap((event) =>
    event.type === 'leader' && partitionName(event) === partitionName(send) && event.leader >= 0
      ? [event]
      : [],
  )
  // An isolated leader goes on acknowledging after its successor was elected.
  const election = [
    leaders.findLast(({ atMs }) => atMs <= send.atMs),
    ...leaders.filter(({ atMs }) => atMs > send.atMs),
  ].find((each) => each !== undefined && each.leader !== send.broker)
  const steps = [
    ...lastFault(history, Math.max(send.atMs, election?.atMs ?? 0)),
    ...sendSteps(send, index),
    ...(election === undefined ? [] : [{ atMs: election.atMs, text: eventText(election) }]),
  ]
  const log = logs.of(send)
  const other = log === undefined || offset === undefined ? undefined : recordAt(log, offset)
  const cause =
    election === undefined
      ? ''
      : `the new leader never had it, and broker ${send.broker} truncated it: `
  const ending =
    offset === undefined
      ? 'it is not in the log, and with acks=0 no error reaches the producer'
      : `${cause}offset ${offset} ${other === undefined ? 'does not hold it' : `now holds ${other.label}`}`
  const verb = send.acks === 0 ? 'sent with acks=0' : 'acknowledged'
  const isAllowed = send.acks !== -1 && allowsLoss(evidence, topic)
  return {
    severity: isAllowed ? 'note' : 'violation',
    summary: (some) => `${some('record')} of ${topic} ${verb} and lost`,
    count,
    record: { label: record.label, topic, partition, ...(offset === undefined ? {} : { offset }) },
    story: storyOf(steps, ending),
    ...blameOf(send, plan),
  }
}

function blameOf(send: Send, plan: Plan): Pick<ApplicationFinding, 'blame' | 'remedy'> {
  if (send.acks !== -1) return { blame: 'application', remedy: SET_ACKS }
  const topic = plan.topics.find(({ name }) => name === send.topic)
  const settings = { ...plan.cluster.properties, ...topic?.config }
  if (settings['unclean.leader.election.enable'] === 'true')
    return { blame: 'scenario', remedy: 'set unclean.leader.election.enable=false' }
  if ((topic?.replicas ?? plan.cluster.brokers) < 2)
    return { blame: 'scenario', remedy: 'use 3 replicas and min.insync.replicas=2' }
  if (settings['min.insync.replicas'] === '1')
    return { blame: 'scenario', remedy: 'set min.insync.replicas=2' }
  const harmful = faultKinds.find(
    ({ id, budget }) => budget !== 'safe' && plan.faults.some(({ kind }) => kind === id),
  )
  if (harmful !== undefined)
    return { blame: 'scenario', remedy: `the fault ${harmful.name} can destroy acknowledged data` }
  return { blame: 'cluster', remedy: 'acks=all must not lose records; report this to actorlog' }
}
