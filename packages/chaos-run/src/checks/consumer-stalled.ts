// A consumer that never resumes.

import { plural, seconds } from '@actorlog/io-interfaces/wording'
import { errorOf } from '@actorlog/protocol'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, within } from '../facts/exposure.ts'
import { healedMs } from '../facts/progress.ts'
import { eventSteps, eventText, fetchStep, storyOf } from '../facts/story.ts'
import { partitionName, type Step } from '../tap/events.ts'
import { type Check, earliestOfEach, type Found } from './finding.ts'
import { KNOWN_BUGS } from './known-bugs.ts'
import { LOOK_MS, REPEATS_MIN, SILENT_MS, stuckWork } from './ledger/stuck.ts'
import type { OpenWork } from './ledger/work.ts'
import { answerStep } from './remedies.ts'
import { contentOf, hasFetchedAll, SET_ASIDE, stuckFields, waitingText } from './stuck-consumer.ts'
import { refusalText, versionRemedy } from './version-refused.ts'

export const consumerStalled: Check = {
  name: 'consumer-stalled',
  promise: 'consumers resume',
  breach: 'a consumer does not resume',
  applies: hasFetchedAll,
  find: (evidence) => [
    ...earliestOfEach(stuckWork(evidence, 'stalled'), ({ log }) => log.topic).flatMap(([work]) =>
      explainStall(evidence, work),
    ),
    ...acceptedStalls(evidence),
  ],
}

/** Those that a restart has ended. */
function acceptedStalls({ history }: ApplicationEvidence): Found[] {
  const restarts = history.events.flatMap((event) =>
    event.type === 'crashed' && event.accepted ? { ...event, name: event.accepted } : [],
  )
  return earliestOfEach(restarts, ({ name }) => name).map(([first, count]) => {
    const bug = KNOWN_BUGS.find(({ name }) => name === first.name)
    return {
      ...{ severity: 'note', isAccepted: true, blame: bug ? 'library' : 'application', count: 0 },
      ...(bug && { knownBug: bug.name, remedy: bug.remedy }),
      summary: `the consumer stopped working, and was restarted ${plural(count, 'time')}`,
      story: [{ atMs: first.atMs, text: eventText(first) }],
    }
  })
}

function explainStall(evidence: ApplicationEvidence, work: OpenWork): Found[] {
  const { history, endMs } = evidence
  const { log, reads, first: record } = work
  if (record === undefined) return []
  const fetches = reads.fetches.filter(
    ({ from, to }) => from <= record.offset && record.offset < to,
  )
  const last = fetches.at(-1)
  // The record is not what holds up a process that has never got it.
  const end = disturbancesOf(history).find(
    ({ event }) =>
      event.type !== 'paused' && 'instance' in event && event.instance === last?.instance,
  )
  const fetched = end === undefined ? last : undefined
  const atMs = fetched?.atMs ?? reads.lastRequestAtMs
  const { unsentOffsets } = history.protocol
  const stoppedMs = unsentOffsets?.atMs ?? Math.max(atMs, history.sends.all.at(-1)?.atMs ?? 0)
  const acting = [atMs, stoppedMs].flatMap((each) =>
    within(disturbancesOf(history), each, each + LOOK_MS).slice(-1),
  )
  const answer = history.protocol.answers.get(partitionName(log))
  // With a fetch session, later requests need not name the partition.
  const error =
    answer?.errorCode && answer.atMs >= (reads.fetches.at(-1)?.atMs ?? 0) ? answer : undefined
  const steps = [
    ...(unsentOffsets ? [unsentOffsets] : []),
    ...(error ? [answerStep(error)] : []),
    ...[...new Set([...acting, end ?? []].flat().map(({ event }) => event))].map((event) => ({
      atMs: event.atMs,
      text: eventText(event),
    })),
    fetched
      ? fetchStep(
          log,
          record.offset,
          fetched,
          fetches.length > 1 ? `fetched, the last of ${fetches.length} times,` : 'fetched',
        )
      : { atMs, text: `the last fetch from ${partitionName(log)}, at offset ${reads.position}` },
    ...(error ? [] : culpritOf(evidence).filter((it) => it.atMs > atMs + LOOK_MS)),
    ...eventSteps(history, ['healed'], 0, endMs),
  ]
  const calm = fetches.filter(
    (it) => within(disturbancesOf(history), it.atMs, it.atMs).length === 0,
  )
  const isPoison = fetched !== undefined && (work.atMs < 0 || calm.length >= REPEATS_MIN)
  const { result } = history.sends.all.at(-1) ?? {}
  const failed = result?.errorCode
    ? `Produce was answered with ${errorOf(result.errorCode).name}`
    : undefined
  const fields = stuckFields(evidence, work, record)
  const state = fetched
    ? `finished it; ${contentOf(evidence, work, record)}`
    : `fetched offset ${record.offset}${last === undefined ? '' : ' again'}`
  const ending = `${seconds(endMs - healedMs(evidence))} after the last fault the process still runs, and has not ${state}`
  return [
    {
      ...fields,
      summary: (some) =>
        `the consumer of ${log.topic} never resumed, with ${some('record')} ${waitingText(evidence, work)}`,
      story: storyOf(steps, ending, endMs),
      cause: isPoison ? 'poison-record' : 'stopped',
      remedy: isPoison ? SET_ASIDE : stallRemedy(evidence, error ? answerStep(error).text : failed),
    },
  ]
}

/** The battery begins no fault after one from which the application has not resumed. */
function culpritOf({ history, endMs }: ApplicationEvidence): Step[] {
  const isKnown = history.events.some((it) => it.type === 'healed' && it.sinceMs !== undefined)
  return isKnown ? eventSteps(history, ['fault', 'started'], 0, endMs).slice(-1) : []
}

function stallRemedy(evidence: ApplicationEvidence, error: string | undefined): string {
  const { history, endMs } = evidence
  const refused = [...history.protocol.refusedVersions.values()].find(
    ({ api, count }) => api === 'Fetch' && count >= REPEATS_MIN,
  )
  if (refused !== undefined) return `${refusalText(refused)}; ${versionRemedy(refused)}`
  // Whoever still fetches other partitions is polling.
  const isPolling = endMs - history.lastFetchAtMs < SILENT_MS
  const advice = `${isPolling ? '' : 'if its loop has ended, start it again; '}if the client reports an error, exit so that it is restarted`
  const after = error ?? culpritOf(evidence)[0]?.text
  return after === undefined
    ? `${advice}; if it needs longer, raise heal.within`
    : `the consumer has done no work since "${after}"; ${advice}; otherwise look for a bug of the client`
}
