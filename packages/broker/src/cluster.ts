// A cluster of brokers in one process: starts them, connects them, and injects faults on request. It only supervises;
// the brokers communicate over their own links.

import type { NewTopic, NodeProtocol, NodeStatus } from '@actorlog/actors'
import { assert } from '@actorlog/assert'
import type { ActorError, ActorRef, SystemEvent } from '@actorlog/runtime'
import type { LogLine } from '@actorlog/telemetry'
import type { ClusterOptions } from './cluster-options.ts'
import { type ClusterSummary, summaryOf } from './cluster-summary.ts'
import { type Counters, readCounters } from './counters.ts'
import { Cuts } from './cuts.ts'
import { describeEvent, isFault, type ToldEvent } from './describe-event.ts'
import { FailureLog } from './failure-log.ts'
import { ClusterHistory } from './history/cluster-history.ts'
import { newHomes } from './homes.ts'
import { endNode, type Host } from './host.ts'
import { Inspection } from './inspection/inspection.ts'
import type { ClusterActors } from './inspection/reports.ts'
import { type ListenerAddresses, listenerAddresses } from './listeners.ts'
import { Measures } from './measures.ts'
import { answersOf, type BrokerState, type Member, membersOf, nodeName, propsOf } from './member.ts'
import {
  type AddBrokerOptions,
  type BrokerAddress,
  Membership,
  type RemoveBrokerOptions,
} from './membership/membership.ts'
import { RecentFailures } from './recent-failures.ts'
import { Restarts } from './restarts.ts'
import { spawnRoots } from './roots.ts'
import { type ShutdownFailure, ShutdownFailures } from './shutdown-failures.ts'
import { silenceOf } from './silence.ts'
import { failureOf, StartError } from './start-error.ts'

/** Opening or closing large logs on a slow disk has no fixed limit; a broker that fails in the meantime reports it. */
const LOGS_TIMEOUT_MS = 24 * 3_600_000
/** A broker that is shutting down and does not respond for this long is killed. */
const SILENT_MS_MAX = 20_000
/** All brokers that stop together are released by the controllers before the first of them resigns. */
const LEAVING = ['shutdown', 'resign'] as const

/** An event of the cluster; `event` is its type. */
export type ClusterEvent = Readonly<Record<string, unknown>> & { readonly event: string }

type PeerRefs = Omit<Parameters<NodeProtocol['peerChanged']>[0], 'brokerId'>

/** The brokers of one cluster, as their owner controls them: every call takes a broker id. */
export class Cluster implements AsyncDisposable {
  readonly clusterId: string
  /** What the brokers have done for clients. */
  readonly history: ClusterHistory
  #options: ClusterOptions
  readonly #host: Host
  readonly #members: Member[]
  readonly #gates = new Map<number, PeerRefs>()
  readonly #shutdownFailures = new ShutdownFailures()
  readonly #listeners = new Set<(event: ClusterEvent) => void>()
  readonly #unwatch: () => void
  readonly #restarts: Restarts
  readonly #recovered = new Map<number, readonly Readonly<Record<string, unknown>>[]>()
  readonly #failures: FailureLog
  readonly #recentFailures = new RecentFailures()
  readonly #cuts: Cuts
  readonly #inspection: Inspection
  readonly #membership: Membership
  #closing: Promise<void> | undefined

  /** Starts all brokers; resolves when all of them serve requests. */
  static async start(host: Host, clusterId: string, options: ClusterOptions): Promise<Cluster> {
    const cluster = new Cluster(host, clusterId, options)
    try {
      if (options.history !== undefined) await cluster.history.begin(options.history)
      await cluster.#startAll()
    } catch (error) {
      await cluster.close({ now: true })
      throw error
    }
    return cluster
  }

  private constructor(host: Host, clusterId: string, options: ClusterOptions) {
    this.#host = host
    this.clusterId = clusterId
    this.#options = options
    this.#failures = new FailureLog(host.clock)
    this.#cuts = new Cuts(host.links)
    this.#restarts = new Restarts({
      host,
      start: (member) => this.#startBroker(member),
      failed: (member, error) => this.#tellFailed(member, error),
    })
    this.#members = membersOf(options, options.homes ?? newHomes(options, []))
    this.#unwatch = host.system.watch((event) => this.#systemEvent(event))
    this.history = new ClusterHistory(host, () => this.#members)
    this.onDescribedEvent((event) => {
      this.#recentFailures.note(event)
      if (isFault(event)) this.history.tell({ kind: 'fault', text: event.text })
    })
    this.#inspection = new Inspection({
      host,
      members: () => this.#members,
      tell: (fault) => this.#tell({ event: 'fault', ...fault }),
    })
    this.#membership = new Membership({
      host,
      clusterId,
      members: this.#members,
      options: () => this.#options,
      resize: (brokers) => {
        this.#options = { ...this.#options, brokers }
      },
      statuses: () => this.statuses(),
      start: (member) => this.restart(member.id),
      stop: (member) => this.#retire(member),
      tell: (broker, state) => this.#tell({ event: 'broker', broker, state }),
      tellFailed: (member, error) => this.#tellFailed(member, error),
    })
  }

  /** The actors that the brokers are made of. */
  get actors(): ClusterActors {
    return this.#inspection
  }

  /** The numbers for metrics. */
  get measures(): Measures {
    return new Measures(this.#host, () => this.#members)
  }

  /** The system that runs the brokers, for faults that act below them. */
  get host(): Host {
    return this.#host
  }

  /** Adds an event to the cluster's own. */
  report(event: ClusterEvent): void {
    this.#tell(event)
  }

  get brokers(): readonly { id: number; host: string; port: number; state: BrokerState }[] {
    const brokers = this.#members.filter((it) => it.isController !== true && it.isJoining !== true)
    return brokers.map(({ id, host, port, state }) => ({ id, host, port, state }))
  }

  /** The dedicated controllers; empty if the brokers are the controllers. */
  get controllers(): readonly { id: number; state: BrokerState }[] {
    const controllers = this.#members.filter(({ isController }) => isController === true)
    return controllers.map(({ id, state }) => ({ id, state }))
  }

  /** The addresses of each listener; the first has `bootstrapServers`. */
  get listeners(): readonly ListenerAddresses[] {
    const brokers = this.#members.filter((it) => it.isController !== true && it.isJoining !== true)
    return listenerAddresses(brokers, this.#options)
  }

  get bootstrapServers(): string {
    return this.brokers.map(({ host, port }) => `${host}:${port}`).join(',')
  }

  /** The logs that a broker had to recover at its last start; none after a clean shutdown. */
  recovered(id: number): readonly Readonly<Record<string, unknown>>[] {
    return this.#recovered.get(id) ?? []
  }

  /** Calls `listener` with every event from now on; the returned function unsubscribes. */
  onEvent(listener: (event: ClusterEvent) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** The same for the events that are of interest to people, in words. */
  onDescribedEvent(listener: (event: ToldEvent) => void): () => void {
    return this.onEvent((event) => {
      const told = describeEvent(event, this.#host.clock.timestamp())
      if (told !== undefined) listener(told)
    })
  }

  /** The same for every log line of every broker. */
  onLog(listener: (line: LogLine) => void): () => void {
    return this.onEvent(({ event, broker, line }) => {
      if (event !== 'log') return
      const said = line as LogLine
      listener({ ...said, fields: { broker, ...said.fields } })
    })
  }

  /** The brokers, and the health of the partitions. */
  status(): Promise<ClusterSummary> {
    return summaryOf(this, this.#recentFailures, this.#options.kafkaVersion)
  }

  /** The status of each live broker, and its view of the cluster. */
  async statuses(options: { readonly withoutReplicas?: boolean } = {}): Promise<NodeStatus[]> {
    return await answersOf(this.#members, async ({ ref }) => {
      const asked = this.#host.system.ask(ref as ActorRef<NodeProtocol>, {
        type: 'status',
        ...options,
      })
      return JSON.parse((await asked).status) as NodeStatus
    })
  }

  /** The counters of each live broker since its start, by broker id. */
  async counters(): Promise<ReadonlyMap<number, Counters>> {
    const counted = async ({ id, node }: Member) =>
      [id, await readCounters(this.#host, node)] as const
    return new Map(await answersOf(this.#members, counted))
  }

  /** Creates topics; returns descriptions of the failures. */
  async createTopics(topics: readonly NewTopic[]): Promise<readonly string[]> {
    const member = this.#members.find(
      (each) => each.ref !== undefined && each.isController !== true,
    )
    if (topics.length === 0 || member?.ref === undefined) return []
    const message = { type: 'createTopics' as const, topics: [...topics] }
    const { faults } = await this.#host.system.ask(member.ref, message)
    return faults
  }

  /** Starts one more broker, without partitions, under an id that none has had; resolves when it serves requests. */
  addBroker(options: AddBrokerOptions = {}): Promise<BrokerAddress> {
    return this.#membership.add(options)
  }

  /** Takes a broker that has no replicas out of the cluster for good; it need not be running. */
  removeBroker(id: number, options: RemoveBrokerOptions = {}): Promise<void> {
    return this.#membership.remove(id, options)
  }

  /** Like `kill -9`: data the broker had not written yet is lost. */
  async kill(id: number): Promise<void> {
    const member = this.#member(id)
    this.#restarts.cancel(member)
    // A killed broker may be about to start again.
    if (member.state === 'killed' && !member.starting.isInFlight) return await member.ending.over()
    member.starting.giveUp()
    const hasEvents = this.history.hasBegun && member.state === 'running'
    this.#host.resume?.(member.node)
    member.state = 'killed'
    this.#tellOthers(member, 'peerEnding')
    await this.#end(member, hasEvents)
    this.#tell({ event: 'broker', broker: id, state: 'killed' })
  }

  /** Starts a killed broker again; a running one is shut down first. Resolves when it serves requests. */
  async restart(id: number): Promise<void> {
    const member = this.#member(id)
    this.#restarts.cancel(member)
    await this.#startBroker(member)
  }

  /** Controlled shutdown of one broker. If that does not complete, the broker is killed. */
  stop(id: number): Promise<void> {
    const member = this.#member(id)
    this.#restarts.cancel(member)
    member.starting.giveUp()
    return member.leaving.run(() => this.#stop(member))
  }

  async pause(id: number): Promise<void> {
    const member = this.#member(id)
    assert(this.#host.pause !== undefined, 'brokers of this system cannot be paused')
    if (member.state !== 'running') throw new Error(`broker ${id} is ${member.state}`)
    member.state = 'paused'
    if (this.history.hasBegun) {
      const pausing = this.history.takeFrom(member)
      member.pausing = pausing
      await pausing
      // It was resumed or ended meanwhile.
      if (member.state !== 'paused' || member.pausing !== pausing) return
    }
    await this.#host.pause(member.node, () => void this.resume(id))
    this.#tell({ event: 'fault', fault: 'pause', broker: id })
  }

  async resume(id: number): Promise<void> {
    // It may have been removed since it was paused.
    const member = this.#members.find((each) => each.id === id)
    if (member?.state !== 'paused') return
    member.state = 'running'
    this.#host.resume?.(member.node)
    this.#tell({ event: 'fault', fault: 'resume', broker: id })
  }

  /** Drops everything that two brokers send each other. */
  async cut(a: number, b: number): Promise<void> {
    if (!(await this.#cuts.cut(this.#member(a).node, this.#member(b).node))) return
    this.#tell({ event: 'fault', fault: 'cut', between: [a, b] })
  }

  /** Ends one `cut`; the link is restored when it has no other. */
  async mend(a: number, b: number): Promise<void> {
    if (!(await this.#cuts.mend(nodeName(a), nodeName(b)))) return
    this.#tell({ event: 'fault', fault: 'mend', between: [a, b] })
  }

  /** Ends all cuts, pauses and stalls. */
  async heal(): Promise<void> {
    await this.#cuts.mendAll()
    for (const { id } of this.#members) await this.resume(id)
    for (const member of this.#members) this.#inspection.endStalls(member)
    this.#tell({ event: 'fault', fault: 'heal' })
  }

  /** Controlled shutdown of all brokers; with `now`, stops them without it. Idempotent. */
  close({ now = false }: { readonly now?: boolean } = {}): Promise<void> {
    this.#closing ??= this.#close(now)
    return this.#closing
  }

  /** After `close`: the brokers that could not shut down cleanly. */
  get shutdownFailures(): readonly ShutdownFailure[] {
    return this.#shutdownFailures.all
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(now: boolean): Promise<void> {
    this.#tell({ event: 'closing' })
    this.#host.hooks?.close()
    this.#restarts.cancelAll()
    this.#inspection.close()
    if (this.#membership.isBusy) await this.#membership.close()
    this.#unwatch()
    if (now) this.history.close()
    if (now) return await this.#host.system.close()
    const failures = this.#shutdownFailures
    this.#listeners.add((event) => failures.noteEvent(event))
    const unwatch = this.#host.system.watch((it) => failures.noteSystemEvent(it, this.#members))
    await this.#leaveTogether()
    this.history.close()
    await this.#host.system.close().finally(unwatch)
  }

  async #stop(member: Member): Promise<void> {
    const { ref } = member
    this.#thaw(member)
    try {
      for (const step of LEAVING) await this.#leave(member, step)
    } finally {
      // Unless it was restarted in the meantime, and this is already its next life.
      if (member.ref === ref) await this.#end(member)
    }
  }

  /** Ends a member in whatever state it is; a shutdown that fails has killed it. */
  async #retire(member: Member): Promise<void> {
    if (isUp(member)) await this.stop(member.id).catch(() => {})
    this.#restarts.cancel(member)
    member.starting.giveUp()
    member.state = 'stopped'
    await this.#end(member)
    await this.#cuts.mendAround(member.node)
  }

  async #leaveTogether(): Promise<void> {
    let left = this.#members.filter(isUp)
    for (const member of left) this.#thaw(member)
    for (const step of LEAVING) {
      const asked = left.map(async (member) => {
        try {
          await this.#leave(member, step)
          return [member]
        } catch (error) {
          this.#shutdownFailures.noteUnanswered(member, error)
          this.#tellFailed(member, error)
          return []
        }
      })
      left = (await Promise.all(asked)).flat()
    }
  }

  async #startAll(): Promise<void> {
    await Promise.all(this.#members.map((member) => this.#spawn(member)))
    await Promise.all(this.#members.map((member) => this.#serve(member)))
  }

  #startBroker(member: Member): Promise<void> {
    return member.starting.run(async (isAbandoned) => {
      // A broker that fails to shut down, as one does that is just dying, has been killed instead.
      const tellFailed = (error: unknown): void => this.#tellFailed(member, error)
      if (isUp(member)) await member.leaving.run(() => this.#stop(member)).catch(tellFailed)
      else if (member.state === 'stopped') await member.leaving.over().catch(tellFailed)
      await member.ending.over()
      if (!isAbandoned()) await this.#host.system.startNode(member.node)
      if (isAbandoned()) throw new StartError(member.node, 'it was killed')
      await this.#spawn(member)
      await this.#serve(member)
      if (member.isJoining !== true)
        this.#tell({ event: 'broker', broker: member.id, state: 'running' })
    })
  }

  async #spawn(member: Member): Promise<void> {
    const { node } = member
    const { diskNames } = this.#options
    const own = {
      ...propsOf(member, this.#members, this.clusterId, this.#options),
      ...(this.history.hasBegun && { hasHistory: true }),
    }
    const props = diskNames === undefined ? own : { ...own, diskNames }
    const { system } = this.#host
    const failed = failureOf(system, node)
    member.state = 'starting'
    try {
      const ref = await spawnRoots(this.#host, member, props)
      member.ref = ref
      // It answers once it has read its metadata: the first answer may take as long as all the rest.
      const asked = system.ask(ref, { type: 'gate' }, { timeoutMs: LOGS_TIMEOUT_MS })
      const { gate, fetch } = await Promise.race([asked, failed.promise])
      this.#connectPeers(member, { gate, fetch })
    } finally {
      failed.stop()
    }
  }

  /** Tells all brokers about the new one, and the new one about all others. */
  #connectPeers(member: Member, own: PeerRefs): void {
    const { system } = this.#host
    for (const [brokerId, other] of this.#gates) {
      if (brokerId === member.id) continue
      const ref = this.#member(brokerId).ref
      if (ref !== undefined) {
        system.tell(ref, { type: 'peerChanged', brokerId: member.id, ...own })
      }
      system.tell(member.ref as ActorRef<NodeProtocol>, {
        type: 'peerChanged',
        brokerId,
        ...other,
      })
    }
    this.#gates.set(member.id, own)
  }

  async #serve(member: Member): Promise<void> {
    const { system } = this.#host
    const ref = member.ref as ActorRef<NodeProtocol>
    const failed = failureOf(system, member.node)
    const options = { timeoutMs: LOGS_TIMEOUT_MS }
    try {
      const ready = await Promise.race([
        system.ask(ref, { type: 'ready' }, options),
        failed.promise,
      ])
      // It may have been killed after it answered.
      const isAbandoned = member.ref !== ref || member.state !== 'starting'
      if (isAbandoned) throw new StartError(member.node, 'it was killed')
      member.host = ready.host
      member.port = ready.port
      member.listenerPorts = ready.ports
      member.state = 'running'
      member.restarts.serves(this.#host.clock.now())
      const recovered = JSON.parse(ready.report) as readonly Record<string, unknown>[]
      this.#recovered.set(member.id, recovered)
      if (recovered.length > 0) this.#tell({ event: 'recovered', broker: member.id, recovered })
    } finally {
      failed.stop()
    }
    void this.#followEvents(member, ref)
    // The history may have begun while this broker was starting.
    if (this.history.hasBegun) void this.history.takeFrom(member)
  }

  async #followEvents(member: Member, ref: ActorRef<NodeProtocol>): Promise<void> {
    const options = { timeoutMs: 3_600_000 }
    while (member.ref === ref && this.#closing === undefined) {
      try {
        const { lines } = await this.#host.system.ask(ref, { type: 'events' }, options)
        for (const line of lines) {
          const event: ClusterEvent = JSON.parse(line)
          if (event.event !== 'clientEvents') this.#tell(event)
          // The call for the history may be among the lines that were dropped.
          if (
            event.event === 'clientEvents' ||
            (event.event === 'dropped' && this.history.hasBegun)
          )
            this.history.wake(event['isUrgent'] === true)
        }
      } catch (error) {
        // An hour without events is normal. Any other error means that the broker is dead, even if its thread remains.
        if ((error as ActorError).code !== 'ACTOR_ASK_DEADLINE') return
      }
    }
  }

  /** A paused broker could not shut down, nor one with a stalled actor. */
  #thaw(member: Member): void {
    if (member.state === 'paused') this.#host.resume?.(member.node)
    this.#inspection.endStalls(member)
  }

  async #leave(member: Member, type: (typeof LEAVING)[number]): Promise<void> {
    const { ref } = member
    if (ref === undefined) return
    member.state = 'stopped'
    const left = this.#host.system.ask(ref, { type }, { timeoutMs: LOGS_TIMEOUT_MS })
    const silence = silenceOf(this.#host, ref, SILENT_MS_MAX)
    try {
      await Promise.race([left, silence.promise])
    } finally {
      silence.stop()
    }
    if (type === 'shutdown' && this.history.hasBegun) await this.history.takeFrom(member, true)
  }

  /** Kills a broker once, however many callers ask: the next life of a node has the same name. */
  #end(member: Member, hasEvents = false): Promise<void> {
    const end = (): Promise<void> =>
      endNode(this.#host, member.node).finally(() => this.#gone(member))
    return member.ending.run(hasEvents ? () => this.history.takeFrom(member).then(end) : end)
  }

  #gone(member: Member): void {
    if (member.ref !== undefined) this.history.brokerEnded(member)
    member.ref = undefined
    this.#gates.delete(member.id)
    this.#tellOthers(member, 'peerChanged')
  }

  #tellOthers({ id: brokerId }: Member, type: 'peerEnding' | 'peerChanged'): void {
    const { system } = this.#host
    for (const { id, ref, node } of this.#members) {
      // When the whole system is closing, no node is up.
      if (id === brokerId || ref === undefined || !system.nodes.includes(node)) continue
      system.tell(ref, { type, brokerId })
    }
  }

  #systemEvent(event: SystemEvent): void {
    if (this.#closing !== undefined || event.type === 'nodeStarted') return
    const member = this.#members.find(({ node }) => node === event.node)
    if (event.type === 'actorFailed') {
      const line = this.#failures.lineOf(event)
      if (line !== undefined) this.#tell({ event: 'log', broker: member?.id, line })
      return
    }
    if (member === undefined || member.ref === undefined) return
    if (member.state === 'killed' || member.state === 'stopped') return
    const wasStarting = member.state === 'starting'
    member.starting.giveUp()
    this.#gone(member)
    const reason = event.error ?? 'it stopped'
    this.#tell({ event: 'broker', broker: member.id, state: 'failed', reason })
    member.state = 'killed'
    if (!wasStarting || member.restarts.isRepeated) this.#restarts.plan(member)
  }

  #member(id: number): Member {
    const member = this.#members.find((each) => each.id === id)
    assert(member !== undefined, 'a broker of this cluster is meant', { id })
    return member
  }

  #tellFailed({ id: broker }: Member, error: unknown): void {
    const reason = error instanceof Error ? error.message : String(error)
    this.#tell({ event: 'broker', broker, state: 'failed', reason })
  }

  #tell(event: ClusterEvent): void {
    for (const listener of [...this.#listeners]) listener(event)
  }
}

function isUp({ state }: Member): boolean {
  return state === 'running' || state === 'paused'
}
