// Three brokers and one application in virtual time, without any randomness in the time that something takes.
import { setImmediate } from 'node:timers/promises'
import type { Random } from '@actorlog/ports'
import type { RunningCluster, StartCluster } from './cell.ts'
import { delayedSockets } from './delayed-sockets.ts'
import { importFrom } from './product.ts'
import type {
  SocketsModule,
  TimeModule,
  TurnsModule,
  SimWorld as World,
  WorldModule,
} from './simulator-parts.ts'

/** Each way, between any two machines of one data center. */
const NEAR_MS = 0.25
const BOOT_MS = 60_000
/** The simulator draws from these how long a socket is full, and how long work in the background takes. */
const DRAWN_DELAYS = /^regions\/|\/background$/
const FIRST_PORT = 9092

export const startSimulatedCluster: StartCluster = async ({ checkout, setting }, properties) => {
  const simulator = <Module>(path: string): Promise<Module> =>
    importFrom<Module>(checkout, `simulator/dist/${path}.js`)
  const { SimWorld } = await simulator<WorldModule>('world/sim-world')
  const { passFor } = await simulator<TimeModule>('run/time')
  const { applyOverrides, overridesOf } = await simulator<TurnsModule>('library/process/turns')
  const { socketsInTurns } = await simulator<SocketsModule>('library/process/sockets-in-turns')
  const { Client } = await importFrom<typeof import('@actorlog/client')>(
    checkout,
    'client/dist/index.js',
  )
  const { compileScenario } = await importFrom<typeof import('@actorlog/chaos/scenario')>(
    checkout,
    'chaos/dist/scenario/index.js',
  )
  const { delayMs = 0, slowBrokerMs = 0, syncMs } = setting
  const synced = syncMs === undefined ? {} : { 'log.flush.interval.messages': 1 }
  const plan = compileScenario({
    cluster: { brokers: 3, properties: { ...properties, ...synced } },
  })
  const network = { delayMsMin: NEAR_MS, delayMsMax: NEAR_MS, slowRate: 0, segmentBytesMax: 0 }
  const world = await SimWorld.open({ ...plan, cluster: { ...plan.cluster, network }, checks: [] })
  withoutDrawnDelays(world)
  await passFor(world.system, BOOT_MS, world.boot())
  world.cluster.trouble()
  const [slow = 0, victim = 0] = world.cluster.brokers.filter(
    (id) => id !== world.cluster.controller(),
  )
  if (slowBrokerMs > 0) delayPeers(world, `broker-${slow}`, slowBrokerMs)
  if (syncMs !== undefined)
    world.disks.calls.add(({ operation }) =>
      operation === 'sync' ? { type: 'slow', ms: syncMs } : undefined,
    )

  // Virtual time stands still until the application has run all promise callbacks that follow from an event.
  const inTurn = (work: () => void): void => {
    world.system.interrupt()
    queueMicrotask(work)
  }
  const { emitWarning } = process
  const warn = (...all: unknown[]): void => Reflect.apply(emitWarning, process, all)
  const { doors: own, caller } = world.clients.open()
  caller.close()
  const doors: Parameters<typeof overridesOf>[0] = {
    clock: own.clock,
    random: own.random,
    sockets: socketsInTurns(own.sockets, inTurn),
    timer(afterMs, due) {
      let isCancelled = false
      const cancel = own.timer(afterMs, () => inTurn(() => isCancelled || due()))
      return () => {
        isCancelled = true
        cancel()
      }
    },
    warn,
  }
  applyOverrides(overridesOf(doors, warn))
  void (async () => {
    for (;;) {
      await setImmediate()
      world.system.advance(world.nowMs + 1000)
    }
  })()
  const sockets = delayedSockets(doors, ({ port }) =>
    port === FIRST_PORT + slow ? delayMs + slowBrokerMs : delayMs,
  )
  // The default, but only if it is given does it replace the 10 s for the three round trips of the first contact.
  const patience = { requestTimeout: 30_000 }
  const bootstrap = [...world.clients.brokers]
  return {
    observer: await Client.connect(bootstrap, { doors }),
    connect: () => Client.connect(bootstrap, { ...patience, doors: { ...doors, sockets } }),
    victim: { id: victim, kill: () => world.later(0, () => world.processes.kill(victim)) },
    rounds: 1,
    nowMs: () => world.nowMs,
  } satisfies RunningCluster
}

function withoutDrawnDelays({ kernel }: World): void {
  const random = kernel.random.bind(kernel)
  const least = { next: () => 0.5, below: (limit: number) => Math.min(1, limit - 1) }
  kernel.random = (key): Random => Object.assign(random(key), DRAWN_DELAYS.test(key) ? least : {})
}

function delayPeers({ network }: World, party: string, ms: number): void {
  const isSlow = ({ from, to }: { from: string; to: string }): boolean =>
    [from, to].includes(party) && [from, to].every((end) => end.startsWith('broker-'))
  network.peerMessages.add(({ link }) => (isSlow(link) ? { copies: 1, delayMs: ms } : undefined))
  network.segments.add(({ link }) => (isSlow(link) ? { type: 'delay', ms } : undefined))
}
