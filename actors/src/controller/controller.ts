// A voter of the quorum, and its controller: active on the leader, standing by on the others. Lives on the broker's
// thread, spawned by the node; holds the cluster's metadata. `Raft` and `Controller` decide.
//
//   request ──▶ decide ──▶ records ──▶ raft: append ──▶ a majority has it ──▶ the reply is true
//                            └──▶ replay (here at once, on standbys when committed) ──▶ image ──▶ the node
import type { Uuid } from '@actorlog/bytes'
import { BrokerSettings, type KafkaVersion, NO_LAYERS, type Timing } from '@actorlog/config'
import type { NameRules } from '@actorlog/io-interfaces'
import {
  Controller,
  type Decision,
  encodeBatch,
  type MetadataImage,
  type MetadataRecord,
  metadataVersionOf,
} from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { DescribeQuorumRequest } from '@actorlog/protocol/client'
import type { RaftEffect, RaftRequest } from '@actorlog/raft'
import {
  type Actor,
  type ActorKind,
  type ActorRef,
  actorKind,
  type Context,
  type MessageOf,
  type Signal,
} from '@actorlog/runtime'
import { controllerCodec } from '../protocols/codecs.ts'
import type { ControllerProtocol } from '../protocols/controller-protocol.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import type { ControllerReports } from '../protocols/report-protocols.ts'
import { readBootstrap, writeBootstrap } from './bootstrap-file.ts'
import { controllerEndpoints } from './controller-endpoints.ts'
import {
  type DescribeReply,
  type Forwarded,
  type ForwardedAnswer,
  type ForwardMessages,
  failForwarded,
  forwardDecision,
  forwardDescription,
  forwardToLeader,
  type QuorumReply,
  replyForwarded,
  type Undecided,
} from './forwarding.ts'
import { MetadataLog } from './metadata-log.ts'
import { ParkedDecisions } from './parked-decisions.ts'
import {
  OF_BROKERS,
  PendingReplies,
  type PropagationMessages,
  undecided,
} from './pending-replies.ts'
import { type MemberMessages, QuorumMember, type Sent } from './quorum-member.ts'
import { quorumTimeouts } from './quorum-timeouts.ts'
import { type ControllerShortcuts, controllerShortcuts } from './shortcuts.ts'
import { type SnapshotKept, SnapshotTaking } from './snapshot-taking.ts'
import { type VoterReport, voterMeasures, voterReport } from './voter-report.ts'

/** The shortest interval between checks for timeouts. */
const TICK_MS_MIN = 100
/** Delayed, since a new cluster has more urgent things to write. */
const BOOTSTRAP_MS = 1_000

/** What the node gives its controller. */
export interface ControllerProps {
  readonly nodeId: number
  readonly clusterId: string
  readonly voters: readonly number[]
  /** Otherwise it is an observer. */
  readonly isController: boolean
  readonly dataFolder: string
  readonly directoryId: Uuid
  readonly diskNames?: NameRules | undefined
  /** The node's properties: name and text. */
  readonly properties: readonly (readonly [string, string])[]
  readonly timing: Timing
  readonly kafkaVersion?: KafkaVersion | undefined
  readonly reportTo: ActorRef<ControllerReports>
}

interface Own extends ControllerProtocol, MemberMessages, ForwardMessages, PropagationMessages {
  publishDue(message: object): void
  tickDue(message: object): void
  lookDue(message: object): void
  bootstrapDue(message: object): void
  parkedDue(message: object): void
  successorDue(message: object): void
  snapshotDue(message: object): void
  snapshotKept(message: SnapshotKept): void
}

/** One voter and, while it leads the quorum, the active controller. */
export class ControllerActor implements Actor<Own> {
  readonly #props: ControllerProps
  #controller: Controller | undefined
  #log: MetadataLog | undefined
  #member: QuorumMember | undefined
  #snapshots: SnapshotTaking | undefined
  #isActive = false
  /** Its directory has no bootstrap file yet. */
  #owesBootstrap = false
  #replayedTo = 0
  #published: MetadataImage | undefined
  readonly #shortcuts: ControllerShortcuts
  readonly #pending: PendingReplies
  readonly #parked: ParkedDecisions

  constructor(props: ControllerProps) {
    this.#props = props
    this.#shortcuts = controllerShortcuts(props.timing)
    this.#pending = new PendingReplies(this.#shortcuts.propagationMsMax)
    this.#parked = new ParkedDecisions(this.#shortcuts.nextControllerMs)
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'started') this.#start(context)
    else if (signal.type === 'askFailed') this.#askFailed(signal, context)
    else if (signal.type === 'stopping') this.#log?.close()
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    const member = this.#member as QuorumMember
    switch (message.type) {
      case 'decide':
        return this.#decide({ ...message, isForwarded: message.isForwarded === true }, context)
      case 'quorum':
        member.ask(message.request, message.replyTo)
        return this.#answerPropagated(context)
      case 'propagationDue':
        return this.#answerPropagated(context)
      case 'describeQuorum':
        return this.#describe(message, message.replyTo, context)
      case 'changeVoters':
        return this.#changeVoters(message.request, message.replyTo, context)
      case 'listVoters':
        return member.listVoters(message.absent)
      case 'sent':
        return member.answered(message.carry, message.parts)
      case 'forwarded':
        return this.#forwarded(message, message.carry, context)
      case 'peerChanged':
        return this.#peerChanged(message.brokerId, message.gate, context)
      case 'raftDue':
        return member.due()
      case 'syncDue':
        return member.sync()
      case 'synced':
        return member.synced(message)
      case 'publishDue':
        return this.#publish(context)
      case 'tickDue':
        // A second timer lets messages in first: after a stall of this thread, heartbeats may be waiting unread, and
        // must not count as missing.
        return context.startTimer('tick', TICK_MS_MIN, { type: 'lookDue' })
      case 'lookDue':
        return this.#tick(context)
      case 'bootstrapDue':
        return this.#writeBootstrap(context)
      case 'parkedDue':
        return this.#decideParked(context)
      case 'successorDue':
        return this.#isActive ? undefined : this.#pending.refuseAll(context)
      case 'snapshotDue':
        return this.#snapshot(context)
      case 'snapshotKept':
        return this.#snapshotKept(message, context)
      case 'measure': {
        const log = this.#log as MetadataLog
        return context.reply(message.replyTo, voterMeasures(this.#props.nodeId, member.raft, log))
      }
      case 'resign':
        this.#writeBootstrap(context)
        member.resign()
        // Its node is stopping.
        this.#pending.refuseAll(context)
        return context.reply(message.replyTo, { done: true })
      default:
        return message satisfies never
    }
  }

  inspect(): VoterReport {
    const [raft, log, controller] = [this.#member?.raft, this.#log, this.#controller]
    return voterReport(this.#props.nodeId, raft as never, log as never, controller as never)
  }

  #start(context: Context<Own>): void {
    const { nodeId, clusterId, voters, dataFolder, directoryId, properties, kafkaVersion } =
      this.#props
    const settings = new BrokerSettings({ ...NO_LAYERS, fixed: new Map(properties), kafkaVersion })
    const { timestamp, doors, now } = context
    const synced = context.device('synced', { isCompletion: true })
    const repaired = (): boolean =>
      context.tell(this.#props.reportTo, { type: 'metadataLogRepaired' })
    const log = new MetadataLog({
      files: doors.files,
      dataFolder,
      timestamp,
      settings,
      synced,
      repaired,
    })
    const image = log.takeBeginning()
    const isNew = log.endOffset === 0 && log.quorumState === undefined
    const bootstrap = readBootstrap(doors.files, dataFolder)
    this.#owesBootstrap = isNew && bootstrap === undefined
    if (this.#owesBootstrap) context.startTimer('bootstrap', BOOTSTRAP_MS, { type: 'bootstrapDue' })
    this.#log = log
    this.#controller = new Controller({
      nodeId,
      clusterId,
      draw: context.random,
      settings,
      image,
      bootstrap,
      diskNames: this.#props.diskNames,
    })
    this.#replayedTo = image.endOffset
    this.#snapshots = new SnapshotTaking(
      log,
      settings,
      now,
      context.device('snapshotKept', { isCompletion: true }),
    )
    const events = {
      committed: (highWatermark: number) => this.#commit(highWatermark, context),
      restored: (image: MetadataImage) => this.#restore(image, context),
      activated: () => this.#activate(context),
      roleChanged: (role: RaftEffect<never> & { type: 'changeRole' }) =>
        this.#roleChanged(role, context),
    }
    // As in Kafka, this setting means that the voters are kept in the log instead of the configuration.
    const listsVoters = settings.list('controller.quorum.bootstrap.servers').length > 0
    const { voters: listed } = log
    const endpoints = controllerEndpoints(settings, { nodeId, voters, listed, host: 'localhost' })
    const joins = this.#props.isController && settings.flag('controller.quorum.auto.join.enable')
    const who = { nodeId, clusterId, voters, directoryId, listsVoters, endpoints, joins }
    const { hasFixedTimeouts } = this.#shortcuts
    const options = { ...who, timeouts: quorumTimeouts(settings), hasFixedTimeouts }
    this.#member = new QuorumMember(options, log, events, context)
    this.#member.start()
    context.atTurnEnd({ type: 'publishDue' })
  }

  #writeBootstrap({ doors, timestamp }: Context<Own>): void {
    const { dataFolder, kafkaVersion } = this.#props
    if (this.#owesBootstrap) writeBootstrap(doors.files, dataFolder, timestamp, kafkaVersion)
    this.#owesBootstrap = false
  }

  #decide(asked: Undecided, context: Context<Own>): void {
    const { request, replyTo } = asked
    if (!this.#isActive) {
      const gate = asked.isForwarded ? undefined : this.#member?.leaderGate
      if (gate === undefined) return this.#park(asked, context)
      return forwardDecision(asked, { gate, from: this.#props.nodeId }, context)
    }
    if (this.#pending.isFull) {
      return context.reply(replyTo, undecided(errorCodes.REQUEST_TIMED_OUT))
    }
    const controller = this.#controller as Controller
    // Each broker has its thread and directory to itself: a registration proves that all earlier incarnations are dead.
    if (request.api === 'brokerRegistration') this.#lost(request.body.brokerId)
    const { now, timestamp } = context
    const at = { now, timestamp, nextOffset: (this.#log as MetadataLog).endOffset }
    const { records, reply } = controller.decide(request, at) as Decision
    if (records.length > 0 && !this.#append(records, context)) {
      return context.reply(replyTo, undecided(errorCodes.NOT_CONTROLLER))
    }
    const { endOffset, lastEpoch: epoch } = this.#log as MetadataLog
    this.#pending.add({ asked, response: reply, endOffset, epoch })
    this.#answerCommitted(context)
  }

  /** Waits if a decision is near: a leader is about to become active, and others may learn of a leader. */
  #park(asked: Undecided, context: Context<Own>): void {
    const { isForwarded, replyTo } = asked
    const mayWait = !isForwarded || this.#member?.raft.role === 'leader'
    if (mayWait && this.#parked.park(asked, context)) return
    const { NOT_CONTROLLER, NOT_LEADER_OR_FOLLOWER } = errorCodes
    context.reply(replyTo, undecided(isForwarded ? NOT_LEADER_OR_FOLLOWER : NOT_CONTROLLER))
  }

  #decideParked(context: Context<Own>): void {
    const isKnown = this.#isActive || this.#member?.leaderGate !== undefined
    for (const parked of this.#parked.take(isKnown, context)) this.#decide(parked, context)
  }

  /** False when too many appends wait for the voters: nothing was decided. */
  #append(records: readonly MetadataRecord[], context: Context<Own>): boolean {
    const controller = this.#controller as Controller
    const log = this.#log as MetadataLog
    const version = metadataVersionOf(controller.image)
    const batch = encodeBatch(records, version, context.timestamp)
    const member = this.#member as QuorumMember
    if (!member.append(batch, records.length)) return false
    controller.replay({ records, endOffset: log.endOffset, epoch: member.raft.epoch })
    this.#replayedTo = log.endOffset
    return true
  }

  /** Only the active controller has timeouts; the timer is set for the earliest. */
  #tick(context: Context<Own>, isOfDeath = false): void {
    if (!this.#isActive) return
    const controller = this.#controller as Controller
    const log = this.#log as MetadataLog
    // An idle controller appends nothing, and must still notice in time to put its log right.
    log.repair(context.timestamp)
    const at = { now: context.now, nextOffset: log.endOffset }
    const records = isOfDeath ? controller.fenceLost() : controller.tick(at)
    if (records.length > 0) this.#append(records, context)
    const afterMs = Math.max(0, controller.tickDueAt(context.now) - context.now)
    context.startTimer('tick', afterMs, { type: 'tickDue' })
  }

  #changeVoters(request: RaftRequest, replyTo: QuorumReply, context: Context<Own>): void {
    const member = this.#member as QuorumMember
    const gate = member.raft.role === 'leader' ? undefined : member.leaderGate
    if (gate === undefined) return member.ask(request, replyTo)
    forwardToLeader(request, replyTo, { gate, from: this.#props.nodeId }, context)
  }

  #describe(
    { request, isForwarded }: { request: DescribeQuorumRequest; isForwarded?: boolean | undefined },
    replyTo: DescribeReply,
    context: Context<Own>,
  ): void {
    const { raft } = this.#member as QuorumMember
    const gate =
      raft.role === 'leader' || isForwarded === true ? undefined : this.#member?.leaderGate
    if (gate === undefined) {
      const response = raft.describeQuorum(request, context.now, context.timestamp)
      return context.reply(replyTo, { response })
    }
    forwardDescription(request, replyTo, { gate, from: this.#props.nodeId }, context)
  }

  #askFailed(signal: Signal<Own> & { type: 'askFailed' }, context: Context<Own>): void {
    if (signal.then === 'sent') return this.#member?.unanswered(signal.carry as Sent)
    const isGone = signal.reason === 'dead'
    const carry = signal.carry as Forwarded
    if (carry.type === 'decide' && this.#repeats(carry.undecided))
      return this.#park(carry.undecided, context)
    const code = isGone ? errorCodes.NOT_CONTROLLER : errorCodes.REQUEST_TIMED_OUT
    failForwarded(code, carry, context)
  }

  #forwarded(answer: ForwardedAnswer, carry: Forwarded, context: Context<Own>): void {
    const isLost = answer.errorCode === errorCodes.NOT_CONTROLLER
    if (isLost && carry.type === 'decide' && this.#repeats(carry.undecided))
      return this.#park(carry.undecided, context)
    const left = replyForwarded(answer, carry, context)
    if (left !== undefined) this.#park(left, context)
  }

  /** Whether a request goes to the next controller although the last one may have decided it. */
  #repeats({ request }: Undecided): boolean {
    return !this.#shortcuts.decidesOnce && !OF_BROKERS.has(request.api)
  }

  #peerChanged(
    brokerId: number,
    gate: ActorRef<GateProtocol> | undefined,
    context: Context<Own>,
  ): void {
    if (gate === undefined) this.#lost(brokerId)
    this.#member?.peerChanged(brokerId, gate)
    if (gate === undefined && this.#shortcuts.noticesDeaths) this.#tick(context, true)
  }

  /** Ends the session of a broker that is known to be dead. */
  #lost(brokerId: number): void {
    if (this.#shortcuts.noticesDeaths) this.#controller?.lost(brokerId)
  }

  #commit(highWatermark: number, context: Context<Own>): void {
    const controller = this.#controller as Controller
    const log = this.#log as MetadataLog
    log.highWatermark = highWatermark
    if (this.#replayedTo < highWatermark) {
      // One by one: after a start there may be hundreds of thousands.
      for (const batch of log.batches(this.#replayedTo, highWatermark)) {
        controller.replay(batch)
        controller.commit(batch.endOffset)
      }
      this.#replayedTo = highWatermark
    }
    controller.commit(highWatermark)
    this.#answerCommitted(context)
    context.atTurnEnd({ type: 'publishDue' })
  }

  #answerCommitted(context: Context<Own>): void {
    const { endOffset } = (this.#controller as Controller).committed
    const log = this.#log as MetadataLog
    const endOf = (epoch: number): number => log.endOffsetForEpoch(epoch)?.endOffset ?? 0
    for (const asked of this.#pending.answer(endOffset, endOf, context)) this.#park(asked, context)
    this.#answerPropagated(context)
  }

  #answerPropagated(context: Context<Own>): void {
    if (!this.#pending.isPropagating) return
    const member = this.#member as QuorumMember
    let propagated = Number.POSITIVE_INFINITY
    for (const [id, { fenced }] of (this.#controller as Controller).committed.brokers) {
      if (id === this.#props.nodeId || fenced || !member.isConnectedTo(id)) continue
      propagated = Math.min(propagated, member.raft.highWatermarkOf(id))
    }
    this.#pending.answerPropagated(propagated, context)
  }

  #activate(context: Context<Own>): void {
    this.#isActive = true
    const controller = this.#controller as Controller
    const at = { now: context.now, nextOffset: (this.#log as MetadataLog).endOffset }
    const records = controller.activate(at)
    if (records.length > 0) this.#append(records, context)
    context.trace('active controller')
    // Activation grants every broker a whole session, even those known to be dead: those are marked as lost again.
    for (const id of controller.image.brokers.keys()) {
      if (id !== this.#props.nodeId && !this.#member?.isConnectedTo(id)) this.#lost(id)
    }
    this.#tick(context)
  }

  #roleChanged(effect: RaftEffect<never> & { type: 'changeRole' }, context: Context<Own>): void {
    if (effect.role !== 'leader' && this.#isActive) {
      this.#isActive = false
      const controller = this.#controller as Controller
      controller.deactivate()
      this.#replayedTo = controller.image.endOffset
      this.#pending.resigned(context)
      const { decidesOnce, nextControllerMs } = this.#shortcuts
      if (decidesOnce) context.startTimer('successor', nextControllerMs, { type: 'successorDue' })
      else for (const asked of this.#pending.takeAll()) this.#park(asked, context)
    }
    // A leader may be known now, and requests wait for one.
    context.atTurnEnd({ type: 'publishDue' })
    // A replica that led before its restart no longer leads, whatever its quorum state says.
    const leaderId = effect.role === 'resigned' ? undefined : effect.leaderId
    context.tell(this.#props.reportTo, { type: 'leaderChanged', leaderId, epoch: effect.epoch })
  }

  /** The leader's snapshot replaces everything that was replayed here. */
  #restore(image: MetadataImage, context: Context<Own>): void {
    // A snapshot does not show which decisions it holds.
    this.#pending.refuseAll(context)
    this.#snapshots?.giveUp()
    ;(this.#controller as Controller).restore(image)
    this.#replayedTo = image.endOffset
  }

  #publish(context: Context<Own>): void {
    this.#decideParked(context)
    const { committed } = this.#controller as Controller
    if (committed === this.#published) return
    const isTold = context.tell(this.#props.reportTo, { type: 'imageChanged', image: committed })
    if (isTold) this.#published = committed
    else context.startTimer('publish', TICK_MS_MIN, { type: 'publishDue' })
    this.#snapshotLater(context)
  }

  #snapshot(context: Context<Own>): void {
    const { committed } = this.#controller as Controller
    ;(this.#snapshots as SnapshotTaking).step(committed, context.now)
    this.#snapshotLater(context)
  }

  #snapshotKept({ error }: SnapshotKept, context: Context<Own>): void {
    if (error === undefined) (this.#log as MetadataLog).clean(context.timestamp)
    else context.count('metadata.snapshotFailed')
    this.#snapshotLater(context)
  }

  #snapshotLater(context: Context<Own>): void {
    const { committed } = this.#controller as Controller
    const dueAt = (this.#snapshots as SnapshotTaking).dueAt(committed)
    if (dueAt === Number.POSITIVE_INFINITY) return
    context.startTimer('snapshot', Math.max(0, dueAt - context.now), { type: 'snapshotDue' })
  }
}

export const controllerKind: ActorKind<ControllerProtocol, ControllerProps> = actorKind<
  ControllerProtocol,
  ControllerProps
>({
  name: 'controller',
  create: (props: ControllerProps) => new ControllerActor(props),
  codec: controllerCodec,
  mailbox: { capacity: 16_384 },
  supervision: { onFailure: 'escalate' },
})
