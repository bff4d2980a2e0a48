// The feeds and steps of the standard battery, chosen by what the applications have been seen to do.

import { ERROR_STEPS, type RequestSet } from '../../faults/application/survivable-errors.ts'
import { type Aim, FEED_WORKLOAD } from '../../plan/application.ts'
import type { FaultWords, ScenarioFault, ScenarioWorkload } from '../../scenario/scenario.ts'
import { weakSends } from '../facts/fault-purpose.ts'
import { isInternalTopic, mainOutput } from '../facts/infer.ts'
import type { ApplicationHistory } from '../tap/application-history.ts'
import type { TopicPartition } from '../tap/events.ts'
import { requestAims } from './aim.ts'
import { EXPIRY_PROPERTIES } from './expiry.ts'

/** The default of `--time`. What is given beyond it goes to further crashes and to the errors of requests. */
const USUAL_TIME_MS = 110_000
/** `min`: one wait for a window. */
const SECONDS = { min: 6, records: 30, group: 20 }
/** A write that no proxy sees cannot be aimed at, so the work is interrupted this often. */
const BLIND_CRASHES = 12
/** A crash that is run alone is repeated, since not each one finds what it can. */
const STEP_REPEATS = 3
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

/** The steps, in their order: first what applications most often get wrong. */
export const BATTERY_STEPS = [
  'crash-before-first-commit',
  'crash-before-send',
  'crash-before-call',
  'crash-after-commit',
  'redelivery',
  'crash-after-send',
  'crash-after-transaction',
  'crash-after-call',
  'crash-during-work',
  'deployment',
  'service-outage',
  'lost-response',
  'backlog',
  'more-crashes',
  'start-errors',
  'record-errors',
  'refused-sends',
  'isolated-leader',
  'leader-transfer',
  'broker-crash',
  'group-errors',
  'rebalance',
  'transaction-timeout',
  'producer-expiry',
  'cluster-outage',
  'coordinator-restart',
] as const

/** Faults that act together, and the most seconds that they take. */
interface Moment {
  readonly step: (typeof BATTERY_STEPS)[number]
  readonly seconds: number
  readonly faults: readonly ScenarioFault[]
}

/** One application, as it has shown itself without faults. */
export interface Subject {
  /** Its name in `applications`. */
  readonly name?: string | undefined
  readonly history: ApplicationHistory
  /** How many calls to services it makes for one input. */
  readonly roundTrips?: number
  /** Those of its services that are built-in receivers. */
  readonly receivers?: readonly string[]
}

/** What the user has said about the battery. */
export interface BatteryOptions {
  readonly timeMs?: number | undefined
  readonly step?: string | undefined
  readonly hasStores?: boolean
}

/** The `faults` and `time` of a scenario. Faults with one time act together; `steps` has their step by that time. */
export interface Battery {
  readonly faults: readonly ScenarioFault[]
  readonly time: number
  readonly steps: ReadonlyMap<number, string>
}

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
export function withAbortedRecords<Feed extends ScenarioWorkload>(
  { reads }: ApplicationHistory,
  feeds: readonly Feed[],
): readonly Feed[] {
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

/** The next moment begins when the applications have got over one. Faults share one only if neither hides the other. */
export function standardBattery(
  subjects: readonly Subject[],
  options: BatteryOptions = {},
): Battery {
  const { step: only } = options
  const histories = subjects.map(({ history }) => history)
  const weak = histories.find((each) => weakSends(each).length > 0)
  const [main] = [weak, ...histories.filter(mainOutput), ...histories].flatMap((it) => it ?? [])
  // With acks below all, the requests show that the isolation of a leader will find something.
  const rank = ({ step }: Moment): number =>
    weak && step === 'isolated-leader' ? -1 : BATTERY_STEPS.indexOf(step)
  const all = [
    ...subjects.flatMap((each) => ownMoments(each, options)),
    ...(main ? sharedMoments(main, options) : []),
  ]
    .filter(({ step, faults }) => faults.length > 0 && (only ?? step) === step)
    .sort((a, b) => rank(a) - rank(b))
  const isRepeated =
    /^(crash-|redelivery|deployment)/.test(only ?? '') && all.length < BLIND_CRASHES
  const moments = Array.from({ length: isRepeated ? STEP_REPEATS : 1 }, () => all).flat()
  const steps = new Map<number, string>()
  let time = 0
  const faults = moments.flatMap(({ step, seconds, faults }) => {
    const at = time
    steps.set(at, step)
    time += Math.round(1_000 * seconds)
    return faults.map((fault) => ({ ...fault, at }))
  })
  return { faults, time, steps }
}

function moment(
  step: Moment['step'],
  seconds: number,
  ...faults: readonly (ScenarioFault | false | undefined)[]
): Moment {
  return { step, seconds, faults: faults.flatMap((each) => each || []) }
}

/** For further crashes, and for each of the two sweeps of errors. */
function extraSeconds({ timeMs = USUAL_TIME_MS }: BatteryOptions): number {
  return (timeMs - USUAL_TIME_MS) / 1_000 / 3
}

/** What is done to each application. */
function ownMoments(subject: Subject, options: BatteryOptions): Moment[] {
  const { name, history, roundTrips = 0, receivers = [] } = subject
  const output = mainOutput(history)
  const aims = requestAims(history)
  const [reads, hasGroup, calls] = [
    history.reads.length > 0,
    history.groups.size > 0,
    roundTrips > 0,
  ]
  const own = (kind: string, params: FaultWords['params'] = {}): ScenarioFault => ({
    kind,
    params: { ...params, ...(name !== undefined && { application: name }) },
  })
  const crash = (step: Moment['step'], after: Aim, count: boolean | number): Moment[] =>
    Array.from({ length: Number(count) }, () => moment(step, 1, { ...own('crash-client'), after }))
  const atEachCall = (step: Moment['step'], kind: string): Moment[] =>
    Array.from({ length: roundTrips }, (_, skip) =>
      moment(step, 1, { ...own(kind, { skip }), for: 500 }),
    )
  // Of several applications, those that send nothing are taken to write the stores.
  const isBlind = options.hasStores === true && !calls && (name === undefined || !output)
  // Longer than the clients with a limited number of retries go on. As when replicas really drop out, the first sends
  // are stored before they fail: an idempotent producer that gives those up must not use their sequence numbers
  // again. For any other, that would only hide that it has given them up.
  const first = output?.isIdempotent && { first: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' }
  const refusal = output && {
    ...{ kind: 'refusal', target: { calls: { api: 'Produce', topic: output.topic } } },
    ...{ params: { error: 'NOT_ENOUGH_REPLICAS', ...first }, for: 15_000 },
  }
  const backlog = aims.includes('commit')
    ? own('expiry', { of: 'offsets' })
    : { ...own('crash-client'), after: 'backlog' as const }
  const storm = { ...own('rebalance-storm', { gapMs: 10_000 }), for: 1_000 }
  const extra = extraSeconds(options)
  // Whatever starts the application anew comes while the cluster is calm: a commit that is refused would hide what a
  // crash behind it does.
  return [
    ...crash('crash-before-first-commit', 'first-commit', hasGroup),
    ...crash('crash-before-send', 'held-send', output !== undefined),
    ...crash('crash-before-call', 'held-call', calls),
    ...crash('crash-after-commit', 'commit', aims.includes('commit')),
    ...crash('redelivery', 'processing', aims.includes('processing')),
    ...crash('crash-after-send', 'send', output !== undefined),
    ...crash('crash-after-transaction', 'transaction', aims.includes('transaction')),
    ...crash('crash-after-call', 'call', roundTrips),
    ...crash('crash-during-work', 'work', reads && (isBlind ? BLIND_CRASHES : 1)),
    moment('deployment', 1, own('deployment')),
    moment('service-outage', 3, calls && own('cut-service')),
    // Code that repeats a failed query may be wrong about a failed commit.
    ...atEachCall('service-outage', 'cut-service').slice(1),
    ...receivers.map((service) =>
      moment('service-outage', 1, {
        ...own('cut-service', { service, status: 503, skip: 0 }),
        for: 1_000,
      }),
    ),
    ...atEachCall('lost-response', 'lose-service-response'),
    moment('backlog', 2, reads && backlog),
    moment('more-crashes', extra, extra >= 1 && own('crash-client')),
    moment('refused-sends', 15, refusal),
    moment('rebalance', 3, own('pause-client', { ms: 2_000 }), hasGroup && storm),
    moment(
      'transaction-timeout',
      2,
      aims.includes('transaction') && own('expiry', { of: 'transactions' }),
    ),
  ]
}

/** What is done once. Where that needs a partition or a group, it is one of this application. */
function sharedMoments(history: ApplicationHistory, options: BatteryOptions): Moment[] {
  const output = mainOutput(history)
  const [[input], [group]] = [history.reads, history.groups]
  const commits = group !== undefined || history.counts.commits > 0
  const errors = (requests: RequestSet): ScenarioFault => ({
    kind: 'request-errors',
    params: { requests },
  })
  // These end when every error has been met, so more time costs only a slow application anything.
  const sweep = (set: RequestSet, usual: number, ...others: (ScenarioFault | false)[]): Moment => {
    const seconds = Math.max(SECONDS.min, usual + extraSeconds(options))
    return moment(ERROR_STEPS[set], seconds, { ...errors(set), for: 1_000 * seconds }, ...others)
  }
  // Only a start brings about the requests of a start, and all those of joining a group.
  const restarts = (step: Moment['step'], count: number): Moment[] =>
    Array.from({ length: count }, () => moment(step, 1, { kind: 'deployment' }))
  const leaderOf = ({ topic, partition }: TopicPartition): Pick<FaultWords, 'target'> => ({
    target: { leaderOf: [topic, partition] },
  })
  const isReplicated = ({ topic }: TopicPartition): boolean =>
    history.protocol.replicas.get(topic) !== 1
  const isolate = { kind: 'isolate-leader', params: { from: 'peers' } }
  const place = input ?? output
  const isIdempotent = history.sends.all.some((each) => each.isIdempotent)
  return [
    moment('start-errors', 1, errors('start'), { kind: 'deployment' }),
    ...restarts('start-errors', options.step === undefined ? 0 : STEP_REPEATS),
    // Errors of the group wait, since a rebalance would deliver a record again whose send was given up.
    sweep('records', SECONDS.records),
    weakSends(history).length > 0
      ? moment('isolated-leader', 8, { ...isolate, for: '8s' })
      : moment(
          'isolated-leader',
          6,
          output && isReplicated(output) && { ...isolate, ...leaderOf(output), for: '6s' },
        ),
    // Producers and consumers each have their own code for a leader that moves while its broker stays.
    moment(
      'leader-transfer',
      2,
      ...[output, input].map(
        (each) =>
          each && isReplicated(each) && { kind: 'transfer-leader', ...leaderOf(each), for: 2_000 },
      ),
    ),
    moment('broker-crash', 4, place && { kind: 'kill', ...leaderOf(place), for: '4s' }),
    ...(commits ? [sweep('group', SECONDS.group, group !== undefined && errors('join'))] : []),
    ...restarts('group-errors', options.step === undefined || !commits ? 0 : STEP_REPEATS),
    moment('producer-expiry', 2, isIdempotent && { kind: 'expiry', params: { of: 'producers' } }),
    // Clients have their own code for the time in which no broker can be reached.
    moment('cluster-outage', 3, { kind: 'kill', target: { all: 'brokers' }, for: '3s' }),
    // The broker comes back without the group, as in a rolling restart, and answers NOT_COORDINATOR.
    moment(
      'coordinator-restart',
      2,
      group !== undefined && { kind: 'stop', target: { coordinatorOf: { group } }, for: '2s' },
    ),
  ]
}
