// Input records without output: which of them are lost, and which show only that the expectation does not fit.

import { type DeliveryExpectation, isStore } from '../../plan/application.ts'
import { certainlyMissing } from '../facts/certain-losses.ts'
import {
  attemptedTest,
  type Comparison,
  compareAll,
  deliveriesOf,
  followedTest,
  isToStore,
  type Match,
  outputAttempts,
} from '../facts/compare.ts'
import type { ApplicationEvidence, Located } from '../facts/evidence.ts'
import { type Disturbance, disturbancesOf, endOfHolder, exposureOf } from '../facts/exposure.ts'
import { isMadeUp } from '../facts/feed.ts'
import { inferFrom } from '../facts/infer.ts'
import { lostRecords } from '../facts/lost.ts'
import {
  finalExit,
  isGivenUp,
  lastWorkMs,
  readyMs,
  whyKilledAtEnd,
  workInHandMs,
} from '../facts/progress.ts'
import { reusedSequences } from '../facts/sequences.ts'
import { counted, namesOf, seconds } from '../facts/story.ts'
import { LOOK_MS } from '../facts/stuck.ts'
import { CHANCE_MAX, unhandledRecords } from '../facts/unhandled.ts'
import { separating, whereText } from '../facts/where.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { byCause, type Cause, divertedTo, EXPLAINED_MAX, explainMissing } from './explain-output.ts'
import { explainNoRecord, explainNoRow } from './explain-stored.ts'
import {
  type ApplicationFinding,
  type Check,
  type Doubt,
  type Found,
  isReported,
} from './finding.ts'
import { withLibraryCause } from './known-bugs.ts'
import { committedFailures } from './send-abandoned.ts'

/** Output may still come from an application that has made progress within this share of its time. */
export const IDLE_SHARE = 0.25
/** Records that met a fault must lack output this many times as often as the others, for the fault to be named. */
const RATE_FACTOR = 10
/**
 * Without a stated expectation, a record that was dropped during a fault may have been filtered. It is taken as lost
 * only if `some` records without a fault all had output, and a filter would hit only the others with less than this
 * `chance`; or if `many` had, and they are most of the input.
 */
const CONTROL = { some: 20, chance: CHANCE_MAX, many: 100 }
/** With these causes the requests show that the application wanted the output, or never got the record. */
const EVIDENT: readonly Cause[] = [
  'send-error',
  'aborted',
  'committed-ahead',
  'latest',
  'ignores-commit',
  'reset',
]
/** With these they show it if the application has tried to send the output. */
const EARLY: readonly Cause[] = ['commit-first', 'acknowledge-first']
/** With these, a send that reached no broker would explain the loss too. */
const IN_FLIGHT: readonly Cause[] = ['commit-first', 'not-flushed', 'dropped-in-fault', 'unknown']
const USE_ACKS =
  'the output is sent with acks=0, so the offset is committed though no broker may have it; use acks=all, and commit after the acknowledgement'

/** The outcome for one expectation. */
export interface MissingOutcome {
  readonly findings: readonly Found[]
  readonly doubts: readonly Doubt[]
  /** Their time is over, and they may have been filtered. */
  readonly undecided: readonly Match[]
  /** The expectation, corrected by what the run has shown. */
  readonly suggested: readonly DeliveryExpectation[]
}

export const outputMissing: Check = {
  name: 'output-missing',
  promise: 'every input has its output',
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
      compareAll(evidence).every(
        ({ missing, obstacle }) => missing.length === 0 && obstacle === undefined,
      )
    )
  },
  find: (evidence, known) =>
    compareAll(evidence).flatMap((each) => checkMissing(evidence, each, known).findings),
}

/** Judges the missing output of one comparison. */
export function checkMissing(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  known: readonly ApplicationFinding[],
): MissingOutcome {
  const { expectation, targets, matches } = comparison
  const { from } = expectation
  const to = targets.join(' or ')
  const lost = new Set(
    [...lostRecords(evidence), ...reusedSequences(evidence)].flatMap(({ send, record }) =>
      targets.includes(send.topic) ? comparison.matchesOf(record) : [],
    ),
  )
  // Each record is reported once, by the check that knows the most about it.
  if (isReported(known, 'send-abandoned', targets))
    for (const { first } of committedFailures(evidence))
      for (const match of comparison.matchesOf(first.record)) lost.add(match)
  const isSkipped = (input: Located): boolean =>
    isReported(known, 'position-skipped', [from]) &&
    evidence.history.readsOf(input)?.wasFetched(input.record.offset) === false
  const missing = comparison.missing.filter(
    (match) => !lost.has(match) && !match.inputs.some(isSkipped),
  )
  const isOverdue = overdueTest(evidence, expectation, known)
  const certain = certainlyMissing(evidence, comparison)
  const due = missing.filter((match) => certain.has(match) || isOverdue(match))
  const doubts: Doubt[] = []
  const undecided: Match[] = []
  const outcome = (findings: readonly Found[], suggested = [expectation]): MissingOutcome => ({
    findings,
    doubts,
    undecided,
    suggested,
  })
  const isFetched = ({ inputs }: Match): boolean =>
    inputs.every((each) => evidence.history.readsOf(each)?.wasFetched(each.record.offset))
  const isSilent = matches.every(
    (match) => match.outputs.length + outputAttempts(comparison, match).length === 0,
  )
  if (from !== undefined && isSilent && matches.some(isFetched)) {
    const inferred = inferFrom(evidence, from).map((each) => ({
      ...each,
      delivery: expectation.delivery,
    }))
    doubts.push({ reason: silenceText(evidence, comparison), needs: 'expect' })
    return outcome([], inferred.length > 0 ? inferred : [expectation])
  }
  if (due.length < missing.length) {
    const isDue = new Set(due)
    const open = missing.filter((match) => !isDue.has(match))
    doubts.push({
      reason: `the application did not finish: the output for ${counted(open.length, 'record')} of ${from} may yet come (${inputNames(open)})`,
      needs: 'time',
    })
  }
  const isUnsent = (match: Match): boolean =>
    isFetched(match) && outputAttempts(comparison, match).length === 0
  const isFollowed = followedTest(comparison)
  // An application may hold its last records back until it shuts down.
  const killed = whyKilledAtEnd(evidence.history)
  const overdue = due.filter((match) => !killed || !isUnsent(match) || isFollowed(match))
  if (overdue.length < due.length)
    doubts.push({
      reason: `not checked: whether a shutdown sends the output for the last ${counted(due.length - overdue.length, 'record')} of ${from}, since ${killed} (${inputNames(due.filter((match) => !overdue.includes(match)))})`,
    })
  if (overdue.length === 0) return outcome([])
  if (isStore(from)) return outcome(rowsWithoutRecords(evidence, comparison, overdue))

  const routeOf = divertedTo(evidence, comparison)
  const dropped = new Set(overdue.filter(isUnsent))
  const exposure = withLongHeld(evidence, comparison, dropped)
  const calm = matches.filter(
    (match) => !exposure.has(match) && (match.outputs.length > 0 || dropped.has(match)),
  )
  const calmDropped = calm.filter((match) => dropped.has(match))
  const exposedRate = (dropped.size - calmDropped.length) / Math.max(1, exposure.size)
  const isBlamed = exposedRate * Math.max(1, calm.length) > RATE_FACTOR * calmDropped.length
  const unfit =
    calmDropped.length === 0
      ? undefined
      : unfitness(evidence, comparison, { calm, calmDropped, routeOf })

  const isExcused = (match: Match): boolean =>
    unfit !== undefined && (dropped.has(match) || routeOf(match) !== undefined)
  const judged = overdue.filter((match) => !isExcused(match))
  if (unfit !== undefined) {
    undecided.push(...overdue.filter(isExcused))
    doubts.push({ reason: `${unfit.reason} (missing: ${inputNames(undecided)})`, needs: 'expect' })
  }
  const chance = (exposure.size / matches.length) ** dropped.size
  const isControlled =
    calmDropped.length === 0 &&
    calm.length >= CONTROL.some &&
    (certain.size > 0 ||
      chance <= CONTROL.chance ||
      calm.length >= Math.max(CONTROL.many, exposure.size))
  const faultMs = disturbancesOf(evidence.history)[0]?.fromMs ?? Number.POSITIVE_INFINITY
  const isAttempted = attemptedTest(evidence, comparison)
  const unhandled = unhandledRecords(evidence, comparison)
  const explained = judged.slice(0, EXPLAINED_MAX).map((match) => {
    const suspects = isBlamed || !dropped.has(match) ? (exposure.get(match) ?? []) : []
    const [input, route] = [match.inputs.at(-1), routeOf(match)]
    const told =
      input && isToStore(expectation) && isFetched(match) && route === undefined
        ? explainNoRow(evidence, comparison, input, suspects)
        : explainMissing(evidence, comparison, match, { suspects, divertedTo: route })
    const isAfterFault = isFetched(match)
      ? exposure.has(match)
      : (told.story.at(-1)?.atMs ?? 0) >= faultMs
    const isShown =
      EVIDENT.includes(told.cause) ||
      (EARLY.includes(told.cause) && isAttempted(match)) ||
      (told.cause !== 'diverted' &&
        !(told.cause.startsWith('dropped') && unhandled.has(match)) &&
        dropped.has(match) &&
        isControlled &&
        isFollowed(match))
    const isLost = !evidence.policy.infersExpectations || (isAfterFault && isShown)
    return { match, told: withLibraryCause(evidence, 'output-missing', told), isLost }
  })
  const losses = explained.flatMap(({ told, isLost }) => (isLost ? [told] : []))
  const open = explained.flatMap(({ match, isLost }) => (isLost ? [] : [match]))
  undecided.push(...open)
  if (open.length > 0)
    doubts.push({
      reason: `${counted(judged.length - losses.length, 'record')} of ${from} never reached ${to}, and the run does not show whether that is meant (${inputNames(open)})`,
      needs: 'expect',
    })
  const sends = evidence.history.sends.all.filter(({ topic }) => targets.includes(topic))
  const isUnacknowledged = sends.length > 0 && sends.every(({ acks }) => acks === 0)
  const findings = byCause(losses, losses.length === explained.length ? judged.length : 0)
    .filter(
      ({ cause }) =>
        cause !== 'committed-ahead' || !isReported(known, 'committed-unfetched', [from]),
    )
    .map(({ cause, count, ...rest }): Found => {
      const expects = evidence.policy.infersExpectations
        ? ''
        : `, which expects ${expectation.delivery}`
      const without =
        cause === 'dropped'
          ? `; ${calmDropped.length === count ? 'they' : calmDropped.length} met no fault`
          : ''
      const own = explained.filter(({ told, isLost }) => isLost && told.cause === cause)
      const names =
        count > 1
          ? ` (${inputNames(
              own.map(({ match }) => match),
              count,
            )})`
          : ''
      const summary = `${counted(count, 'record')} of ${from} never reached ${to}${expects}${without}${names}`
      const remedy = isUnacknowledged && IN_FLIGHT.includes(cause) ? { remedy: USE_ACKS } : {}
      return { severity: 'violation', summary, count, ...rest, ...remedy }
    })
  return outcome(findings, [unfit?.suggested ?? expectation])
}

function rowsWithoutRecords(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  lost: readonly Match[],
): Found[] {
  const { expectation, targets } = comparison
  const told = lost
    .slice(0, EXPLAINED_MAX)
    .map((it) =>
      withLibraryCause(evidence, 'output-missing', explainNoRecord(evidence, comparison, it)),
    )
  return byCause(told, lost.length).map(({ cause, count, ...rest }) => {
    const own = lost.filter((_, at) => told[at]?.cause === cause)
    const summary = `${counted(count, 'row')} of ${expectation.from} never reached ${targets.join(' or ')} (${inputNames(own, count)})`
    return { severity: 'violation', summary, count, ...rest }
  })
}

function inputNames(matches: readonly Match[], count?: number): string {
  return namesOf(
    matches.flatMap(({ inputs }) => inputs.slice(-1)),
    count,
  )
}

/** Whether the time for a record's output is over, and the application has nothing left from which to make it. */
function overdueTest(
  evidence: ApplicationEvidence,
  { within, from }: DeliveryExpectation,
  findings: readonly ApplicationFinding[],
): (match: Match) => boolean {
  const { history, logs, plan, endMs } = evidence
  const withinMs = within ?? plan.healing.withinMs
  const idleMs = endMs - lastWorkMs(evidence)
  const exit = finalExit(history)
  const isOver = exit ? !exit.isFailure : endMs + LOOK_MS >= (readyMs(evidence) ?? endMs) + withinMs
  if (!isOver) return () => false
  if (isStore(from)) return () => exit !== undefined || idleMs >= IDLE_SHARE * withinMs
  // One that is still at work may yet finish any record that it got, but none that its group has passed unfetched.
  if (exit === undefined && idleMs < IDLE_SHARE * withinMs)
    return ({ inputs }) =>
      inputs.every((input) => {
        const [reads, { offset }] = [history.readsOf(input), input.record]
        return (
          reads !== undefined && !reads.wasFetched(offset) && isGivenUp(evidence, reads, offset)
        )
      })
  // One that keeps its offsets elsewhere is taken to have finished what it has fetched, once it has had the time.
  const isStuck = findings.some(
    ({ check }) => check === 'consumer-stalled' || check === 'consumer-livelocked',
  )
  const isFetchedDone =
    history.counts.commits === 0 &&
    !isStuck &&
    (exit !== undefined || idleMs >= workInHandMs(evidence))
  return ({ inputs, attempts }) => {
    const isWaiting = attempts.some(({ send, index }) => {
      const reads = history.readsOf(send)
      if (reads === undefined || !isAcknowledged(send) || logs.of(send)?.isCompacted) return false
      const offset = (send.result?.baseOffset ?? 0) + index
      return reads.commits.length + reads.acknowledgements.length > 0 || history.groups.size > 1
        ? !isGivenUp(evidence, reads, offset)
        : offset >= reads.fetchedEnd
    })
    return (
      !isWaiting &&
      inputs.every((input) => {
        const reads = history.readsOf(input)
        const { offset } = input.record
        if (reads === undefined) return false
        if (
          isGivenUp(evidence, reads, offset) ||
          reads.latestStarts.some((start) => start.offset > offset)
        )
          return true
        return (
          offset < Math.max(reads.fetchedEnd, reads.position) &&
          (isFetchedDone || !reads.wasFetched(offset))
        )
      })
    )
  }
}

/**
 * An application may hold a record for long, while later ones pass it. If only instances that were killed have dropped
 * records, and a filter would hardly have spared the others, then their ends are the faults that those records met.
 */
function withLongHeld(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  dropped: ReadonlySet<Match>,
): ReadonlyMap<Match, readonly Disturbance[]> {
  const exposure = exposureOf(evidence, comparison)
  const calm = [...dropped].filter((match) => !exposure.has(match))
  const all = disturbancesOf(evidence.history)
  const endOf = ({ inputs }: Match): Disturbance | undefined =>
    endOfHolder(evidence, all, inputs.at(-1))
  if (calm.length === 0 || !calm.every(endOf)) return exposure
  const spared = comparison.matches.filter((match) => match.outputs.length > 0 && !endOf(match))
  const chance = (1 - spared.length / comparison.matches.length) ** calm.length
  if (spared.length < CONTROL.some || chance > CONTROL.chance) return exposure
  return new Map([
    ...exposure,
    ...calm.map((match) => [match, [endOf(match) ?? []].flat()] as const),
  ])
}

function silenceText(
  { logs, plan, endMs }: ApplicationEvidence,
  { expectation, targets }: Comparison,
): string {
  const { from = '', by, as = by } = expectation
  const to = targets.join(' or ')
  const start = `no record of ${from} reached ${to} in ${seconds(endMs)}, with or without faults`
  if (targets.some((topic) => logs.ofTopic(topic).some(({ records }) => records.length > 0)))
    return `${start}: the records there do not have its ${by} at ${[as].flat().join(' or ')}`
  const payload = isMadeUp(plan, from) ? 'the made-up values of the feed' : 'the values of the feed'
  return `${start}: the application may reject ${payload}; -v shows its output`
}

interface Control {
  /** The finished records that no fault touched, and those of them for which nothing was sent. */
  readonly calm: readonly Match[]
  readonly calmDropped: readonly Match[]
  readonly routeOf: (match: Match) => string | undefined
}

/** How the application departs from the expectation without any fault, if it seems to do so by design. */
function unfitness(
  { policy }: ApplicationEvidence,
  comparison: Comparison,
  { calm, calmDropped, routeOf }: Control,
): { readonly reason: string; readonly suggested: DeliveryExpectation } | undefined {
  const { expectation, targets } = comparison
  const start = `without any fault, ${calmDropped.length} of ${counted(calm.length, 'record')} of ${expectation.from} did not reach ${targets.join(' or ')}`
  const routes = [...new Set(calmDropped.flatMap((match) => routeOf(match) ?? []))]
  const rest = new Set(calmDropped.filter((match) => routeOf(match) === undefined))
  const routed = routes.length === 0 ? expectation : { ...expectation, to: [...targets, ...routes] }
  if (rest.size === 0)
    return {
      reason: `${start}: the application sends them to ${routes.join(' or ')}`,
      suggested: routed,
    }
  // A counter in the records would tell these from the others, as if they were filtered.
  if (policy.infersExpectations && ![...rest].some(followedTest(comparison)))
    return {
      reason: `${start}: they are the last of their partitions, so the application may keep them until a batch is full`,
      suggested: routed,
    }
  const examples = calm
    .flatMap((match) => match.inputs.map(({ record }) => ({ ...record, isKept: !rest.has(match) })))
    .sort((a, b) => a.timestamp - b.timestamp || a.offset - b.offset)
  const where = separating(examples)
  if (where !== undefined)
    return {
      reason: `${start}: the application filters, and passed on exactly those with ${whereText(where)}`,
      suggested: { ...routed, where: { ...expectation.where, ...where } },
    }
  if (!policy.infersExpectations) return undefined
  return {
    reason: `${start}: the application filters, aggregates or rejects them; say with where which count`,
    suggested: routed,
  }
}
