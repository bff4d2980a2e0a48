// The root of one broker: starts its parts in order, and stops them in order. Lives on the broker's thread, spawned by
// the cluster's owner; its failure takes down this broker and nothing else.
//
//   data directory ─▶ view ─▶ controller, gate, fetch, producer ids ─▶ listener ─▶ registration
//        ─▶ first image ─▶ logs are opened ─▶ unfenced ─▶ clients served, ready

import { type Uuid, uuidFromBytes } from '@actorlog/bytes'
import type { MetadataImage } from '@actorlog/metadata'
import type { Address } from '@actorlog/ports'
import {
  type Actor,
  type ActorKind,
  type ActorRef,
  type AskFailure,
  actorKind,
  type Context,
  type MessageOf,
  type ReplyTo,
  type Signal,
} from '@actorlog/runtime'
import type { LogLine } from '@actorlog/telemetry'
import { nodeCodec } from '../generated/node.codec.ts'
import { type AcceptorProtocol, acceptorKind } from '../network/acceptor.ts'
import type { ControllerAnswer } from '../protocols/controller-protocol.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import type { LifecycleProtocol } from '../protocols/lifecycle-protocol.ts'
import type { NewTopic, NodeProtocol } from '../protocols/node.protocol.ts'
import type { ControllerReports, ReplicaReports } from '../protocols/report-protocols.ts'
import type { LiveView } from '../view/live-view.ts'
import { Closing } from './closing.ts'
import { DataFolders } from './data-folders.ts'
import { directoryAssignerKind } from './directory-assigner.ts'
import { EventLog } from './event-log.ts'
import { imageEvents } from './image-events.ts'
import { ImageIntake } from './image-intake.ts'
import { lifecycleKind } from './lifecycle.ts'
import type { NodeProps } from './node-props.ts'
import { type NodeStatus, nodeStatus } from './node-status.ts'
import { Replicas } from './replicas.ts'
import { startRooms } from './start-rooms.ts'
import { topicFaults, topicOrder } from './topic-orders.ts'

/** How often checkpoints are written. */
const HIGH_WATERMARK_MS = 'replica.high.watermark.checkpoint.interval.ms'
const RECOVERY_POINT_MS = 'log.flush.offset.checkpoint.interval.ms'
/** Deleted replicas are removed in the background, sealed segments flushed one by one: nothing waits for the disk. */
const TIDY_MS = 1_000
/** By then the operating system has written back nearly all of a sealed segment. */
const SEALED_MS = 60_000
/** A new controller may need a whole session to find out that another broker is dead. */
const LEAVE_TIMEOUT_MS = 20_000
/** With thousands of logs on a slow disk, closing takes as long as it takes. */
const CLOSE_TIMEOUT_MS = 24 * 3_600_000

type TopicsReply = ReplyTo<{ readonly faults: string[] }>
type EndReply = ReplyTo<{ readonly endOffset: number }>

type Step = 'registered' | 'caughtUp' | 'unfenced'

interface Own extends NodeProtocol, ControllerReports, ReplicaReports {
  replicasPaused(message: object): void
  opened(message: { readonly result: Address | { readonly code: string } }): void
  lifecycleChanged(message: { readonly step: Step; readonly epoch: number }): void
  failed(message: { readonly reason: string }): void
  diskFailed(message: { readonly error: Error }): void
  lifecycleDone(message: object): void
  topicsMade(message: ControllerAnswer & { readonly carry: TopicsReply }): void
  replicaClosed(message: object): void
  resigned(message: { readonly carry: EndReply }): void
  checkpointDue(message: object): void
  recoveryPointDue(message: object): void
  tidyDue(message: object): void
}

/** A broker's root: it starts the rooms, and stops them in order. */
export class NodeActor implements Actor<Own> {
  readonly #props: NodeProps
  readonly #events = new EventLog()
  #folders: DataFolders | undefined
  #view: LiveView | undefined
  #replicas: Replicas | undefined
  #images: ImageIntake | undefined
  #gate: ActorRef<GateProtocol> | undefined
  #acceptor: ActorRef<AcceptorProtocol> | undefined
  #lifecycle: ActorRef<LifecycleProtocol> | undefined
  #address: Address | undefined
  #isReady = false
  #controllerId = -1
  #ready: ReplyTo<{ host: string; port: number; report: string }>[] = []
  #shutdown: EndReply | undefined
  #closing: Closing | undefined

  constructor(props: NodeProps) {
    this.#props = props
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'started') this.#start(context)
    else if (signal.type === 'askFailed') this.#stepFailed(signal, context)
    else if (signal.type === 'stopping') this.#folders?.release()
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'gate':
        return context.reply(message.replyTo, { gate: this.#gate as ActorRef<GateProtocol> })
      case 'peerChanged':
        return this.#peerChanged(message.brokerId, message.gate, context)
      case 'ready':
        this.#ready.push(message.replyTo)
        return this.#tellReady(context)
      case 'events':
        return this.#events.subscribe((lines) => context.reply(message.replyTo, { lines }))
      case 'status':
        return context.reply(message.replyTo, { status: JSON.stringify(this.inspect()) })
      case 'createTopics':
        return this.#createTopics(message.topics, message.replyTo, context)
      case 'topicsMade':
        return context.reply(message.carry, { faults: topicFaults(message) })
      case 'shutdown':
        return this.#shutDown(message.replyTo, context)
      case 'resign':
        return this.#askToResign(message.replyTo, context)
      case 'imageChanged':
        this.#images?.offer(message.image)
        return this.#tellLifecycle(context)
      case 'replicasPaused':
        return this.#images?.resume()
      case 'opened':
        return this.#opened(message.result, context)
      case 'lifecycleChanged':
        return this.#lifecycleChanged(message.step, message.epoch, context)
      case 'leaderChanged':
        return this.#leaderChanged(message.leaderId, message.epoch, context)
      case 'replicaFailed': {
        const error = this.#replicas?.failureOf(message)
        return error && this.#diskFailed(error, context)
      }
      case 'compacted':
        return this.#replicas?.checkpointCleanPoints()
      case 'failed':
        return context.fail(message.reason)
      case 'diskFailed':
        return this.#diskFailed(message.error, context)
      case 'lifecycleDone':
        return this.#closeReplicas(context)
      case 'replicaClosed':
        return this.#replicaClosed(undefined, context)
      case 'resigned':
        return this.#leave(message.carry, context)
      case 'checkpointDue':
        return this.#checkpoint(context)
      case 'recoveryPointDue':
        return this.#checkpointRecovery(context)
      case 'tidyDue':
        return this.#tidy(context)
      default:
        return message satisfies never
    }
  }

  #start(context: Context<Own>): void {
    const { brokerId, clusterId, dataFolder, moreDataFolders = [], address } = this.#props
    this.#folders = new DataFolders({
      files: context.doors.files,
      paths: [dataFolder, ...moreDataFolders],
      brokerId,
      clusterId,
      newDirectoryId: () => uuidFromBytes(context.random.bytes(16), 0),
    })
    const [directoryId] = this.#folders.directoryIds as [Uuid]
    const { view, gate } = startRooms(this.#props, directoryId, context)
    this.#view = view
    this.#gate = gate
    const diskFailed = context.device('diskFailed')
    const assigner = context.spawn(directoryAssignerKind, { view }, { name: 'directory-assigner' })
    this.#replicas = new Replicas({
      view,
      folders: this.#folders,
      context,
      storageFailed: (error) => void diskFailed({ error }),
      placed: (place) => void context.tell(assigner, { type: 'placed', ...place }),
      tell: (event) => this.#events.tell(event),
    })
    this.#images = new ImageIntake({
      view,
      replicas: this.#replicas,
      pause: () => context.startTimer('replicas', 0, { type: 'replicasPaused' }),
      applied: (image, before) => this.#applied(image, before, context),
    })
    const opened = context.device('opened')
    this.#acceptor = context.spawn(
      acceptorKind,
      {
        address,
        view,
        opened: (result: Address | { readonly code: string }) => void opened({ result }),
        log: (line: LogLine) => this.#events.tell({ event: 'log', broker: brokerId, line }),
      },
      { name: 'acceptor' },
    )
    context.startTimer('checkpoint', this.#every(HIGH_WATERMARK_MS), { type: 'checkpointDue' })
    context.startTimer('recoveryPoint', this.#every(RECOVERY_POINT_MS), {
      type: 'recoveryPointDue',
    })
    context.startTimer('tidy', TIDY_MS, { type: 'tidyDue' })
  }

  #leaderChanged(leaderId: number | undefined, epoch: number, context: Context<Own>): void {
    this.#controllerId = leaderId ?? -1
    if (leaderId !== undefined) this.#tellLifecycle(context)
    if (leaderId === this.#props.brokerId)
      this.#events.tell({ event: 'controller', leaderId, epoch })
  }

  #opened(result: Address | { readonly code: string }, context: Context<Own>): void {
    if ('code' in result) {
      const { host, port } = this.#props.address
      return context.fail(`cannot listen on ${host}:${port}: ${result.code}`)
    }
    this.#address = result
    const folders = this.#folders as DataFolders
    const lifecycleChanged = context.device('lifecycleChanged')
    const failed = context.device('failed')
    this.#lifecycle = context.spawn(
      lifecycleKind,
      {
        view: this.#view as LiveView,
        incarnationId: uuidFromBytes(context.random.bytes(16), 0),
        folders,
        host: this.#props.advertisedHost ?? result.host,
        port: result.port,
        registered: (epoch: number) => void lifecycleChanged({ step: 'registered', epoch }),
        caughtUp: () => void lifecycleChanged({ step: 'caughtUp', epoch: -1 }),
        unfenced: () => void lifecycleChanged({ step: 'unfenced', epoch: -1 }),
        refused: (reason: string) => void failed({ reason }),
      },
      { name: 'lifecycle' },
    )
    this.#tellLifecycle(context)
  }

  #lifecycleChanged(step: Step, epoch: number, context: Context<Own>): void {
    const view = this.#view as LiveView
    if (step === 'registered') view.brokerEpoch = epoch
    else if (step === 'caughtUp') this.#images?.begin()
    else {
      this.#isReady = true
      this.#tellReady(context)
    }
  }

  #applied(image: MetadataImage, before: MetadataImage | undefined, context: Context<Own>): void {
    const acceptor = this.#acceptor as ActorRef<AcceptorProtocol>
    if (before?.configs !== image.configs) context.tell(acceptor, { type: 'settingsChanged' })
    if (before === undefined) {
      context.tell(this.#lifecycle as ActorRef<LifecycleProtocol>, { type: 'logsLoaded' })
      return
    }
    const { brokerId } = this.#view as LiveView
    const isUp = ({ brokers }: MetadataImage) => brokers.get(brokerId)?.fenced === false
    // Earlier, clients would see a cluster without this broker, and librdkafka never refreshes an empty list of
    // brokers.
    if (isUp(image) && !isUp(before)) context.tell(acceptor, { type: 'serve' })
    for (const event of imageEvents(before, image, brokerId)) this.#events.tell(event)
    this.#tellLifecycle(context)
  }

  /**
   * It may be waiting for newer metadata, or a controller. Shutdown relies on the replicas having followed this far.
   */
  #tellLifecycle(context: Context<Own>): void {
    if (this.#lifecycle === undefined) return
    const { endOffset } = this.#images?.followed ?? (this.#view as LiveView).image
    context.tell(this.#lifecycle, { type: 'imageChanged', endOffset })
  }

  #tellReady(context: Context<Own>): void {
    if (!this.#isReady || this.#address === undefined) return
    const { host, port } = this.#address
    const report = JSON.stringify((this.#folders as DataFolders).recovered)
    for (const replyTo of this.#ready.splice(0)) context.reply(replyTo, { host, port, report })
  }

  #peerChanged(
    brokerId: number,
    gate: ActorRef<GateProtocol> | undefined,
    context: Context<Own>,
  ): void {
    const { controller } = (this.#view as LiveView).rooms
    context.tell(controller, { type: 'peerChanged', brokerId, gate })
    this.#replicas?.fetchers.gateChanged(brokerId, gate)
  }

  inspect(): NodeStatus {
    const view = this.#view as LiveView
    const { logs } = this.#replicas as Replicas
    const controllerId = this.#controllerId
    return nodeStatus(view, { controllerId, isServing: this.#isReady, logs })
  }

  #createTopics(topics: readonly NewTopic[], replyTo: TopicsReply, context: Context<Own>): void {
    const { controller } = (this.#view as LiveView).rooms
    const options = { carry: replyTo }
    const message = { type: 'decide' as const, request: topicOrder(topics) }
    context.ask(controller, message, 'topicsMade', options)
  }

  #shutDown(replyTo: EndReply, context: Context<Own>): void {
    this.#shutdown = replyTo
    const view = this.#view as LiveView
    if (this.#lifecycle === undefined) return this.#closeReplicas(context)
    view.isStopping = true
    const options = { timeoutMs: LEAVE_TIMEOUT_MS }
    context.ask(this.#lifecycle, { type: 'shutdown' }, 'lifecycleDone', options)
  }

  #closeReplicas(context: Context<Own>): void {
    const replicas = this.#replicas as Replicas
    if (this.#acceptor !== undefined) context.stop(this.#acceptor)
    replicas.coordinators.stopAll()
    this.#images?.end()
    this.#lifecycle = undefined
    replicas.stopFetching()
    const refs = [...replicas.refs]
    this.#closing = new Closing(refs.length)
    const options = { timeoutMs: CLOSE_TIMEOUT_MS }
    for (const ref of refs) context.ask(ref, { type: 'close' }, 'replicaClosed', options)
    this.#leaveClosed(context)
  }

  #replicaClosed(failure: AskFailure | undefined, context: Context<Own>): void {
    this.#closing?.ended(failure)
    this.#leaveClosed(context)
  }

  #leaveClosed(context: Context<Own>): void {
    const state = this.#closing?.state
    if (state === 'waiting') return
    if (state === 'clean') this.#replicas?.leave()
    const { endOffset } = (this.#view as LiveView).image
    if (this.#shutdown !== undefined) context.reply(this.#shutdown, { endOffset })
  }

  #askToResign(replyTo: EndReply, context: Context<Own>): void {
    const { controller } = (this.#view as LiveView).rooms
    const options = { timeoutMs: LEAVE_TIMEOUT_MS, carry: replyTo }
    context.ask(controller, { type: 'resign' }, 'resigned', options)
  }

  #leave(replyTo: EndReply, context: Context<Own>): void {
    context.reply(replyTo, { endOffset: (this.#view as LiveView).image.endOffset })
    context.stop(context.self)
  }

  /** One failed directory of several costs only its own replicas; the controller is told immediately. */
  #diskFailed(error: Error, context: Context<Own>): void {
    if (this.#replicas?.lose(error) !== true) {
      return context.fail(`${error.message}: the data directory failed`)
    }
    if (this.#lifecycle !== undefined) context.tell(this.#lifecycle, { type: 'directoryFailed' })
  }

  #stepFailed(signal: Signal<Own> & { type: 'askFailed' }, context: Context<Own>): void {
    if (signal.then === 'replicaClosed') this.#replicaClosed(signal.reason, context)
    else if (signal.then === 'lifecycleDone') this.#closeReplicas(context)
    else if (signal.then === 'resigned') this.#leave(signal.carry as EndReply, context)
    else if (signal.then === 'topicsMade')
      context.reply(signal.carry as TopicsReply, { faults: ['the controller did not answer'] })
  }

  /** Never zero: other messages must get their turn. */
  #every(setting: string): number {
    return Math.max(1, (this.#view as LiveView).settings.number(setting))
  }

  #checkpoint(context: Context<Own>): void {
    context.startTimer('checkpoint', this.#every(HIGH_WATERMARK_MS), { type: 'checkpointDue' })
    if (this.#images?.hasBegun) this.#replicas?.checkpointHighWatermarks()
  }

  #checkpointRecovery(context: Context<Own>): void {
    context.startTimer('recoveryPoint', this.#every(RECOVERY_POINT_MS), {
      type: 'recoveryPointDue',
    })
    if (this.#images?.hasBegun) this.#replicas?.checkpointRecovery()
  }

  #tidy(context: Context<Own>): void {
    this.#replicas?.removeDeleted(context.now)
    const isServing = this.#images?.hasBegun && this.#shutdown === undefined
    if (isServing) this.#replicas?.flushSealed(context.timestamp - SEALED_MS)
    context.startTimer('tidy', TIDY_MS, { type: 'tidyDue' })
  }
}

export const nodeKind: ActorKind<NodeProtocol, NodeProps> = actorKind<NodeProtocol, NodeProps>({
  name: 'node',
  create: (props: NodeProps) => new NodeActor(props),
  codec: nodeCodec,
  // Every partition may report at once.
  mailbox: { capacity: 65_536 },
  supervision: { onFailure: 'escalate' },
})
