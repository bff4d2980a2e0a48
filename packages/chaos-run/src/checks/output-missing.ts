// The inputs that the ledger has as lost, and why those that it has as pending or undecided leave a run open.

import { type DeliveryExpectation, isStore } from '@actorlog/chaos/plan'
import { plural, seconds } from '@actorlog/io-interfaces/wording'
import { deliveriesOf, hasDeletions, type Match, type Pairing } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { isMadeUp } from '../facts/feed.ts'
import { inferFrom } from '../facts/infer.ts'
import { seeOutput } from '../facts/policy.ts'
import { whyKilledAtEnd } from '../facts/progress.ts'
import { labelsOf, namesOf } from '../facts/story.ts'
import { byCause } from './explain-output.ts'
import {
  type ApplicationFinding,
  type Cause,
  type Check,
  type Doubt,
  type Found,
  isReported,
} from './finding.ts'
import { inputsWith, ledgerOf, type RecordHop } from './ledger/ledger.ts'
import { isSilent } from './ledger/record-fates.ts'
import { asDeleted, rowsDeleted } from './rows-deleted.ts'

/** With these, a send that reached no broker would explain the loss too. */
const IN_FLIGHT: readonly Cause[] = ['commit-first', 'not-flushed', 'dropped-in-fault', 'unknown']
const USE_ACKS =
  'the output is sent with acks=0, so the offset is committed though no broker may have it; use acks=all, and commit after the acknowledgement'
const IN_HANDLER: readonly Cause[] = [...IN_FLIGHT, 'store-error']
/** A processor commits an input together with what it has handed on, so its commit is never too early. */
const AWAIT_WORK =
  'a handler or a step has ended before its work, so nothing repeats that work; await the call there, and do not swallow the error'

export const outputMissing: Check = {
  name: 'output-missing',
  promise: 'every input has its output',
  breach: 'an input lacks its output',
  applies: (evidence) => {
    const hasFetched =
      evidence.history.counts.fetched > 0 ||
      deliveriesOf(evidence).some(({ from }) => isStore(from))
    if (
      !deliveriesOf(evidence).some(
        ({ from, delivery }) => from !== undefined && delivery !== 'at-most-once',
      )
    )
      return hasFetched ? false : undefined
    // Output may be missing without a finding of its own: after a failure, or with input left.
    return (
      hasFetched &&
      ledgerOf(evidence).records.every(
        ({ rows, comparison }) => !rows.some((row) => 'cause' in row) && !comparison.obstacle,
      )
    )
  },
  find: (evidence, known, { tables }) => [
    ...ledgerOf(evidence).records.flatMap((hop) => {
      const losses = lossesOf(evidence, hop, known)
      return losses[0] && hasDeletions(evidence, hop.comparison) ? losses.map(asDeleted) : losses
    }),
    ...rowsDeleted(evidence, tables),
  ],
  doubts: (evidence) => ledgerOf(evidence).records.flatMap((hop) => doubtsOf(evidence, hop)),
}

/** The expectations, corrected by what the run has shown. */
export function fittingExpectations(evidence: ApplicationEvidence): DeliveryExpectation[] {
  return ledgerOf(evidence).records.flatMap(({ comparison, unfit }) => {
    const { from = '', delivery } = comparison.expectation
    const inferred = isSilent(evidence, comparison) ? inferFrom(evidence, from) : []
    return inferred[0]
      ? inferred.map((each) => ({ ...each, delivery }))
      : (unfit?.suggested ?? comparison.expectation)
  })
}

/** One finding for each cause. */
function lossesOf(
  evidence: ApplicationEvidence,
  hop: RecordHop,
  known: readonly ApplicationFinding[],
): Found[] {
  const { expectation, targets } = hop.comparison
  const { from, delivery } = expectation
  const explained = hop.rows.flatMap((row) =>
    row.fate === 'lost' && row.loss ? { ...row.loss, waited: row.waited, input: row.input } : [],
  )
  const sends = evidence.history.sends.all.filter(({ topic }) => targets.includes(topic))
  const isUnacknowledged = sends.length > 0 && sends.every(({ acks }) => acks === 0)
  const { reads, library } = evidence.history
  const isOfProcessor = reads.some(
    ({ topic, commits }) => topic === from && library.isProcessor(commits[0]?.group),
  )
  const losses = explained.map(({ input: _, ...loss }) => loss)
  return byCause(losses, inputsWith(hop, 'lost', 'application').length)
    .filter(
      ({ cause }) =>
        cause !== 'committed-ahead' || !isReported(known, 'committed-unfetched', [from]),
    )
    .map(({ count, ...told }): Found => {
      const { cause } = told
      const lost = explained.flatMap((it) => (it.cause === cause ? it.input.inputs.slice(-1) : []))
      const names = namesOf(lost, count)
      const rest = { ...told, inputs: labelsOf(lost), to: targets }
      const never = `of ${from} never reached ${targets.join(' or ')}`
      if (isStore(from))
        return {
          severity: 'violation',
          summary: (some) => `${some('row')} ${never} (${names})`,
          count,
          ...rest,
        }
      const expects = evidence.isInferred ? '' : `, which expects ${delivery}`
      const calm = hop.droppedWithoutFault === count ? 'they' : hop.droppedWithoutFault
      const without = cause === 'dropped' ? `; ${calm} met no fault` : ''
      const summary: Found['summary'] = (some) =>
        `${some('record')} ${never}${expects}${without}${count > 1 ? ` (${names})` : ''}`
      const isEarly = isUnacknowledged && IN_FLIGHT.includes(cause)
      const isUnawaited = isOfProcessor && IN_HANDLER.includes(cause)
      const remedy = isEarly ? USE_ACKS : isUnawaited && AWAIT_WORK
      return { severity: 'violation', summary, count, ...rest, ...(remedy && { remedy }) }
    })
}

function doubtsOf(evidence: ApplicationEvidence, hop: RecordHop): Doubt[] {
  const { comparison, unfit } = hop
  if (isSilent(evidence, comparison))
    return [{ reason: silenceText(evidence, comparison), needs: 'expect' }]
  const [{ from }, to] = [comparison.expectation, comparison.targets.join(' or ')]
  const about = (
    inputs: readonly Match[],
    needs: Doubt['needs'],
    text: (records: string, names: string) => string,
  ): Doubt[] =>
    inputs.length === 0
      ? []
      : [
          {
            reason: text(`${plural(inputs.length, 'record')} of ${from}`, inputNames(inputs)),
            ...(needs && { needs }),
          },
        ]
  return [
    ...about(
      inputsWith(hop, 'pending', 'queued', 'in-time', 'suspected'),
      'time',
      (records, names) =>
        `the application did not finish: the output for ${records} may yet come (${names})`,
    ),
    ...about(
      inputsWith(hop, 'pending', 'shutdown'),
      undefined,
      (records, names) =>
        `not checked: whether a shutdown sends the output for the last ${records}, since ${whyKilledAtEnd(evidence.history)} (${names})`,
    ),
    ...about(
      inputsWith(hop, 'undecided', 'unfit'),
      'expect',
      (_, names) => `${unfit?.reason} (missing: ${names})`,
    ),
    ...about(
      inputsWith(hop, 'undecided', 'unexplained'),
      'expect',
      (records, names) =>
        `${records} never reached ${to}, and the run does not show whether that is meant (${names})`,
    ),
  ]
}

function inputNames(matches: readonly Match[]): string {
  return namesOf(matches.flatMap(({ inputs }) => inputs.slice(-1)))
}

function silenceText(
  { logs, plan, endMs, policy }: ApplicationEvidence,
  { expectation, targets }: Pairing,
): string {
  const { from = '', by, as = by } = expectation
  const to = targets.join(' or ')
  const start = `no record of ${from} reached ${to} in ${seconds(endMs)}, with or without faults`
  if (targets.some((topic) => logs.ofTopic(topic).some(({ records }) => records.length > 0)))
    return `${start}: the records there do not have its ${by} at ${[as].flat().join(' or ')}`
  const payload = isMadeUp(plan, from) ? 'the made-up values of the feed' : 'the values of the feed'
  return `${start}: the application may reject ${payload}${seeOutput(policy)}`
}
