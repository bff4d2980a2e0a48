// On a virtual cluster, users' actors have that cluster's clock. So a seed gives the same virtual times in every run.
import { Cluster } from '@actorlog/broker'
import { Client, type ClientDoors } from '@actorlog/client'
import { service } from '@actorlog/runtime/actors'
import { actor, entity, processor, StatefulSystem, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { CLUSTER_ID, OPTIONS, until, world } from '../scenarios/fixtures/virtual-cluster.ts'

t.setTimeout(240_000)

/** Steps of virtual time, between which promises go on. So what follows a timer may be noted this much later. */
const STEP_MS = 5
const PROPERTIES = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
}

interface Stage {
  readonly client: Client
  start(options?: Parameters<typeof StatefulSystem.start>[0]): Promise<StatefulSystem>
  /** Records the virtual time of an event, and gives how often it has happened. */
  note(what: string): number
  /** Resolves when that event is next noted. */
  noted(what: string): Promise<void>
}

interface Story {
  play(stage: Stage): Promise<void>
  /** The least and the most ms between the first `from` and the last `to`. */
  readonly spans: readonly (readonly [from: string, to: string, least: number, most: number])[]
}

type Timeline = [what: string, atMs: number][]

/** Plays a story on a new cluster, always with the same seed. */
async function timelineOf(story: Story, beforeTimer = (): void => {}): Promise<Timeline> {
  const { system, doors: plain, host } = await world(1, { nodes: ['broker-1'] })
  const timer: ClientDoors['timer'] = (ms, due) => {
    beforeTimer()
    return plain.timer(ms, due)
  }
  const doors = { ...plain, timer, warn() {} }
  const run = <T>(promise: Promise<T>) => until(system, promise, STEP_MS)
  const options = { ...OPTIONS, brokers: 1, properties: PROPERTIES }
  const cluster = await run(Cluster.start(host, CLUSTER_ID, options))
  const client = await run(Client.connect(cluster.bootstrapServers, { doors }))
  const timeline: Timeline = []
  const waits = new Map<string, () => void>()
  const systems: StatefulSystem[] = []
  const stage: Stage = {
    client,
    async start(options) {
      const actors = await StatefulSystem.start({ ...options, workers: 0, cluster: client })
      actors.watch((event) => stage.note(event.type))
      systems.push(actors)
      return actors
    },
    note(what) {
      timeline.push([what, system.nowMs])
      waits.get(what)?.()
      return timeline.filter(([each]) => each === what).length
    },
    noted: (what) => new Promise((resolve) => waits.set(what, resolve)),
  }
  try {
    await run(story.play(stage))
    await run(Promise.all(systems.map((actors) => actors.close())))
    stage.note('closed')
    return timeline
  } finally {
    await run(client.close())
    await cluster.close({ now: true })
  }
}

const never = (): Promise<never> => new Promise(() => {})

const STORIES: Record<string, Story> = {
  'the timeouts of an ask, a stop and a close': {
    async play({ start, note }) {
      const system = await start()
      const silent = actor('silent', { on: { wait: never } })
      const [a, b] = [await system.spawn(silent, 'a'), await system.spawn(silent, 'b')]
      note('asked')
      const waited = a.with({ timeout: '700ms' }).ask.wait()
      await waited.catch((error) => note(error.code))
      await system.stop(a, { timeout: '400ms' })
      note('stopped')
      await b.tell.wait()
      await system.close({ timeout: '300ms' })
    },
    spans: [
      ['asked', 'ACTOR_ASK_DEADLINE', 700, 710],
      ['ACTOR_ASK_DEADLINE', 'stopped', 400, 430],
      ['stopped', 'closeTimedOut', 300, 2000],
    ],
  },
  'the timers of an actor': {
    async play({ start, note, noted }) {
      const system = await start()
      const ticking = actor('ticking', {
        on: {
          begin() {
            note('set')
            this.every('100ms', 'tick')
            this.after('1050ms', 'ring')
          },
          tick: () => void note('tick'),
          ring: () => void note('ring'),
        },
      })
      await (await system.spawn(ticking, 'a')).tell.begin()
      await noted('ring')
    },
    spans: [
      ['set', 'tick', 1000, 1010],
      ['set', 'ring', 1050, 1051],
    ],
  },
  'the back-offs of a failing actor': {
    async play({ start, note }) {
      const system = await start()
      const failing = actor('failing', {
        supervise: { backoff: '200ms' },
        start: () => void note('start'),
        on: {
          fail() {
            throw new Error('planned')
          },
          ping() {},
        },
      })
      const { ask } = await system.spawn(failing, 'a')
      for (let count = 0; count < 4; count++) await ask.fail().catch(() => note('failed'))
      await ask.ping()
    },
    spans: [['failed', 'start', 2400, 3000]],
  },
  'the back-offs of a broken service': {
    async play({ start, note, noted }) {
      const breaks: (() => void)[] = []
      const Line = service('line', {
        open() {
          const count = note('open')
          if (count > 1 && count < 6) throw new Error('planned')
          return {}
        },
        watch(_, broken) {
          breaks.push(broken)
          note('watched')
        },
      })
      const system = await start({ services: [Line.withSettings(undefined)] })
      await system.spawn(actor('user', { services: [Line], on: {} }), 'a')
      note('broken')
      breaks[0]?.()
      await noted('watched')
    },
    spans: [['broken', 'open', 310, 350]],
  },
  'the timeouts, retries and timers of an entity': {
    async play({ start, note, noted }) {
      const alarm = entity('alarm', {
        partitions: 1,
        state: () => ({}),
        on: {
          async set() {
            if (note('attempt') < 2) await never()
            this.after('2s', 'ring')
          },
          ring: () => void note('ring'),
        },
      })
      const system = await start({ handlerTimeout: '800ms' })
      await system.run(alarm)
      note('told')
      await system.entity(alarm, 'a').tell.set()
      await noted('ring')
    },
    spans: [
      ['attempt', 'attempt', 800, 1200],
      ['told', 'ring', 2000, 2300],
    ],
  },
  'the retries of a processor': {
    async play({ client, start, note, noted }) {
      await client.admin.createTopics({ name: 'sales', partitions: 1 })
      const counting = processor('counting', {
        input: 'sales',
        process() {
          if (note('attempt') < 4) throw new Error('planned')
          note('processed')
        },
      })
      await (await start()).run(counting)
      const processed = noted('processed')
      await client.producer().send('sales', { key: 'tea', value: '1' })
      await processed
    },
    spans: [['attempt', 'processed', 700, 750]],
  },
  'the timeouts, retries and sleeps of a workflow': {
    async play({ start, note }) {
      const order = workflow('order', {
        partitions: 1,
        async run() {
          await this.step('charge', () => (note('attempt') < 2 ? never() : 1), { timeout: '500ms' })
          await this.sleep('pause', '2s')
          await this.step('ship', () => note('shipped'))
        },
      })
      const system = await start()
      await system.run(order)
      const ref = system.workflow(order, 'a')
      await ref.start()
      await ref.result()
    },
    spans: [['attempt', 'shipped', 2500, 3000]],
  },
  'only an acceptance from before the start of a system is ignored': {
    async play({ client, start, note }) {
      const waiting = workflow('waiting', {
        partitions: 1,
        run() {
          return this.sleep('pause', '4s')
        },
      })
      const { clock, timer } = client.doors
      const accept = async (ofCodeAt: number): Promise<void> => {
        const value = JSON.stringify({ command: 'retry', acceptance: { ofCodeAt } })
        note('accepted')
        await client.producer().send('entity.workflow.waiting.inbox', { key: 'a', value })
        await new Promise<void>((resolve) => timer(1000, resolve))
      }
      const beforeStart = clock.timestamp() - 1
      const system = await start()
      await system.run(waiting)
      await system.workflow(waiting, 'a').start()
      await accept(beforeStart)
      await accept(clock.timestamp())
    },
    spans: [['accepted', 'workflowWarning', 0, 500]],
  },
}

/** As on a busy machine: 1 ms of real time passes, and no virtual time. */
function stall(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)
}

for (const [name, story] of Object.entries(STORIES))
  t.test(name, async (t) => {
    const timeline = await timelineOf(story)
    for (const [from, to, least, most] of story.spans) {
      const [, fromMs = Number.NaN] = timeline.find(([what]) => what === from) ?? []
      const [, toMs = Number.NaN] = timeline.findLast(([what]) => what === to) ?? []
      const ms = Math.round(toMs - fromMs)
      t.ok(ms >= least && ms <= most, `${ms} ms from ${from} to ${to}, of ${least} to ${most}`)
    }
    t.strictSame(await timelineOf(story, stall), timeline, 'a slower run has the same times')
  })
