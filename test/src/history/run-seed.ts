// One seed: a cluster in virtual time, two applications, and perhaps faults between their rounds.
import { type Activity, Cluster, groupedHost, type HistoryEvent, type Host } from '@actorlog/broker'
import { RandomKey } from '@actorlog/runtime'
import { CLUSTER_ID, OPTIONS, until, world } from '../scenarios/fixtures/virtual-cluster.ts'
import { Account, range } from './account.ts'
import { Application } from './application.ts'
import type { Setting } from './caller.ts'
import { judgeCounts, judgeEvents } from './judge.ts'
import { HEARTBEAT_MS, SESSION_MS } from './member.ts'
import { PARTITIONS } from './topics.ts'

const ROUNDS = 3
const STEPS = 15
const RECOVERY_MS = 5_000

const PROPERTIES = {
  'num.partitions': String(PARTITIONS),
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'share.coordinator.state.topic.num.partitions': '1',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
  ...Object.fromEntries(
    ['consumer', 'consumer.min', 'share', 'share.min'].flatMap((it) => [
      [`group.${it}.session.timeout.ms`, String(SESSION_MS)],
      [`group.${it}.heartbeat.interval.ms`, String(HEARTBEAT_MS)],
    ]),
  ),
}
/** The timing 'fast' makes its own checks. */
const FREQUENT_CLEANING = {
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '500',
  'log.cleaner.backoff.ms': '500',
}

export interface Run {
  readonly plan: object
  readonly account: Account
  /** As `read` has them, with like events merged. */
  readonly events: readonly HistoryEvent[]
  /** As `onEvent` has passed them. */
  readonly streamed: readonly HistoryEvent[]
  readonly activity: Activity
}

export async function runSeed(seed: number): Promise<Run> {
  const random = RandomKey.ofSeed(seed).stream()
  const pick = <T>(choices: readonly T[]): T => choices[random.below(choices.length)] as T
  const plan = {
    brokers: pick([1, 3]),
    threads: pick([1, 1, 3]),
    timing: pick(['default', 'fast', 'kafka'] as const),
    sharesIds: pick([false, false, true]),
    sharesConnections: pick([false, true]),
    hasFaults: pick([false, false, true]),
  }
  const { brokers, timing } = plan
  const threadsOf = (node: string): string[] => [
    node,
    ...range(1, plan.threads - 1).map((it) => `${node}.${it}`),
  ]
  const {
    system,
    doors,
    host: plain,
  } = await world(seed, { nodes: range(1, brokers).flatMap((id) => threadsOf(`broker-${id}`)) })
  const host: Host = {
    ...plain,
    pause: async (node) => system.pace(node).pause(),
    resume: (node) => system.pace(node).resume(),
  }
  const properties = { ...PROPERTIES, ...(timing !== 'fast' && FREQUENT_CLEANING) }
  const options = {
    ...OPTIONS,
    brokers,
    timing,
    properties,
    history: { ignoredClients: [], hasRunTotals: true },
  }
  const cluster = await until(
    system,
    Cluster.start(plan.threads > 1 ? groupedHost(host, { threadsOf }) : host, CLUSTER_ID, options),
  )
  const streamed: HistoryEvent[] = []
  cluster.history.onEvent((event) => streamed.push(structuredClone(event)))
  const account = new Account()
  const sleep = (ms: number): Promise<void> => new Promise((resolve) => doors.timer(ms, resolve))
  const setting = {
    ...plan,
    cluster,
    account,
    sockets: doors.sockets,
    now: () => doors.clock.timestamp(),
    sleep,
    pick,
  }
  try {
    await until(
      system,
      new Promise((resolve, fail) =>
        play({ ...setting, fail }, plan.hasFaults).then(resolve, fail),
      ),
    )
    const { history, activity } = await until(system, cluster.history.read('run'))
    if (activity === undefined) throw new Error('the run has no totals')
    return { plan, account, events: history.events, streamed: [...streamed], activity }
  } catch (cause) {
    const last = [plan, ...streamed.slice(-12)].map((it) => JSON.stringify(it))
    throw new Error([cause, ...last].join('\n'), { cause })
  } finally {
    await cluster.close({ now: true })
  }
}

export function faultsOf({ account, events, streamed, activity }: Run): string[] {
  return [
    ...judgeEvents(account, events),
    ...judgeEvents(account, streamed).map((it) => `${it} (onEvent)`),
    ...judgeCounts(account, activity),
  ]
}

async function play(setting: Setting, hasFaults: boolean): Promise<void> {
  const applications = ['orders', 'invoices'].map((topic) => new Application(setting, topic))
  for (const round of range(1, ROUNDS)) {
    if (hasFaults && round > 1) await injectFault(setting)
    await Promise.all(applications.map((it) => it.run(STEPS)))
  }
  await Promise.all(applications.map((it) => it.leave()))
}

/** The members stay in their groups, and go on with their heartbeats. */
async function injectFault({ cluster, account, now, pick, sleep }: Setting): Promise<void> {
  const broker = pick(cluster.brokers).id
  const how = pick(['kill', 'stop', 'pause'] as const)
  const from = now()
  await cluster[how](broker)
  await sleep(pick([100, 1_500]))
  await cluster[how === 'pause' ? 'resume' : 'restart'](broker)
  const period = { from, to: now() }
  // The fault and its end.
  account.must(period, { kind: 'fault' })
  account.may(period, { kind: 'fault' })
  if (how === 'kill') account.may(period, { kind: 'gap', cause: 'broker-ended', broker })
  await sleep(RECOVERY_MS)
}
