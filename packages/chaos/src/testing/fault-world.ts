// A world of rules and switches for the tests of faults: nothing runs in it, but it is busy, so that each fault finds
// something to act on. It knows when it is well again.
import type { FileOperation, Random } from '@actorlog/io-interfaces'
import { RandomKey } from '@actorlog/runtime'
import type { Target } from '../plan/target.ts'
import type { Call, CallFate, Calls } from '../world/calls.ts'
import type { Clocks } from '../world/clocks.ts'
import type { ClusterView, PartitionView } from '../world/cluster-view.ts'
import type { Damage, DiskCall, DiskFate, Disks } from '../world/disks.ts'
import { type Removal, Rules } from '../world/hook.ts'
import type {
  Attempt,
  AttemptFate,
  Link,
  MessageFate,
  Network,
  PeerMessage,
  Segment,
  SegmentFate,
} from '../world/network.ts'
import type { Processes, ProcessState } from '../world/processes.ts'
import type { AdminRequest, Clients, Marker, Scheduling, World } from '../world/world.ts'

const BROKERS: readonly number[] = [1, 2, 3]
const CLIENTS: readonly number[] = [1, 2]
const PARTITIONS: readonly PartitionView[] = [1, 2, 3].map((leader, partition) => {
  const replicas = [leader, ((leader + 1) % 3) + 1, (leader % 3) + 1]
  return { topic: 'orders', partition, leader, leaderEpoch: 1, replicas, isr: replicas }
})
/** Where the groups of all clients are kept. */
const SHARD: PartitionView = { ...(PARTITIONS[0] as PartitionView), topic: '__consumer_offsets' }
const FOLDER = '/data/orders-0'
const PLACES = [
  { path: `${FOLDER}/00000000000000000000.log`, fileClass: 'log' },
  { path: `${FOLDER}/00000000000000000000.index`, fileClass: 'index' },
  { path: `${FOLDER}/00000000000000000000.timeindex`, fileClass: 'timeindex' },
  { path: `${FOLDER}/00000000000000000000.txnindex`, fileClass: 'txnindex' },
  { path: `${FOLDER}/00000000000000000000.snapshot`, fileClass: 'snapshot' },
  { path: '/data/recovery-point-offset-checkpoint', fileClass: 'checkpoint' },
] as const
const OPERATIONS: readonly FileOperation[] = [
  'open',
  'read',
  'write',
  'truncate',
  'sync',
  'syncFolder',
  'rename',
  'remove',
  'makeFolder',
  'removeFolder',
  'list',
]
const PRODUCE = 0
const OFFSET_COMMIT = 8
/** What brokers ask each other, in turn: Fetch, the quorum's own, and what is for the controller. */
const PEER_APIS = [1, 52, 53, 54, 56, 59, 62, 63, 67, 73]
/** Between two rounds of work. */
const ROUND_MS = 25
const EPOCH_MS = 1_700_000_000_000

function linkTo(broker: number): Link {
  return { from: 'client-1', to: `broker-${broker}`, plane: 'client' }
}

interface Planned {
  readonly atMs: number
  readonly due: () => void
}

/** The world, and what was done in it. */
export class FaultWorld implements World {
  nowMs: number = 0
  /** What faults did, in words: `kill 2`. */
  readonly log: string[] = []
  readonly diskFates: { readonly call: DiskCall; readonly fate: DiskFate }[] = []
  readonly attemptFates: AttemptFate[] = []
  readonly messageFates: MessageFate[] = []
  readonly segmentFates: SegmentFate[] = []
  readonly callFates: CallFate[] = []
  /** Wall clocks as they were read. */
  readonly readings: Map<string, number[]> = new Map()
  readonly #key = RandomKey.ofSeed(1)
  readonly #disks = new Rules<DiskCall, DiskFate>()
  readonly #calls = new Rules<Call, CallFate>()
  readonly #attempts = new Rules<Attempt, AttemptFate>()
  readonly #segments = new Rules<Segment, SegmentFate>()
  readonly #messages = new Rules<PeerMessage, MessageFate>()
  readonly markers: Rules<Marker, true> = new Rules()
  readonly #bends: { party: string; shift: (timestamp: number, nowMs: number) => number }[] = []
  readonly #states = new Map<number, ProcessState>(BROKERS.map((broker) => [broker, 'running']))
  readonly #snapshots = new Set<number>()
  /** What is on until it is removed. */
  readonly #switches = new Set<string>()
  #planned: Planned[] = []
  #switched = 0
  /** Messages between brokers so far. */
  #asked = 0

  readonly cluster: ClusterView = {
    brokers: BROKERS,
    clients: CLIENTS,
    controller: () => 1,
    partition: (_, partition) => PARTITIONS[partition],
    partitions: () => [...PARTITIONS, SHARD],
    madeWith: () => ({ 'min.insync.replicas': '2' }),
    groups: () => ['billing'],
    coordinatorOf: () => 2,
  }

  readonly processes: Processes = {
    state: (broker) => this.#states.get(broker) as ProcessState,
    kill: (broker) => this.#turn(broker, 'kill', ['running', 'paused'], 'down'),
    powerFail: (broker, keeps) =>
      this.#turn(broker, `powerFail ${keeps}`, ['running', 'paused'], 'down'),
    stop: (broker) => this.#turn(broker, 'stop', ['running'], 'down'),
    start: (broker) => {
      const isFailing = [...this.#switches].some((on) => on.startsWith(`failStart ${broker}`))
      return this.#turn(broker, 'start', ['down'], isFailing ? 'down' : 'running')
    },
    pause: (broker) => this.#turn(broker, 'pause', ['running'], 'paused'),
    resume: (broker) => this.#turn(broker, 'resume', ['paused'], 'running'),
    slow: (broker, factor) => this.#switch(`slow ${broker} ${factor > 1}`),
    occupy: (broker, ms) => this.log.push(`occupy ${broker} ${ms}`),
    crashActor: (broker, kind) =>
      this.#turn(broker, `crash ${kind} of`, ['running'], 'down')
        ? this.#switch(`crashActor ${broker}`)
        : undefined,
    failStart: (broker) => this.#switch(`failStart ${broker}`),
  }

  readonly network: Network = {
    attempts: this.#attempts,
    segments: this.#segments,
    peerMessages: this.#messages,
    connections: () => BROKERS.map((to, connection) => ({ connection, link: linkTo(to) })),
    reset: (connection) => {
      this.log.push(`reset ${connection}`)
      return true
    },
  }

  readonly disks: Disks = {
    calls: this.#disks,
    files: () => PLACES,
    damage: ({ broker, path }, damage: Damage) => {
      this.log.push(`${damage.type} ${broker} ${path}`)
      return damage.type
    },
    wipe: (broker) => this.#turn(broker, 'wipe', ['down'], 'down'),
    snapshot: (broker) => this.#snapshots.add(broker),
    restore: (broker) =>
      this.#snapshots.has(broker) && this.#turn(broker, 'restore', ['down'], 'down'),
    setCapacity: () => {},
  }

  readonly clocks: Clocks = {
    bend: (party, shift) => {
      const bend = { party, shift }
      this.#bends.push(bend)
      return () => {
        const at = this.#bends.indexOf(bend)
        if (at >= 0) this.#bends.splice(at, 1)
      }
    },
    delayTimers: (party) => this.#switch(`delayTimers ${party}`),
  }

  readonly calls: Calls = { requests: this.#calls }

  readonly scheduling: Scheduling = {
    stallActors: (broker, kind) => this.#switch(`stall ${broker} ${kind}`),
    postpone: (brokers) => this.#switch(`postpone ${brokers.join(' ')}`),
  }

  /** Client 1 is the run's own, and nobody's to kill. */
  readonly clients: Clients = {
    crash: (client, forMs) => client > 1 && this.log.push(`crash client ${client} ${forMs}`) > 0,
    pause: (client, forMs) => client > 1 && this.log.push(`pause client ${client} ${forMs}`) > 0,
  }

  later(ms: number, due: () => void): Removal {
    const planned = { atMs: this.nowMs + ms, due }
    this.#planned.push(planned)
    return () => {
      this.#planned = this.#planned.filter((each) => each !== planned)
    }
  }

  random(key: string): Random {
    return this.#key.child(key).stream()
  }

  administer(request: AdminRequest): void {
    const ofNode = 'voter' in request ? request.voter : undefined
    const whom = request.type === 'unregisterBroker' ? request.broker : ofNode
    this.log.push(`${request.type} ${'topic' in request ? request.topic : whom}`)
  }

  /** What is not as it was in the beginning. */
  get ills(): readonly string[] {
    const rules = [
      this.#disks,
      this.#attempts,
      this.#segments,
      this.#messages,
      this.#calls,
      this.markers,
    ]
    return [
      ...BROKERS.filter((broker) => this.processes.state(broker) !== 'running').map(
        (broker) => `broker-${broker} is ${this.processes.state(broker)}`,
      ),
      ...this.#switches,
      ...this.#bends.map(({ party }) => `the clock of ${party}`),
      ...this.#planned.map(({ atMs }) => `something at ${atMs}`),
      ...(rules.every(({ isEmpty }) => isEmpty) ? [] : ['a rule']),
    ]
  }

  /** Busy for so long. */
  run(ms: number): void {
    const untilMs = this.nowMs + ms
    while (this.nowMs < untilMs) {
      this.nowMs += ROUND_MS
      this.#happen()
      for (const broker of BROKERS) {
        if (this.processes.state(broker) === 'running') this.#work(broker)
        this.#happen()
      }
      for (const party of CLIENTS.map((client) => `client-${client}`)) this.#look(party)
    }
  }

  /** The brokers of a target, as far as tests name them. */
  brokersOf(target: Target): readonly number[] {
    if ('broker' in target) return [target.broker]
    if ('disk' in target && 'broker' in target.disk) return [target.disk.broker]
    return BROKERS
  }

  #happen(): void {
    for (;;) {
      const due = this.#planned
        .filter(({ atMs }) => atMs <= this.nowMs)
        .sort((a, b) => a.atMs - b.atMs)[0]
      if (due === undefined) return
      this.#planned = this.#planned.filter((each) => each !== due)
      due.due()
    }
  }

  #work(broker: number): void {
    const party = `broker-${broker}`
    this.#look(party)
    const place = PLACES[(this.nowMs / ROUND_MS) % PLACES.length] as (typeof PLACES)[number]
    for (const operation of OPERATIONS) {
      const sizeBytes = operation === 'read' || operation === 'write' ? 1000 : 0
      const [topic, partition] = ['orders', 0]
      const call = { broker, index: 0, operation, ...place, topic, partition, sizeBytes }
      const fate = this.#disks.fateOf(call)
      if (fate !== undefined) this.diskFates.push({ call, fate })
    }
    const producer = { transactionalId: 'billing', producerId: 1, producerEpoch: this.nowMs }
    this.markers.fateOf({
      ...producer,
      committed: true,
      topic: 'orders',
      partition: 0,
      leader: broker,
    })
    const to = `broker-${(broker % BROKERS.length) + 1}`
    const client = linkTo(broker)
    const attempt = this.#attempts.fateOf({ link: client })
    if (attempt !== undefined) this.attemptFates.push(attempt)
    const bytes = new Uint8Array(9)
    const segment = this.#segments.fateOf({ link: client, connection: 0, position: 0, bytes })
    if (segment !== undefined) this.segmentFates.push(segment)
    const asked = { broker, from: 'client-1', plane: 'client', apiVersion: 8, ordinal: 1 } as const
    const topicData = [{ name: 'orders', partitionData: [{ index: broker - 1 }] }]
    for (const request of [
      { apiKey: OFFSET_COMMIT, body: {} },
      { apiKey: PRODUCE, body: { acks: -1, transactionalId: null, topicData } },
    ]) {
      const fate = this.#calls.fateOf({ ...asked, ...request })
      if (fate !== undefined) this.callFates.push(fate)
    }
    const link = { from: party, to, plane: 'peer' } as const
    const apiKey = PEER_APIS[this.#asked++ % PEER_APIS.length] ?? -1
    const message = this.#messages.fateOf({ link, apiKey, direction: 'request', sizeBytes: 9 })
    if (message !== undefined) this.messageFates.push(message)
  }

  #look(party: string): void {
    let timestamp = EPOCH_MS + this.nowMs
    for (const bend of this.#bends) {
      if (bend.party === party) timestamp = bend.shift(timestamp, this.nowMs)
    }
    const known = this.readings.get(party) ?? []
    this.readings.set(party, known)
    known.push(timestamp - EPOCH_MS - this.nowMs)
  }

  #turn(broker: number, what: string, from: readonly ProcessState[], to: ProcessState): boolean {
    if (!from.includes(this.processes.state(broker))) return false
    this.log.push(`${what} ${broker}`)
    this.#states.set(broker, to)
    return true
  }

  #switch(what: string): Removal {
    const on = `${what} #${this.#switched++}`
    this.#switches.add(on)
    this.log.push(what)
    return () => this.#switches.delete(on)
  }
}
