// A simulated world: the actor system, the parts around it, and the cluster that runs in it.

import { kinds } from '@actorlog/actors'
import { brokerOf, Cluster, type ClusterEvent, nodeOfThread } from '@actorlog/broker'
import { uuidFromBytes } from '@actorlog/bytes'
import type { Plan } from '@actorlog/chaos/plan'
import {
  type AdminRequest,
  type Removal,
  type Scheduling,
  SECOND_DISK,
  type World,
} from '@actorlog/chaos/world'
import type { Address, Clock, Random } from '@actorlog/io-interfaces'
import { wrapSources } from '@actorlog/io-node/sources'
import { type Delivery, SimulatedSystem } from '@actorlog/runtime'
import type { Finding } from '@actorlog/simulator-checkers/checkers'
import { invariants } from '@actorlog/simulator-checkers/invariants'
import { openCalls } from '../calls/index.ts'
import { openClocks } from '../clock/index.ts'
import { openDisks } from '../disk/index.ts'
import { openNetwork } from '../network/index.ts'
import { regionSockets } from '../network/region-sockets.ts'
import { SlowReader } from '../witness/slow-reader.ts'
import { Witness } from '../witness/witness.ts'
import type { CallPart, ClockPart, DiskPart, NetworkPart } from './parts.ts'
import { peerJudge } from './peer-judge.ts'
import { ProgramTap } from './program-tap.ts'
import { SimClients } from './sim-clients.ts'
import { SimMarkers } from './sim-markers.ts'
import { SimProcesses } from './sim-processes.ts'
import { SimThreads } from './sim-threads.ts'
import { SimView } from './sim-view.ts'
import { SystemKernel } from './system-kernel.ts'

const HOST = 'localhost'
const PORT = 9092
const US_PER_MS = 1000
/** Small, since nothing in a broker's arena is large here. */
const ARENA_BYTES = 4 * 1024 * 1024

/** The parts, each a room of its own. */
export interface WorldParts {
  readonly network: NetworkPart
  readonly disks: DiskPart
  readonly clocks: ClockPart
  readonly calls: CallPart
  readonly tap: ProgramTap
  readonly markers: SimMarkers
  readonly threads: SimThreads
}

/** The active faults, in words, which losses are attributed to. */
interface ActiveFaults {
  acting: () => string
}

/** One world; `boot` starts its cluster. */
export class SimWorld implements World, WorldParts {
  readonly kernel: SystemKernel
  readonly system: SimulatedSystem
  readonly cluster: SimView
  readonly network: NetworkPart
  readonly disks: DiskPart
  readonly clocks: ClockPart
  readonly calls: CallPart
  readonly tap: ProgramTap
  readonly markers: SimMarkers
  readonly threads: SimThreads
  readonly clients: SimClients
  readonly scheduling: Scheduling
  /** Shows the invariants what happens. */
  readonly witness: Witness
  readonly activeFaults: ActiveFaults
  /** Called when an invariant does not hold. */
  broken: (finding: Finding) => void = () => {}
  readonly #plan: Plan
  #brokers: Cluster | undefined
  #processes: SimProcesses | undefined
  /** The verdict is final: the end of the nodes no longer matters. */
  #isOver = false
  /** Called for each request of an administrator. */
  administered: (request: AdminRequest) => void = () => {}

  /** Creates a world in which nothing is running yet. */
  static async open(plan: Plan, observe?: (delivery: Delivery) => void): Promise<SimWorld> {
    // For the turns of processes. Within a run, it would wrap the functions that refuse real time, and keep them.
    wrapSources()
    const kernel = new SystemKernel()
    const activeFaults: ActiveFaults = { acting: () => 'nobody' }
    const threads = new SimThreads(plan)
    const disks = openDisks(kernel, nodesOf(plan).length, {
      timestamp: () => kernel.system.timestamp,
      occupy: (broker, ms) => wait(kernel, threads.of(broker), ms),
      cause: () => activeFaults.acting(),
      damaged: (broker, path) => world?.witness.diskDamaged(broker, path),
      renaming: (broker, path) => world?.witness.renaming(broker, path),
      mayLead: (topic, partition) => world?.witness.mayLead(topic, partition),
      isStarting: (broker) => world !== undefined && world.#processes?.state(broker) === 'starting',
    })
    const network = openNetwork(kernel, plan.cluster.network)
    const parts = {
      network,
      disks,
      clocks: openClocks(kernel),
      calls: openCalls(kernel, network),
      tap: new ProgramTap(),
      markers: new SimMarkers(),
      threads,
    }
    let world: SimWorld | undefined
    const nowUs = () => kernel.nowUs
    const broken = (finding: Finding) => world?.broken(finding)
    const heldBytes = (broker: number) =>
      threads
        .running(broker, kernel.system)
        .reduce((sum, thread) => sum + kernel.system.inspect(thread).heldBytes, 0)
    const witness = new Witness({
      ...{ plan, invariants, disks, heldBytes, nowUs, broken },
      committed: (image) => world?.cluster.committed(image),
      leads: (controller, epoch) => world?.cluster.controllerIs(controller, epoch),
    })
    const system = await SimulatedSystem.start({
      kinds,
      nodes: [],
      seed: plan.seed,
      arenaBytes: ARENA_BYTES,
      runsForAsks: false,
      judge: peerJudge(network),
      witness: (node, kind, actor) => witness.seen(brokerOf(node), kind, actor),
      doors: (node, { clock }) => doorsOf(parts, { kernel, witness }, node, clock),
      ...(observe === undefined ? {} : { observe }),
    })
    kernel.system = system
    world = new SimWorld(plan, kernel, parts, { witness, activeFaults })
    return world
  }

  private constructor(
    plan: Plan,
    kernel: SystemKernel,
    parts: WorldParts,
    { witness, activeFaults }: Pick<SimWorld, 'witness' | 'activeFaults'>,
  ) {
    this.witness = witness
    this.#plan = plan
    this.activeFaults = activeFaults
    this.kernel = kernel
    this.system = kernel.system
    this.network = parts.network
    this.disks = parts.disks
    this.clocks = parts.clocks
    this.calls = parts.calls
    this.tap = parts.tap
    this.markers = parts.markers
    this.threads = parts.threads
    this.cluster = new SimView(plan)
    this.clients = new SimClients({
      ...parts,
      kernel,
      clock: { now: () => this.nowMs, timestamp: () => this.system.timestamp },
      view: this.cluster,
      bootstrap: new Map(this.cluster.brokers.map((broker) => [broker, addressOf(broker)])),
    })
    this.scheduling = scheduling(this.system, this.threads)
    this.system.watch((event) => {
      if (event.type !== 'nodeStopped' || this.#isOver) return
      const broker = brokerOf(event.node)
      // The cluster ends its other threads, by promises.
      if (this.threads.running(broker, this.system).length > 0) return this.system.interrupt()
      this.network.leave(nodeOfThread(event.node))
      this.disks.leave(broker)
      this.witness.brokerGone(broker)
    })
  }

  get nowMs(): number {
    return this.system.nowMs
  }

  get processes(): SimProcesses {
    if (this.#processes === undefined)
      throw new Error('there are processes once the cluster has started')
    return this.#processes
  }

  /** Starts the brokers; resolves when all of them serve. The caller must let time pass meanwhile. */
  async boot(): Promise<void> {
    const {
      brokers,
      controllers = 0,
      disks = 1,
      messageUs = 0,
      racks,
      properties,
      timing,
      kafkaVersion,
    } = this.#plan.cluster
    const { system, kernel, network, threads } = this
    for (const thread of nodesOf(this.#plan).flatMap((node) => threads.of(node))) {
      system.pace(thread).messageUs = messageUs
      await system.startNode(thread)
    }
    const host = {
      system,
      clock: { now: () => this.nowMs, timestamp: () => system.timestamp },
      timer: (afterMs: number, due: () => void) => this.later(afterMs, due),
      pause: async (node: string) => system.pace(node).pause(),
      resume: (node: string) => system.pace(node).resume(),
    }
    const ports = this.cluster.brokers.map((broker) => addressOf(broker).port)
    const moreFolders = disks > 1 ? [SECOND_DISK.slice(0, -1)] : []
    const folders = { folder: undefined, moreFolders }
    const options = {
      brokers,
      controllers,
      host: HOST,
      ports,
      ...folders,
      racks,
      properties,
      timing,
      kafkaVersion,
    }
    // Determines which voter stands for election first.
    const clusterId = uuidFromBytes(kernel.random('cluster-id').bytes(16), 0)
    this.#brokers = await Cluster.start(threads.grouped(host), clusterId, options)
    this.#processes = new SimProcesses({
      system,
      threads,
      cluster: this.#brokers,
      leaveDisk: (broker) => this.disks.leave(broker),
      losePower: (broker, keeps, random) => this.disks.losePower(broker, keeps, random),
      freeze: (broker) => {
        network.freeze(`broker-${broker}`)
        this.witness.memberships.paused(broker)
      },
      thaw: (broker) => {
        network.thaw(`broker-${broker}`)
        this.witness.memberships.resumed(broker)
      },
      failStart: (broker, { atDiskCall = 0 }) => this.#failStart(broker, atDiskCall),
    })
    kernel.note(0, brokers)
  }

  /** Subscribes to the events that brokers report after their start. */
  onEvent(listener: (event: ClusterEvent) => void): void {
    this.#brokers?.onEvent(listener)
  }

  later(ms: number, due: () => void): Removal {
    return this.system.plan(Math.max(0, Math.ceil(ms * US_PER_MS)), due)
  }

  random(key: string): Random {
    return this.kernel.random(key)
  }

  administer(request: AdminRequest): void {
    this.administered(request)
  }

  /** From this disk call on every call fails, and the process dies. */
  #failStart(broker: number, atDiskCall: number): Removal {
    return this.disks.calls.add((call) => {
      if (call.broker !== broker || call.index < atDiskCall) return undefined
      if (call.index === atDiskCall) this.later(0, () => this.processes.kill(broker))
      return { type: 'fail', code: 'EIO' }
    })
  }

  /** Stops everything immediately. */
  async close(): Promise<void> {
    this.#isOver = true
    if (this.#brokers === undefined) await this.system.close()
    else await this.#brokers.close({ now: true })
  }
}

function doorsOf(
  parts: WorldParts,
  { kernel, witness }: Pick<SimWorld, 'kernel' | 'witness'>,
  node: string,
  clock: Clock,
) {
  const broker = brokerOf(node)
  const party = nodeOfThread(node)
  const sockets = parts.network.door(party)
  const later = (us: number, event: () => void): void =>
    void kernel.plan(us, () => sockets.now(event))
  const reader = new SlowReader({
    broker,
    disks: parts.disks,
    mayLoseRegions: parts.threads.areSeveral,
    later,
    reread: (region) => witness.reread(region),
  })
  // A slow disk call returns at once here, and blocks the thread afterwards. A broker that times it must see that.
  const now = (): number => clock.now() + parts.disks.blockedMs(broker)
  return {
    files: parts.threads.files(node, () =>
      parts.disks.door(broker, (callback) => sockets.now(callback)),
    ),
    sockets: regionSockets(parts.calls.door(broker, parts.tap.sockets(broker, sockets)), {
      random: kernel.random(`regions/${node}`),
      later,
      sent: (region, bytes) => reader.hold(region, bytes),
    }),
    omits: parts.markers.omits,
    clock: parts.clocks.door(party, { now, timestamp: () => clock.timestamp() }),
  }
}

function scheduling(system: SimulatedSystem, threads: SimThreads): Scheduling {
  const pacesOf = (broker: number) => threads.of(broker).map((thread) => system.pace(thread))
  return {
    stallActors: (broker, kind) => {
      const paces = pacesOf(broker)
      for (const pace of paces) pace.stall(kind)
      return () => {
        for (const pace of paces) pace.release(kind)
      }
    },
    postpone: (brokers) => {
      const paces = brokers.flatMap(pacesOf)
      for (const pace of paces) pace.isPostponed = true
      return () => {
        for (const pace of paces) pace.isPostponed = false
      }
    },
  }
}

/** Blocks the threads of a broker for a disk call, behind those before it. */
function wait({ system }: SystemKernel, threads: readonly string[], ms: number): void {
  for (const pace of threads.map((thread) => system.pace(thread)))
    pace.occupyUntil(Math.max(system.nowMs * US_PER_MS, pace.busyUntilUs) + ms * US_PER_MS)
}

/** Ids of all nodes: brokers first, then dedicated controllers. */
function nodesOf({ cluster: { brokers, controllers = 0 } }: Plan): readonly number[] {
  return Array.from({ length: brokers + controllers }, (_, at) => at + 1)
}

function addressOf(broker: number): Address {
  return { host: HOST, port: PORT + broker }
}
