// The fate of each record, or stored row, at one hop: which are lost, and which only do not fit the expectation.

import { isStore } from '@actorlog/chaos/plan'
import { plural } from '@actorlog/io-interfaces/wording'
import type { Pairing } from '../../facts/compare.ts'
import {
  attemptedTest,
  type Comparison,
  followedTest,
  hasDeletions,
  isToStore,
  type Match,
  outputAttempts,
} from '../../facts/compare.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import {
  type Disturbance,
  disturbancesOf,
  endOfHolder,
  exposureOf,
  passedAfterFaultTest,
} from '../../facts/exposure.ts'
import { feedsOf } from '../../facts/feed.ts'
import { lostRecords } from '../../facts/lost.ts'
import { healedMs, isGivenUp, whyKilledAtEnd } from '../../facts/progress.ts'
import { reusedSequences } from '../../facts/sequences.ts'
import { separating, whereText } from '../../facts/where.ts'
import { originFinder } from '../../roles/row-origins.ts'
import { divertedTo, EXPLAINED_MAX, type Explanation, explainMissing } from '../explain-output.ts'
import { explainRetried } from '../explain-retried.ts'
import { explainNoRecord, explainNoRow } from '../explain-stored.ts'
import type { Cause } from '../finding.ts'
import { withLibraryCause } from '../known-bugs.ts'
import { positionSkipped } from '../position-skipped.ts'
import { isSkippedAtStart } from './certain-losses.ts'
import { fateOf, type Overdue } from './fate.ts'
import { committedFailures } from './given-up-sends.ts'
import type { Fate, RecordHop } from './ledger.ts'
import { fetchedMs, recordDoneMs, releasesOf, type Taken } from './releases.ts'
import { allowanceOf, silenceOf } from './silence.ts'
import { stuckWork } from './stuck.ts'
import { CHANCE_MAX, chanceAtFaults, chanceInRuns, unhandledRecords } from './unhandled.ts'
import { workInHandMs } from './work.ts'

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

type Fates = Map<Match, Fate<Explanation>>

/** Gives each input of a comparison its fate. */
export function recordHop(evidence: ApplicationEvidence, comparison: Comparison): RecordHop {
  const fates: Fates = new Map(comparison.duplicated.map((match) => [match, { fate: 'doubled' }]))
  const judged = comparison.missing[0] && judgeMissing(evidence, comparison, fates)
  const rows = comparison.matches.map((input) => ({
    input,
    ...(fates.get(input) ?? ({ fate: input.outputs[0] ? 'delivered' : 'set-aside' } as const)),
  }))
  const abortedWithOutput = comparison.aborted.filter(({ outputs }) => outputs.length > 0)
  return { comparison, rows, abortedWithOutput, droppedWithoutFault: 0, ...judged }
}

function wasFetched({ history }: ApplicationEvidence, { inputs }: Match): boolean {
  return inputs.every((each) => history.readsOf(each)?.wasFetched(each.record.offset))
}

/** Whether the application has got inputs, and has not even tried to make output of any. */
export function isSilent(evidence: ApplicationEvidence, comparison: Pairing): boolean {
  const { expectation, matches } = comparison
  return (
    expectation.from !== undefined &&
    matches.every(
      (match) => match.outputs.length + outputAttempts(comparison, match).length === 0,
    ) &&
    matches.some((match) => wasFetched(evidence, match))
  )
}

/** Those that a broker has lost, or that the consumer has jumped over. */
function lostInRequests(evidence: ApplicationEvidence, comparison: Comparison): ReadonlySet<Match> {
  const { targets, missing, expectation } = comparison
  const sends = [...lostRecords(evidence), ...reusedSequences(evidence)]
  const skips = positionSkipped
    .find(evidence, [], {})
    .some(({ severity, record }) => severity === 'violation' && record?.topic === expectation.from)
  return new Set([
    ...sends.flatMap(({ send, record }) =>
      targets.includes(send.topic) ? comparison.matchesOf(record) : [],
    ),
    ...missing.filter((match) => skips && !wasFetched(evidence, match)),
  ])
}

function judgeMissing(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  fates: Fates,
): Partial<RecordHop> {
  const { expectation, missing, targets } = comparison
  const { history } = evidence
  const lost = lostInRequests(evidence, comparison)
  const givenUp = new Set(
    committedFailures(evidence).flatMap(({ first: { send, record } }) =>
      targets.includes(send.topic) ? comparison.matchesOf(record) : [],
    ),
  )
  const [isMute, isFollowed] = [isSilent(evidence, comparison), followedTest(comparison)]
  const isKilled = whyKilledAtEnd(history) !== undefined
  const releases = releasesOf(evidence, takenOf(evidence, comparison))
  const released = missing.filter((_, at) => releases[at] !== undefined)
  const suspected = suspectedOf(evidence, comparison, released)
  const given = allowanceOf(evidence, expectation.within)
  // Without commits, nothing but its pace shows when a consumer has finished what it has fetched.
  const isPaced = history.counts.commits === 0 && !isStore(expectation.from)
  const allowance = isPaced ? { ...given, ms: Math.max(given.ms, workInHandMs(evidence)) } : given
  const overdue = new Map<Match, Overdue>()
  for (const [at, match] of missing.entries()) {
    const input = {
      ...{ releasedMs: releases[at], allowance, isSuspected: suspected.has(match) },
      isSkipped: isSkippedAtStart(evidence, match),
      needsShutdown: isKilled && isUnsent(evidence, comparison, match) && !isFollowed(match),
    }
    const fate = fateOf(input, silenceOf(evidence))
    if (lost.has(match)) fates.set(match, { fate: 'lost', cause: 'requests' })
    else if (fate.fate === 'overdue' && givenUp.has(match))
      fates.set(match, { fate: 'lost', cause: 'requests', waited: fate.waited })
    else if (isMute) fates.set(match, { fate: 'pending', cause: 'silent' })
    else if (fate.fate === 'pending') fates.set(match, fate)
    else overdue.set(match, fate)
  }
  if (overdue.size === 0) return {}
  if (!isStore(expectation.from)) return judgeOverdue(evidence, comparison, overdue, fates)
  for (const [at, [match, { waited }]] of [...overdue].entries()) {
    const told = at < EXPLAINED_MAX && explainNoRecord(evidence, comparison, match)
    const loss = told && { loss: withLibraryCause(evidence, 'output-missing', told) }
    fates.set(match, { fate: 'lost', cause: 'application', waited, ...loss })
  }
  return {}
}

/** The missing inputs. A row is not done with while the record from which it was made is going to come again. */
function takenOf(evidence: ApplicationEvidence, comparison: Comparison): Taken[] {
  const { history } = evidence
  const { missing, expectation } = comparison
  const unproven = unprovenLosses(evidence, comparison)
  const lastOf = (times: readonly (number | undefined)[]): number | undefined =>
    times.includes(undefined) ? undefined : Math.max(0, ...times.map(Number))
  if (isStore(expectation.from))
    return missing.map(({ inputs }) => {
      const origins = inputs.flatMap(originFinder(evidence))
      const records = history.counts.commits > 0 ? origins.flatMap((it) => it.located ?? []) : []
      return {
        ids: origins.map(({ id }) => id),
        arrivedMs: inputs[0]?.record.absentMs ?? 0,
        doneMs: lastOf([
          ...inputs.map(({ record }) => record.timestamp),
          ...records.map((each) => recordDoneMs(evidence, each)),
        ]),
      }
    })
  const isStuck = history.counts.commits === 0 && stuckWork(evidence).length > 0
  const isFollowed = followedTest(comparison)
  // Without commits, a record that nothing has passed may be in a handler that hangs, which shows only after healing.
  // Such a client goes on fetching until the feed ends.
  const fed = new Set(feedsOf(evidence.plan).map(({ topic }) => topic))
  for (const { topic } of history.sends.all) fed.delete(topic)
  const sinceMs = history.reads
    .filter(({ topic }) => fed.has(topic))
    .reduce((ms, { lastNewAtMs }) => Math.max(ms, lastNewAtMs), healedMs(evidence))
  const earliestOf = (match: Match): number =>
    history.counts.commits === 0 && !isFollowed(match) ? sinceMs : 0
  return missing.map((match) => {
    const { inputs } = match
    const isInHand = isStuck && wasFetched(evidence, match) && !isCommitted(evidence, match)
    const doneMs = lastOf([
      earliestOf(match),
      ...inputs.map((each) => recordDoneMs(evidence, each)),
    ])
    const [first] = doneMs === undefined ? [] : inputs
    return {
      ids: inputs.map(({ record }) => record),
      arrivedMs: first ? fetchedMs(history.readsOf(first), first.record.offset) : 0,
      doneMs: isInHand || unproven.has(match) ? undefined : doneMs,
    }
  })
}

function isCommitted(evidence: ApplicationEvidence, { inputs }: Match): boolean {
  return inputs.every((input) => {
    const reads = evidence.history.readsOf(input)
    return reads !== undefined && isGivenUp(evidence, reads, input.record.offset)
  })
}

/**
 * The next process of a consumer without commits may begin again behind its last row. So if the consumer has got past
 * some missing records, only those count as lost.
 */
function unprovenLosses(evidence: ApplicationEvidence, comparison: Comparison): ReadonlySet<Match> {
  const [{ history }, { missing, expectation }] = [evidence, comparison]
  if (history.counts.commits > 0 || !isToStore(expectation)) return new Set()
  const isFollowed = followedTest(comparison)
  const last = missing.filter((match) => !isFollowed(match) && !isCommitted(evidence, match))
  return new Set(last.length < missing.length ? last : [])
}

function isUnsent(evidence: ApplicationEvidence, comparison: Comparison, match: Match): boolean {
  return wasFetched(evidence, match) && outputAttempts(comparison, match).length === 0
}

/** The inputs that have met a fault, and that later ones have passed; none if others are as late without any fault. */
function suspectedOf(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  released: readonly Match[],
): ReadonlySet<Match> {
  if (isStore(comparison.expectation.from)) {
    const arrivalOf = ({ inputs: [row] }: Match): number => row?.record.absentMs ?? 0
    const delivered = comparison.matches.filter(({ outputs }) => outputs[0]).map(arrivalOf)
    const isPassed = passedAfterFaultTest(evidence, delivered)
    return new Set(released.filter((match) => isPassed(arrivalOf(match))))
  }
  const passed = released
    .filter(followedTest(comparison))
    .filter((match) => wasFetched(evidence, match) && isCommitted(evidence, match))
  const exposure = passed[0] && exposureOf(evidence, comparison)
  return new Set(passed.every((match) => exposure?.has(match)) ? passed : [])
}

/** A fault is blamed only if the records that met none have their output. */
function judgeOverdue(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  ends: ReadonlyMap<Match, Overdue>,
  fates: Fates,
): Partial<RecordHop> {
  const [{ expectation, matches }, overdue] = [comparison, [...ends.keys()]]
  const isFollowed = followedTest(comparison)
  const isFetched = (match: Match): boolean => wasFetched(evidence, match)
  const routeOf = divertedTo(evidence, comparison)
  const dropped = new Set(overdue.filter((match) => isUnsent(evidence, comparison, match)))
  const exposure = withLongHeld(evidence, comparison, dropped)
  const calm = matches.filter(
    (match) => !exposure.has(match) && (match.outputs.length > 0 || dropped.has(match)),
  )
  const calmDropped = calm.filter((match) => dropped.has(match))
  const exposedRate = (dropped.size - calmDropped.length) / Math.max(1, exposure.size)
  const isBlamed = exposedRate * Math.max(1, calm.length) > RATE_FACTOR * calmDropped.length
  // A row that was deleted again was not filtered out.
  const unfit =
    calmDropped.length === 0 || hasDeletions(evidence, comparison)
      ? undefined
      : unfitness(evidence, comparison, { calm, calmDropped, routeOf })

  const chance = Math.min(
    (exposure.size / matches.length) ** dropped.size,
    chanceAtFaults(matches, [...dropped], exposure),
    chanceInRuns(matches, [...dropped]),
  )
  const isControlled =
    calmDropped.length === 0 &&
    calm.length >= CONTROL.some &&
    (chance <= CONTROL.chance || calm.length >= Math.max(CONTROL.many, exposure.size))
  const faultMs = disturbancesOf(evidence.history)[0]?.fromMs ?? Number.POSITIVE_INFINITY
  const isAttempted = attemptedTest(evidence, comparison)
  const unhandled = unhandledRecords(evidence, comparison)
  const isExcused = (match: Match): boolean =>
    unfit !== undefined && (dropped.has(match) || routeOf(match) !== undefined)
  for (const match of overdue.filter(isExcused))
    fates.set(match, {
      fate: 'undecided',
      cause: 'unfit',
      waited: ends.get(match)?.waited,
      isUnhandled: unhandled.has(match),
    })
  const judged = overdue.filter((match) => !isExcused(match))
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
    const isLost = !evidence.isInferred || (isAfterFault && isShown)
    const shown = explainRetried(evidence, comparison, match, told.cause) ?? told
    return { match, told: withLibraryCause(evidence, 'output-missing', shown), isLost }
  })
  const isAllLost = explained.every(({ isLost }) => isLost)
  for (const [at, match] of judged.entries()) {
    const { told, isLost = isAllLost } = explained[at] ?? {}
    const waited = ends.get(match)?.waited
    fates.set(
      match,
      isLost
        ? { fate: 'lost', cause: 'application', waited, ...(told && { loss: told }) }
        : { fate: 'undecided', cause: 'unexplained', waited, isUnhandled: unhandled.has(match) },
    )
  }
  return { unfit, droppedWithoutFault: calmDropped.length }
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

interface Control {
  /** The finished records that no fault touched, and those of them for which nothing was sent. */
  readonly calm: readonly Match[]
  readonly calmDropped: readonly Match[]
  readonly routeOf: (match: Match) => string | undefined
}

/** How the application departs from the expectation without any fault, if it seems to do so by design. */
function unfitness(
  { isInferred }: ApplicationEvidence,
  comparison: Comparison,
  { calm, calmDropped, routeOf }: Control,
): RecordHop['unfit'] {
  const { expectation, targets } = comparison
  const start = `without any fault, ${calmDropped.length} of ${plural(calm.length, 'record')} of ${expectation.from} did not reach ${targets.join(' or ')}`
  const routes = [...new Set(calmDropped.flatMap((match) => routeOf(match) ?? []))]
  const rest = new Set(calmDropped.filter((match) => routeOf(match) === undefined))
  const routed = routes.length === 0 ? expectation : { ...expectation, to: [...targets, ...routes] }
  if (rest.size === 0)
    return {
      reason: `${start}: the application sends them to ${routes.join(' or ')}`,
      suggested: routed,
    }
  // A counter in the records would tell these from the others, as if they were filtered.
  if (isInferred && ![...rest].some(followedTest(comparison)))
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
  if (!isInferred) return undefined
  return {
    reason: `${start}: the application filters, aggregates or rejects them; say with where which count`,
    suggested: routed,
  }
}
