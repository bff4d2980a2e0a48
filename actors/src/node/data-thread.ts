// The root of a broker's second thread, and of each further one: it hosts the partitions that are placed there, with
// their coordinators, fetchers and compaction, and keeps a copy of the view. Its failure ends the whole broker.
import { patchedImage } from '@actorlog/metadata'
import {
  type Actor,
  type ActorKind,
  type ActorRef,
  actorKind,
  type Context,
  type MessageOf,
  type ReplyTo,
  type Sent,
  type Signal,
  type TellOf,
} from '@actorlog/runtime'
import type { LogLine } from '@actorlog/telemetry'
import { logCompactorKind } from '../cleaner/log-compactor.ts'
import { dataThreadCodec } from '../protocols/codecs.ts'
import type {
  DataThreadProtocol,
  DataThreadReports,
  Followed,
  RouteChange,
} from '../protocols/data-thread-protocol.ts'
import type { LiveView } from '../view/live-view.ts'
import { ThreadMeter } from '../view/thread-meter.ts'
import type { DataFolders } from './data-folders.ts'
import type { DataThreadProps } from './node-props.ts'
import { type HostMessages, ReplicaHost } from './replica-host.ts'
import { openFolders, openView, ROOT_MAILBOX } from './thread-parts.ts'

interface Own extends DataThreadProtocol, HostMessages {}

interface Attached {
  readonly node: ActorRef<DataThreadReports>
  readonly view: LiveView
  readonly folders: DataFolders
  readonly host: ReplicaHost
}

/** One further thread of a broker. */
export class DataThreadActor implements Actor<Own> {
  readonly #props: DataThreadProps
  #attached: Attached | undefined
  /** Not reported yet. */
  readonly #routes: RouteChange[] = []
  /** Waits until the replicas follow the newest image. */
  #following: { readonly replyTo: ReplyTo<Followed>; readonly begins: boolean } | undefined

  constructor(props: DataThreadProps) {
    this.#props = props
  }

  signal(signal: Signal<Own>): void {
    if (signal.type === 'askFailed') this.#attached?.host.replicaClosed(signal.reason)
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    if (message.type === 'attach') return this.#attach(message, context)
    const attached = this.#attached ?? context.fail(`'${message.type}' came before 'attach'`)
    this.#handle(message, attached, context)
    // Before the reply: the broker's root shows an image only when it knows all partitions of that.
    if (this.#routes.length > 0) {
      const from = this.#props.thread.index
      this.#report({ type: 'routesChanged', from, changes: this.#routes.splice(0) }, context)
    }
    if (this.#following === undefined || attached.host.images.isBusy) return
    const { replyTo, begins } = this.#following
    context.reply(replyTo, { recovered: begins ? attached.folders.recovered : [] })
    this.#following = undefined
  }

  #handle(
    message: MessageOf<Omit<Own, 'attach'>>,
    { view, folders, host }: Attached,
    context: Context<Own>,
  ): void {
    switch (message.type) {
      case 'follow':
        this.#following = message
        host.images.offer(patchedImage(view.image, message.patch))
        return message.begins ? host.images.begin() : undefined
      case 'brokerChanged':
        view.brokerEpoch = message.brokerEpoch
        view.isStopping = message.isStopping
        return
      case 'beginHistory':
        view.report = (event) => this.#report({ type: 'clientEvent', event }, context)
        return
      case 'routesChanged':
        for (const change of message.changes) view.route(change)
        return
      case 'peerChanged':
        return host.replicas.fetchers.peerChanged(message)
      case 'replicas':
        return context.reply(message.replyTo, {
          replicas: host.statuses,
          measures: ThreadMeter.of(context).read(view.image),
        })
      // This thread gets an image before the first one does.
      case 'awaitView':
        return context.reply(message.replyTo, {})
      case 'close':
        return host.close((isClean) => {
          const cleanPaths = isClean ? folders.checkpointClosed(host.replicas.logs) : []
          context.reply(message.replyTo, { cleanPaths })
        })
      default:
        return host.receive(message)
    }
  }

  #attach(message: MessageOf<Pick<Own, 'attach'>>, context: Context<Own>): void {
    const { node, rooms, hosts, directories } = message
    const { thread } = this.#props
    const folders = openFolders(this.#props, thread, context, directories)
    const view = openView(this.#props, thread, context, rooms)
    view.hosts = hosts
    const host = new ReplicaHost({
      view,
      folders,
      context,
      routed: (change) => void this.#routes.push(change),
      placed: (place) => this.#report({ type: 'placed', ...place }, context),
      tell: (event) => this.#report({ type: 'event', event }, context),
      lost: (path, reason) => this.#report({ type: 'directoryLost', path, reason }, context),
    })
    const log = (line: LogLine): void =>
      this.#report({ type: 'event', event: { event: 'log', broker: view.brokerId, line } }, context)
    context.spawn(logCompactorKind, { view, log }, { name: 'log-compactor' })
    this.#attached = { node, view, folders, host }
  }

  /** After a lost report, the threads would disagree for ever. */
  #report<T extends TellOf<DataThreadReports>>(
    report: Sent<DataThreadReports, T>,
    context: Context<Own>,
  ): void {
    const isTold = this.#attached !== undefined && context.tell(this.#attached.node, report)
    if (!isTold) context.fail("the broker's first thread takes no messages")
  }
}

export const dataThreadKind: ActorKind<DataThreadProtocol, DataThreadProps> = actorKind<
  DataThreadProtocol,
  DataThreadProps
>({
  name: 'data-thread',
  create: (props) => new DataThreadActor(props),
  codec: dataThreadCodec,
  mailbox: ROOT_MAILBOX,
  supervision: { onFailure: 'escalate' },
})
