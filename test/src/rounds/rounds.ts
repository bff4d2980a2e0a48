// Rounds of breaking a cluster that works: in each, one thing goes wrong and is put right, and afterwards every
// record that was acknowledged must be there once, in order, on every replica.
import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import { drive } from '../driver/driver.ts'
import { endsOf, readBack } from '../driver/read-back.ts'
import type { History } from './history.ts'
import { differences } from './replica-files.ts'
import { Workload } from './workload.ts'
import { BROKERS, ROUNDS_TOPIC, type World } from './world.ts'

const WHOLE_MS_MAX = 60_000
const FLOW_MS_MAX = 30_000
const GROUP_MS_MAX = 30_000

/** What goes wrong in a round. */
export type Mishap = 'kill leader' | 'kill controller' | 'pause leader' | 'cut link' | 'kill all'

/** How a round went. */
export interface Round {
  /** The longest time any producer was without an acknowledgement from any partition. */
  readonly gapMs: number
  readonly acknowledged: number
}

export interface RoundsOptions {
  /** The folder that holds `broker-1`, `broker-2`, … */
  readonly folder: string
  /** One after the other. */
  readonly mishaps: readonly Mishap[]
  /** The same seed breaks the same partitions' leaders. */
  readonly seed: number
  readonly pauseMs: number
  readonly cutMs: number
}

/** Plays all rounds; what was wrong is in the history. */
export async function playRounds(
  world: World,
  { folder, mishaps, seed, pauseMs, cutMs }: RoundsOptions,
): Promise<{ readonly rounds: readonly Round[]; readonly history: History }> {
  await using client = await Client.connect(world.bootstrapServers)
  const { name: topic, partitions } = ROUNDS_TOPIC
  const workload = new Workload(client, { topic, partitions, group: 'rounds' })
  const { history } = workload
  const rounds: Round[] = []
  let begun = { broker: 0, at: 0, acknowledged: 0 }
  let draw = seed

  const below = (bound: number): number => {
    draw = (Math.imul(draw, 1_664_525) + 1_013_904_223) >>> 0
    return Math.floor((draw / 2 ** 32) * bound)
  }
  const leader = async (): Promise<number> => {
    const [described] = await client.admin.describeTopics([topic])
    return described?.partitions[below(partitions)]?.leader ?? 1
  }
  /** The round's figures count from the choice of its broker. */
  const fault = (choose: () => Promise<number>, inject: (broker: number) => Promise<void>) => {
    return async () => {
      begun = { broker: await choose(), at: performance.now(), acknowledged: history.acknowledged }
      for (const lane of history.lanes) lane.beginGap(begun.at)
      await inject(begun.broker)
    }
  }
  const kill = async (broker: number): Promise<void> => {
    await world.kill(broker)
    if (broker !== 0) await flows(history)
    await world.restart(broker)
  }
  const faults = {
    'kill leader': fault(leader, kill),
    'kill controller': fault(async () => (await client.admin.describeQuorum()).leaderId, kill),
    'kill all': fault(async () => 0, kill),
    'pause leader': fault(leader, async (broker) => {
      await world.pause(broker)
      await pause(pauseMs)
      await world.resume(broker)
    }),
    'cut link': fault(leader, async (broker) => {
      const others = BROKERS.filter((id) => id !== broker)
      await world.cut(broker, others[below(others.length)] as number)
      await pause(cutMs)
      await world.heal()
    }),
  }
  const settle = async (roundsDone: number): Promise<string | undefined> => {
    if (roundsDone === 0) return flows(history).then(() => undefined)
    await eventually(() => isWhole(world), {
      what: 'every replica is in sync',
      timeoutMs: WHOLE_MS_MAX,
      seen: () => world.statuses(),
    })
    await flows(history)
    const now = performance.now()
    const gapMs = Math.max(...history.lanes.map((lane) => lane.gapMs(now)))
    await compare(folder, client, workload)
    const acknowledged = history.acknowledged - begun.acknowledged
    rounds.push({ gapMs, acknowledged })
    const times = `gap ${gapMs.toFixed(0)} ms, in sync after ${(now - begun.at).toFixed(0)} ms`
    return `broker ${begun.broker}, ${times}, ${acknowledged} acknowledged`
  }
  try {
    await drive({ faults, schedule: mishaps, settle })
    await workload.hold()
    history.check(await readBack(client, topic, await endsOf(client, topic, partitions)))
  } finally {
    await workload.stop()
  }
  return { rounds, history }
}

/** Every broker serves, and every replica is in sync. */
async function isWhole(world: World): Promise<boolean> {
  const statuses = await world.statuses()
  const whole = statuses.filter((it) => !it.isFenced && it.underReplicated + it.offline === 0)
  return whole.length === BROKERS.length
}

/** Every lane has an acknowledgement that is younger than this call. */
async function flows({ lanes }: History): Promise<void> {
  const since = performance.now()
  const silent = () => lanes.filter(({ lastAckAt }) => lastAckAt <= since).map(({ name }) => name)
  await eventually(() => silent().length === 0, {
    what: 'records flow',
    timeoutMs: FLOW_MS_MAX,
    seen: silent,
  })
}

/** Holds the producers until the group has read everything and the replicas are equal. */
async function compare(folder: string, client: Client, workload: Workload): Promise<void> {
  await workload.hold()
  const ends = await endsOf(client, ROUNDS_TOPIC.name, ROUNDS_TOPIC.partitions)
  const behind = () =>
    ends.map((end, at) => end - workload.history.deliveredTo(at)).filter((it) => it > 0)
  const seen = async () => [
    behind(),
    await client.admin.describeGroups(['rounds']),
    workload.members(),
  ]
  await eventually(() => behind().length === 0, {
    what: 'the group has read all',
    timeoutMs: GROUP_MS_MAX,
    seen,
  })
  const differ = () => differences(folder, BROKERS)
  await eventually(() => differ().length === 0, {
    what: 'replicas are equal',
    timeoutMs: FLOW_MS_MAX,
    seen: differ,
  })
  workload.release(performance.now())
}
