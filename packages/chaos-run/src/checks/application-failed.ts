// Instances of the application that ended with an error.

import { errorOf } from '@actorlog/protocol'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, firstFaultMs, within } from '../facts/exposure.ts'
import { extrasOf, isMadeUp, ownTopicHint, replacedHints } from '../facts/feed.ts'
import { seeOutput } from '../facts/policy.ts'
import { finalExit, healedMs } from '../facts/progress.ts'
import { eventText, storyOf } from '../facts/story.ts'
import type { ApplicationHistory } from '../tap/application-history.ts'
import type { RunEvent, Step, Timed } from '../tap/events.ts'
import { traceOf } from './explain-output.ts'
import { type Check, type Found, type HarnessResults, named } from './finding.ts'
import { isRejected } from './ledger/stuck.ts'
import { lastProgressMs, openWork } from './ledger/work.ts'
import { contentOf, SET_ASIDE } from './stuck-consumer.ts'

/** This many failures after healing, with work left, are a loop that no supervisor ends. */
const LOOP_MIN = 3
/** One instance may have been fenced rightly, after it had lost its session. */
const FENCED_MIN = 2
/** Until a process that has found no topic has failed, and the next one knows of the new topic. */
const NEW_TOPIC_MS = 2_000

/** Where several faults may have ended a process, so many are shown. */
const CAUSES_MAX = 3

type Failure = Timed<RunEvent & { type: 'exited' }>

export const applicationFailed: Check = {
  name: 'application-failed',
  promise: 'the application does not fail',
  breach: 'the application fails',
  isQuick: true,
  applies: () => true,
  find: (evidence, _, harness) => [...unprovoked(evidence, harness), ...provoked(evidence)],
  // A supervisor makes up for failures under faults, not for these.
  doubts: ({ history, policy }) =>
    failuresOf(history)
      .filter((each) => each.atMs < firstFaultMs(history) && !lackedTopic(history, each))
      .slice(0, 1)
      .map((each) => ({ reason: `${eventText(each)} before any fault${seeOutput(policy)}` })),
}

function failuresOf({ events }: ApplicationHistory): Failure[] {
  return events.flatMap((event) => (event.type === 'exited' && event.isFailure ? [event] : []))
}

/** Topics are created only when the application has shown that it needs them. */
function lackedTopic(history: ApplicationHistory, { atMs, restarts }: Failure): boolean {
  const times = [...history.createdTopics.values()]
  return restarts === true && times.some((createdMs) => atMs < createdMs + NEW_TOPIC_MS)
}

/** A failure is only noted if a supervisor made up for it, or if neither a fault nor the file's records caused it. */
function unprovoked(evidence: ApplicationEvidence, { failureRemedy }: HarnessResults): Found[] {
  const { history, plan, policy } = evidence
  const failures = failuresOf(history)
  const fenced = checkFenced(evidence, failures)
  if (fenced.length > 0) return fenced
  const open = openWork(evidence)
  const sinceMs = Math.max(healedMs(evidence), lastProgressMs(evidence))
  const isLoop = open.length > 0 && failures.filter(({ atMs }) => atMs > sinceMs).length >= LOOP_MIN
  const final = failures.find((each) => each.restarts === false || each === finalExit(history))
  const shown =
    final ??
    (isLoop ? failures.at(-1) : (failures.find((it) => !lackedTopic(history, it)) ?? failures[0]))
  if (shown === undefined) return []
  const isBeforeFaults = shown.atMs < firstFaultMs(history)
  if (failures.every((each) => lackedTopic(history, each)))
    return [
      noteOf({
        ...shown,
        text: `${eventText(shown)} while a topic that it needs did not exist yet`,
      }),
    ]
  // Without a fault, the record that it had in hand is the likeliest cause.
  const [work] = (isBeforeFaults || isLoop ? open : [])
    .filter(({ atMs }) => atMs <= shown.atMs)
    // No record has stopped a process that failed before it got any.
    .filter(({ reads }) =>
      reads.fetches.some((it) => it.instance === (shown.instance ?? it.instance)),
    )
    .sort((a, b) => a.atMs - b.atMs)
  const inHand = work?.first && { ...work.log, record: work.first }
  const suspected = history.reads.filter(({ topic, fetches }) =>
    inHand ? topic === inHand.topic : isBeforeFaults && fetches.length > 0,
  )
  // The file has asked for its tombstones and malformed records, whatever the ordinary values are.
  const isAskedFor = work?.first !== undefined && extrasOf(plan, work.log).has(work.first)
  const isGuessed = !isAskedFor && suspected.some(({ topic }) => isMadeUp(plan, topic))
  const steps = inHand
    ? traceOf(evidence, inHand, [], shown.atMs).steps.slice(-2)
    : causesOf(history, shown)
  const [own] = suspected.flatMap(({ topic }) => ownTopicHint(plan, topic) ?? [])
  const advice = isGuessed
    ? `the values of the feed were made up; give it some that the application accepts${own ? `; ${own}` : ''}`
    : (isBeforeFaults && replacedHints(plan)[0]) || SET_ASIDE
  const remedy = work?.first
    ? `this is the first record that it had not finished, and ${contentOf(evidence, work, work.first)}; ${advice}`
    : suspected.some(({ topic }) => isRejected(evidence, topic))
      ? advice
      : final && !isBeforeFaults && failureRemedy
  // A file tests the application with its records too, and with nothing else if it has no faults.
  const isTested =
    !policy.followsApplication ||
    (policy.hasFile &&
      ((suspected.length > 0 && !isGuessed) ||
        (!policy.discovers &&
          plan.faults.length === 0 &&
          history.sends.counts.sent + history.counts.fetched > 0)))
  const isBlamed = isBeforeFaults ? isTested : !(isGuessed && policy.discovers)
  const times = failures.length > 1 ? `, ${failures.length} times in all` : ''
  return [
    {
      severity: (final || isLoop) && isBlamed ? 'violation' : 'note',
      blame: 'application',
      summary: `${eventText(shown)}${suspected.length > 0 && isBeforeFaults ? ', before any fault' : ''}${times}`,
      count: 0,
      ...(inHand && { record: named(inHand) }),
      story: storyOf(steps, eventText(shown), shown.atMs),
      ...(remedy && { remedy }),
      ...(shown.output && { output: shown.output }),
    },
  ]
}

/** The fault whose error the process has printed; or else those that were acting when it ended. */
function causesOf(history: ApplicationHistory, { atMs, instance, output = [] }: Failure): Step[] {
  const letters = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '')
  const start = history.events.find((it) => it.type === 'started' && it.instance === instance)
  const met = disturbancesOf(history).filter(
    ({ event, fromMs, toMs }) =>
      (event.type === 'fault' || event.type === 'paused') &&
      fromMs <= atMs &&
      toMs >= (start?.atMs ?? 0),
  )
  const said = letters(output.join(''))
  // A client that does not know an error prints its number.
  const codes: string[] = [...output.join(' ').matchAll(/\b(?:code="|Err-)(\d+)/g)].map(
    ([, code]) => errorOf(Number(code)).name,
  )
  const printed = met.findLast(({ event }) =>
    eventText(event)
      .match(/[A-Z]+(_[A-Z]+)+/g)
      ?.some((error) => said.includes(letters(error)) || codes.includes(error)),
  )
  // A client gives up some time after a fault that has used up its retries.
  const lasting = met.filter(({ fromMs, toMs }) => atMs - toMs <= toMs - fromMs)
  const acting = new Set([...lasting, ...within(met, atMs, atMs)])
  return (printed ? [printed] : met.filter((each) => acting.has(each)).slice(-CAUSES_MAX)).map(
    ({ event }) => ({ atMs: event.atMs, text: eventText(event) }),
  )
}

/** Instances with one transactional id for all partitions fence each other, which no supervisor ends. */
function checkFenced({ history }: ApplicationEvidence, failures: readonly Failure[]): Found[] {
  const { events, takeovers, transactionalIds, reads } = history
  if (transactionalIds.size !== 1 || reads.length < 2) return []
  const fenced = failures.flatMap((exit) => {
    const taken = takeovers.findLast(
      ({ from, atMs }) => from === exit.instance && atMs <= exit.atMs,
    )
    const wasPaused = events.some((it) => it.type === 'paused' && it.instance === exit.instance)
    return taken === undefined || wasPaused ? [] : [{ exit, taken }]
  })
  const [first] = fenced
  if (first === undefined || (fenced.length < FENCED_MIN && first.exit.restarts)) return []
  const { exit, taken } = first
  const text = `another instance took over its transactional id ${JSON.stringify(taken.transactionalId)}`
  return [
    {
      severity: 'violation',
      blame: 'application',
      summary: `${eventText(exit)} after another instance had fenced it`,
      count: 0,
      story: storyOf([{ atMs: taken.atMs, text }], eventText(exit), exit.atMs),
      remedy: 'the instances share one transactional.id; give each its own',
      ...(exit.output && { output: exit.output }),
    },
  ]
}

/** The harness would have ended it anyway, so it costs no work; but it is a crash. */
function provoked({ history }: ApplicationEvidence): Found[] {
  return history.provokedExits
    .slice(0, 1)
    .map((each) => noteOf({ ...each, text: `the application ${each.text}` }))
}

function noteOf({ atMs, text, output }: Step & Pick<Found, 'output'>): Found {
  return {
    severity: 'note',
    blame: 'application',
    summary: text,
    count: 0,
    story: [{ atMs, text }],
    ...(output && { output }),
  }
}
