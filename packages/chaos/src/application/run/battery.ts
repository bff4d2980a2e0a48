// The feeds and faults of a run without a file, chosen by what the application has been seen to do.

import type { RequestSet } from '../../faults/application/survivable-errors.ts'
import { FEED_WORKLOAD } from '../../plan/application.ts'
import type { FaultWords, ScenarioFault, ScenarioWorkload } from '../../scenario/scenario.ts'
import { weakSends } from '../facts/fault-purpose.ts'
import { isInternalTopic, mainOutput } from '../facts/infer.ts'
import type { ApplicationHistory } from '../tap/application-history.ts'
import type { TopicPartition } from '../tap/events.ts'
import { EXPIRY_PROPERTIES } from './expiry.ts'

/** The sum of the moments, for an application that consumes in a group and produces. */
const USUAL_TIME_MS = 110_000
/** `min`: one wait for a window. */
const SECONDS = { min: 6, crashes: 18, records: 30, group: 20 }
/** Beside another input, these are written by the application when something fails, in a form of its own. */
const RETRY_TOPICS = /(^|[._-])(retry|retries|dlq|dlt|dead(?!line))/i
/** One a second, at the default rate. */
const ABORTED_EVERY = 10

/** The faults are chosen when the cluster has started, so it is ready for all of them. */
export const BATTERY_PROPERTIES: Readonly<Record<string, string>> = {
  // One for each broker: kafkajs sleeps through `maxWaitTimeInMs` at each rebalance if a broker has none.
  'num.partitions': '3',
  ...EXPIRY_PROPERTIES,
}

/** Faults that act together, and the seconds that they take. */
type Moment = readonly [seconds: number, faults: readonly ScenarioFault[]]

/** These feeds, and a default one for each other topic that the application only reads. */
export function batteryFeeds(
  history: ApplicationHistory,
  given: readonly ScenarioWorkload[],
): readonly ScenarioWorkload[] {
  const taken = new Set([
    ...given.map(({ params }) => params?.['topic']),
    ...history.sends.all.map(({ topic }) => topic),
  ])
  const read = [...new Set(history.reads.map(({ topic }) => topic))].filter(
    (topic) => !isInternalTopic(topic),
  )
  const inputs = read.filter((topic) => !RETRY_TOPICS.test(topic))
  const found = (inputs.length > 0 ? inputs : read).filter((topic) => !taken.has(topic))
  return [...given, ...found.map((topic) => ({ kind: FEED_WORKLOAD, params: { topic } }))]
}

/** An application that commits its offsets in transactions wants exactly-once, which rules out aborted input. */
export function withAbortedRecords(
  { reads }: ApplicationHistory,
  feeds: readonly ScenarioWorkload[],
): readonly ScenarioWorkload[] {
  return feeds.map((feed) => {
    const isExact = reads.some(
      ({ topic, commits }) =>
        topic === feed.params?.['topic'] && commits.some(({ isTransactional }) => isTransactional),
    )
    return isExact
      ? { ...feed, params: { ...feed.params, every: { aborted: ABORTED_EVERY } } }
      : feed
  })
}

/**
 * The `faults` and `time` of the standard scenario. Faults share a moment only if neither can hide what the other does.
 * The times are the most that a moment takes: the next one begins when the application has got over it.
 */
export function standardBattery(
  history: ApplicationHistory,
  timeMs: number = USUAL_TIME_MS,
): {
  readonly faults: readonly ScenarioFault[]
  readonly time: number
} {
  const output = mainOutput(history)
  const [input] = history.reads
  const [group] = history.groups
  const commits = group !== undefined || history.counts.commits > 0
  const hasWeakAcks = weakSends(history).length > 0
  // For the crashes, and for each of the two sweeps.
  const extraSeconds = (timeMs - USUAL_TIME_MS) / 1_000 / 3
  const moments: Moment[] = []
  const add = (
    seconds: number,
    ...faults: readonly (ScenarioFault | false | undefined)[]
  ): void => {
    if (faults.some(Boolean)) moments.push([seconds, faults.flatMap((each) => each || [])])
  }
  const errors = (requests: RequestSet): ScenarioFault => ({
    kind: 'request-errors',
    params: { requests },
  })
  // These end when every error has been met, so more time costs only a slow application anything.
  const sweep = (
    requests: RequestSet,
    usual: number,
    ...others: (ScenarioFault | false)[]
  ): void => {
    const seconds = Math.max(SECONDS.min, usual + extraSeconds)
    add(seconds, { ...errors(requests), for: 1_000 * seconds }, ...others)
  }
  const expiry = (of: string): ScenarioFault => ({ kind: 'expiry', params: { of } })
  const leaderOf = ({ topic, partition }: TopicPartition): Pick<FaultWords, 'target'> => ({
    target: { leaderOf: [topic, partition] },
  })
  const isolate = { kind: 'isolate-leader', params: { from: 'peers' }, for: '6s' } as const
  const crash = input && { kind: 'crash-client' }

  // The requests show that this fault will find something.
  add(8, hasWeakAcks && { ...isolate, for: '8s' })
  // Whatever starts the application anew comes first, while the cluster is calm: a commit that is refused would hide
  // what a crash behind it does. The errors of its first requests hide nothing, and only a start brings those about.
  add(1, errors('start'), crash)
  add(Math.max(SECONDS.min, SECONDS.crashes + extraSeconds), crash)
  add(1, { kind: 'deployment' })
  add(2, crash && (commits ? expiry('offsets') : { ...crash, after: 'backlog' }))
  // Errors of the group wait, since a rebalance would deliver a record again whose send was given up.
  sweep('records', SECONDS.records)
  if (output !== undefined) {
    const target = { calls: { api: 'Produce', topic: output.topic } }
    // Longer than the clients with a limited number of retries go on. As when replicas really drop out, the first sends
    // are stored before they fail: an idempotent producer that gives those up must not use their sequence numbers
    // again. For any other, that would only hide that it has given them up.
    const first = output.isIdempotent && { first: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' }
    const params = { error: 'NOT_ENOUGH_REPLICAS', ...first }
    add(15, { kind: 'refusal', target, params, for: '15s' })
    add(6, !hasWeakAcks && { ...isolate, ...leaderOf(output) })
  }
  // Producers and consumers each have their own code for a leader that moves while its broker stays.
  add(
    2,
    ...[output, input].map(
      (each) =>
        each &&
        history.protocol.replicas.get(each.topic) !== 1 && {
          kind: 'transfer-leader',
          ...leaderOf(each),
          for: 2_000,
        },
    ),
  )
  const place = input ?? output
  add(4, place && { kind: 'kill', ...leaderOf(place), for: '4s' })
  const pause = { kind: 'pause-client', params: { ms: 2_000 } }
  const storm = { kind: 'rebalance-storm', params: { gapMs: 10_000 }, for: '1s' } as const
  if (commits) sweep('group', SECONDS.group, group !== undefined && errors('join'))
  add(3, pause, group !== undefined && storm)
  add(2, history.transactionalIds.size > 0 && expiry('transactions'))
  add(2, history.sends.all.some(({ isIdempotent }) => isIdempotent) && expiry('producers'))
  // Clients have their own code for the time in which no broker can be reached.
  add(3, { kind: 'kill', target: { all: 'brokers' }, for: '3s' })
  // The broker comes back without the group, as in a rolling restart, and answers NOT_COORDINATOR.
  add(2, group !== undefined && { kind: 'stop', target: { coordinatorOf: { group } }, for: '2s' })
  let time = 0
  const faults = moments.flatMap(([seconds, own]) => {
    time += 1_000 * seconds
    return own.map((fault) => ({ ...fault, at: time - 1_000 * seconds }))
  })
  return { faults, time }
}
