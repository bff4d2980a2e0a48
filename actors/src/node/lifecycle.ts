// A broker's standing with the controller: registration, heartbeats, fencing, controlled shutdown (KIP-631).
// Lives on the broker's thread, spawned by the node; holds the broker's epoch.
//
//   register ──▶ epoch ──▶ caught up ──▶ logs loaded ──▶ heartbeats: fenced ──▶ unfenced ──▶ … ──▶ may stop

import type { Uuid } from '@actorlog/bytes'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import type { BrokerImage } from '@actorlog/metadata'
import { type ControllerRequest, knowsDirectories, supportedFeatures } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { BrokerHeartbeatResponse, BrokerRegistrationResponse } from '@actorlog/protocol/client'
import {
  type Actor,
  type ActorKind,
  actorKind,
  type Context,
  type MessageOf,
  type ReplyTo,
  type Signal,
} from '@actorlog/runtime'
import type { ControllerAnswer } from '../protocols/controller-protocol.ts'
import type { LifecycleProtocol } from '../protocols/lifecycle-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'
import type { DataFolders } from './data-folders.ts'

/** Backoff, doubled each time. Events that a start waits for trigger a request by themselves. */
const RETRY_MS_MIN = 16
const RETRY_MS_MAX = 64
/** An unanswered heartbeat counts as lost after this; a short session leaves time for a few. */
const ANSWER_TIMEOUT_MS = 2_000
/** A fenced broker has no session to lose, so it doubles that time whenever it passes, up to this. */
const ANSWER_TIMEOUT_MS_MAX = 8_000
/** How long a broker that may lead partitions keeps trying to hand them over; an election takes less. */
const LEAVE_MS = 3_000

/** Directory ids are random and directories are locked: a duplicate id means that one was copied by hand. */
const COPIED_DIRECTORY =
  'one of its data directories is a copy of another: both have the same directory.id'

const NO_CONTROLLER = 'no controller registered it within initial.broker.registration.timeout.ms'

/** What the node gives its life cycle, and the callbacks. */
export interface LifecycleProps {
  readonly view: BrokerView
  readonly incarnationId: Uuid
  readonly folders: Pick<
    DataFolders,
    'cordonedIds' | 'directoryIds' | 'failedIds' | 'previousBrokerEpoch'
  >
  /** As they are advertised. */
  readonly listeners: BrokerImage['listeners']
  readonly registered: (brokerEpoch: number) => void
  /** This broker has read its own registration, and with it all metadata committed before. */
  readonly caughtUp: () => void
  readonly unfenced: () => void
  /** No controller registered the broker in time, or one refused it permanently. */
  readonly refused: (reason: string) => void
}

interface Own extends LifecycleProtocol {
  registration(message: ControllerAnswer): void
  heartbeat(message: ControllerAnswer): void
  sendDue(message: object): void
  registrationOverdue(message: object): void
}

/** Registers, sends heartbeats, and requests the controlled shutdown. */
export class LifecycleActor implements Actor<Own> {
  readonly #props: LifecycleProps
  #brokerEpoch = -1
  #isCaughtUp = false
  #areLogsLoaded = false
  #isUnfenced = false
  #isAsking = false
  /** The controller has refused the levels of the broker's Kafka version: the cluster has finalized newer ones. */
  #offersNewestLevels = false
  #sentCordons = ''
  /** Something has changed since the last request. */
  #hasNews = false
  #retries = 0
  /** Requests in a row that got no answer. */
  #unanswered = 0
  #metadataEnd = 0
  #shutdown: ReplyTo<{ done: true }> | undefined
  /** When the controller last answered, or the shutdown was requested. */
  #heardAt = 0

  constructor(props: LifecycleProps) {
    this.#props = props
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'started') this.#start(context)
    else if (signal.type === 'askFailed') {
      if (signal.reason === 'deadline') this.#unanswered++
      this.#failed(context)
    }
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'sendDue':
        return this.#send(context)
      case 'registration':
        return this.#registered(message, context)
      case 'heartbeat':
        return this.#answered(message, context)
      case 'logsLoaded':
        this.#areLogsLoaded = true
        return this.#sendSoon(context)
      case 'imageChanged':
        this.#metadataEnd = message.endOffset
        this.#catchUp()
        if (this.#isWaiting || this.#hasNewCordons) this.#sendSoon(context)
        return
      case 'registrationOverdue':
        return this.#props.refused(NO_CONTROLLER)
      case 'directoryFailed':
        return this.#sendSoon(context)
      case 'shutdown':
        this.#shutdown = message.replyTo
        this.#heardAt = context.now
        if (!this.#isUnfenced && this.#unanswered > 0) return this.#leave(context)
        return this.#sendSoon(context)
      default:
        return message satisfies never
    }
  }

  #start(context: Context<Own>): void {
    // Kafka's default is a minute. Here the controllers share the process and may take as long as they need.
    const timeoutMs = this.#props.view.settings.given('initial.broker.registration.timeout.ms')
    if (timeoutMs !== undefined) {
      context.startTimer('registration', timeoutMs, { type: 'registrationOverdue' })
    }
    this.#send(context)
  }

  #send(context: Context<Own>): void {
    if (this.#isAsking) return
    this.#isAsking = true
    this.#hasNews = false
    const { rooms, settings } = this.#props.view
    const { controller } = rooms
    const sessionMs = settings.number('broker.session.timeout.ms')
    const usualMs = Math.min(ANSWER_TIMEOUT_MS, sessionMs / 3)
    const longerMs = exponentialBackoffMs(usualMs, this.#unanswered, ANSWER_TIMEOUT_MS_MAX)
    const options = { timeoutMs: this.#isUnfenced ? usualMs : longerMs }
    const isKnown = this.#brokerEpoch >= 0 && !this.#lacksDirectories
    const request = isKnown ? this.#heartbeat() : this.#registration()
    const then = isKnown ? 'heartbeat' : 'registration'
    context.ask(controller, { type: 'decide', request }, then, options)
  }

  /** True if it registered before an upgrade of `metadata.version` that added directories. */
  get #lacksDirectories(): boolean {
    const { image, brokerId } = this.#props.view
    const own = image.brokers.get(brokerId)
    const isOld = own?.epoch === this.#brokerEpoch && own.directories.length === 0
    return isOld && knowsDirectories(image)
  }

  #registration(): ControllerRequest {
    const { view, incarnationId, folders, listeners } = this.#props
    const version = this.#offersNewestLevels ? '4.4' : view.kafkaVersion
    const body = {
      brokerId: view.brokerId,
      clusterId: view.clusterId,
      incarnationId,
      listeners,
      features: supportedFeatures(version).map(({ name, minVersion, maxVersion }) => {
        return { name, minSupportedVersion: minVersion, maxSupportedVersion: maxVersion }
      }),
      rack: view.settings.text('broker.rack'),
      isMigratingZkBroker: false,
      logDirs: folders.directoryIds,
      previousBrokerEpoch: folders.previousBrokerEpoch,
    }
    return { api: 'brokerRegistration', body }
  }

  /** Until the controller knows of them, it places replicas in directories that are being emptied. */
  get #hasNewCordons(): boolean {
    return this.#isCaughtUp && this.#props.folders.cordonedIds.join() !== this.#sentCordons
  }

  #heartbeat(): ControllerRequest {
    const body = {
      brokerId: this.#props.view.brokerId,
      brokerEpoch: this.#brokerEpoch,
      currentMetadataOffset: this.#metadataEnd - 1,
      wantFence: !this.#areLogsLoaded,
      wantShutDown: this.#shutdown !== undefined,
      offlineLogDirs: this.#props.folders.failedIds,
      cordonedLogDirs: this.#isCaughtUp ? this.#props.folders.cordonedIds : null,
    }
    this.#sentCordons = body.cordonedLogDirs?.join() ?? ''
    return { api: 'brokerHeartbeat', body }
  }

  #registered({ errorCode, response }: ControllerAnswer, context: Context<Own>): void {
    this.#isAsking = false
    const body = response?.body as BrokerRegistrationResponse | undefined
    const code = errorCode === errorCodes.NONE ? (body?.errorCode ?? -1) : errorCode
    if (code === errorCodes.NONE && body !== undefined) {
      this.#brokerEpoch = body.brokerEpoch
      context.cancelTimer('registration')
      this.#props.registered(body.brokerEpoch)
      this.#catchUp()
      return this.#scheduleNext(context)
    }
    if (code === errorCodes.UNSUPPORTED_VERSION && !this.#offersNewestLevels) {
      this.#offersNewestLevels = true
      return this.#send(context)
    }
    if (code === errorCodes.INCONSISTENT_CLUSTER_ID || code === errorCodes.UNSUPPORTED_VERSION) {
      return this.#props.refused(`the controller rejected the registration: error ${code}`)
    }
    if (code === errorCodes.INVALID_REGISTRATION) return this.#props.refused(COPIED_DIRECTORY)
    this.#failed(context)
  }

  #answered({ errorCode, response }: ControllerAnswer, context: Context<Own>): void {
    this.#isAsking = false
    const body = response?.body as BrokerHeartbeatResponse | undefined
    const code = errorCode === errorCodes.NONE ? (body?.errorCode ?? -1) : errorCode
    if (code !== errorCodes.NONE || body === undefined) {
      // Another incarnation, or a controller that does not know this broker any more: register again.
      if (code === errorCodes.STALE_BROKER_EPOCH || code === errorCodes.BROKER_ID_NOT_REGISTERED) {
        this.#brokerEpoch = -1
        this.#isUnfenced = false
      }
      return this.#failed(context)
    }
    this.#heardAt = context.now
    this.#unanswered = 0
    if (!body.isFenced && !this.#isUnfenced) {
      this.#isUnfenced = true
      this.#props.unfenced()
    } else if (body.isFenced) this.#isUnfenced = false
    if (body.shouldShutDown) return this.#leave(context)
    this.#scheduleNext(context)
  }

  /** The broker's epoch is the offset of its registration, so the controller's answers add nothing (KIP-631). */
  #catchUp(): void {
    const isKnown = this.#brokerEpoch >= 0 && this.#metadataEnd > this.#brokerEpoch
    if (this.#isCaughtUp || !isKnown) return
    this.#isCaughtUp = true
    this.#props.caughtUp()
  }

  /** The next request may change something: register this broker, unfence it, or let it stop. */
  get #isWaiting(): boolean {
    const isReady = this.#areLogsLoaded || this.#brokerEpoch < 0
    return (isReady && !this.#isUnfenced) || this.#shutdown !== undefined
  }

  #failed(context: Context<Own>): void {
    this.#isAsking = false
    // Without a quorum no controller can permit the shutdown: it happens anyway.
    const timeoutMs = this.#isUnfenced ? LEAVE_MS : 0
    const isOverdue = context.now - this.#heardAt >= timeoutMs
    if (this.#shutdown !== undefined && isOverdue) return this.#leave(context)
    this.#scheduleRetry(context)
  }

  #leave(context: Context<Own>): void {
    if (this.#shutdown !== undefined) context.reply(this.#shutdown, { done: true })
    this.#shutdown = undefined
    context.cancelTimer('send')
    context.stop(context.self)
  }

  /** There is news for the controller: sent now, or after the answer in flight. */
  #sendSoon(context: Context<Own>): void {
    this.#hasNews = true
    if (this.#isAsking) return
    context.cancelTimer('send')
    this.#send(context)
  }

  #scheduleNext(context: Context<Own>): void {
    if (this.#isWaiting || this.#hasNews) return this.#scheduleRetry(context)
    this.#retries = 0
    this.#schedule(context, this.#props.view.settings.number('broker.heartbeat.interval.ms'))
  }

  #scheduleRetry(context: Context<Own>): void {
    if (this.#hasNews) return this.#send(context)
    const waitMs = exponentialBackoffMs(RETRY_MS_MIN, this.#retries, RETRY_MS_MAX)
    if (waitMs < RETRY_MS_MAX) this.#retries++
    this.#schedule(context, waitMs)
  }

  #schedule(context: Context<Own>, afterMs: number): void {
    context.startTimer('send', afterMs, { type: 'sendDue' })
  }
}

export const lifecycleKind: ActorKind<LifecycleProtocol, LifecycleProps> = actorKind<
  LifecycleProtocol,
  LifecycleProps
>({
  name: 'lifecycle',
  create: (props: LifecycleProps) => new LifecycleActor(props),
  supervision: { onFailure: 'escalate' },
})
