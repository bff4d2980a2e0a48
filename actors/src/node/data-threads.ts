// A broker's further threads, as its root directs them. They get each image first, and the first thread shows it only
// when all of them follow it. So no request that was routed by an image can overtake that image, and every partition
// and coordinator of the image that clients see is there.
//
//   offer ─▶ a patch to each thread ─▶ their routes, their replies ─▶ shown here ─▶ the newest image since
import { EMPTY_IMAGE, imagePatch, type MetadataImage } from '@actorlog/metadata'
import type { ActorRef, Context, MessageOf, ReplyTo, Sent, TellOf } from '@actorlog/runtime'
import type {
  DataThreadProtocol,
  Followed,
  RouteChange,
  SharedReports,
  ThreadReplicas,
} from '../protocols/data-thread-protocol.ts'
import type { HostProtocol } from '../protocols/host-protocol.ts'
import type { LiveView } from '../view/live-view.ts'
import { LOGS_TIMEOUT_MS } from './replica-host.ts'

type Thread = ActorRef<DataThreadProtocol>
type Closed = { readonly cleanPaths: readonly string[] }

/** The messages that the root passes on to `receive`. If one of these asks fails, so must the root. */
export interface DataThreadsMessages
  extends Pick<SharedReports, 'routesChanged'>,
    Pick<HostProtocol, 'awaitView'> {
  threadFollows(message: Followed & { readonly carry: Replies<Followed> }): void
  threadListed(message: ThreadReplicas & { readonly carry: Replies<ThreadReplicas> }): void
  threadClosed(message: Closed & { readonly carry: Replies<Closed> }): void
  routesDue(message: object): void
  viewDue(message: object): void
}

/** The threads, and what the first one does after them. */
export interface DataThreadsOptions {
  readonly threads: readonly Thread[]
  readonly view: LiveView
  readonly context: Context<DataThreadsMessages>
  /** The other threads follow this image. */
  readonly show: (image: MetadataImage) => void
  /** They have opened their replicas. */
  readonly begin: () => void
}

/** With no further threads, everything happens immediately. */
export class DataThreads {
  /** The reports of their logs that needed recovery at the start. */
  recovered: readonly object[] = []
  readonly #options: DataThreadsOptions
  readonly #threads: readonly Thread[]
  readonly #context: Context<DataThreadsMessages>
  #newest: MetadataImage = EMPTY_IMAGE
  #sent: MetadataImage = EMPTY_IMAGE
  #shown: MetadataImage = EMPTY_IMAGE
  #isSending = false
  #owesBegin = false
  /** Of the first thread, not passed on yet. */
  readonly #routes: RouteChange[] = []
  /** `endOffset` is undefined until the controller has had its turn to publish. */
  #waiting: { readonly replyTo: ReplyTo<object>; endOffset?: number }[] = []

  constructor(options: DataThreadsOptions) {
    this.#options = options
    this.#threads = options.threads
    this.#context = options.context
  }

  /** Every image is newer than all before it. */
  offer(image: MetadataImage): void {
    this.#newest = image
    if (this.#threads.length > 0) this.#send()
    else this.#show(image)
  }

  /** The broker has caught up with the metadata: its replicas may be opened. */
  begin(): void {
    if (this.#threads.length === 0) return this.#options.begin()
    this.#owesBegin = true
    this.#send()
  }

  /** An actor of the first thread has started or stopped. */
  routed(change: RouteChange): void {
    if (this.#threads.length === 0) return
    this.#routes.push(change)
    this.#context.atTurnEnd({ type: 'routesDue' })
  }

  /** After a lost message the threads would disagree for ever, so the broker fails. */
  tell<T extends TellOf<DataThreadProtocol>>(
    message: Sent<DataThreadProtocol, T>,
    threads: readonly Thread[] = this.#threads,
  ): void {
    for (const thread of threads) {
      if (!this.#context.tell(thread, message)) this.#context.fail('a thread takes no messages')
    }
  }

  /** Collects the replicas of all further threads. */
  listReplicas(done: (threads: readonly ThreadReplicas[]) => void): void {
    const options = this.#gather<ThreadReplicas>(done)
    for (const thread of this.#threads) {
      this.#context.ask(thread, { type: 'replicas' }, 'threadListed', options)
    }
  }

  /** Closes their logs; `done` learns in which directories none of them needs recovery. */
  close(done: (isClean: (path: string) => boolean) => void): void {
    this.#owesBegin = false
    const options = this.#gather<Closed>((all) => {
      done((path) => all.every(({ cleanPaths }) => cleanPaths.includes(path)))
    })
    for (const thread of this.#threads) {
      this.#context.ask(thread, { type: 'close' }, 'threadClosed', options)
    }
  }

  receive(message: MessageOf<DataThreadsMessages>): void {
    switch (message.type) {
      case 'threadFollows':
        return message.carry.take(message)
      case 'threadListed':
        return message.carry.take(message)
      case 'threadClosed':
        return message.carry.take(message)
      case 'routesChanged':
        for (const change of message.changes) this.#options.view.route(change)
        return this.#passOn(message.from, message.changes)
      case 'routesDue':
        return this.#passOn(0, this.#routes.splice(0))
      case 'awaitView':
        // The controller replies first, and publishes the image at the end of the same turn.
        this.#waiting.push({ replyTo: message.replyTo })
        return this.#context.startTimer('view', 0, { type: 'viewDue' })
      case 'viewDue':
        for (const waiter of this.#waiting) waiter.endOffset ??= this.#newest.endOffset
        return this.#answerWaiting()
      default:
        return message satisfies never
    }
  }

  #send(): void {
    const [image, begins] = [this.#newest, this.#owesBegin]
    if (this.#isSending || (image === this.#sent && !begins)) return
    const patch = imagePatch(this.#sent, image)
    this.#sent = image
    this.#isSending = true
    const options = this.#gather<Followed>((all) => {
      if (begins) this.recovered = all.flatMap(({ recovered }) => recovered)
      this.#isSending = false
      if (image !== this.#shown) this.#show(image)
      // Unless the broker has begun to close meanwhile.
      if (begins && this.#owesBegin) {
        this.#owesBegin = false
        this.#options.begin()
      }
      this.#send()
    })
    for (const thread of this.#threads) {
      this.#context.ask(thread, { type: 'follow', patch, begins }, 'threadFollows', options)
    }
  }

  #show(image: MetadataImage): void {
    this.#shown = image
    this.#options.show(image)
    if (this.#waiting.length > 0) this.#answerWaiting()
  }

  #answerWaiting(): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const waiter of waiting) {
      const { replyTo, endOffset = Number.POSITIVE_INFINITY } = waiter
      if (endOffset <= this.#shown.endOffset) this.#context.reply(replyTo, {})
      else this.#waiting.push(waiter)
    }
  }

  #passOn(from: number, changes: readonly RouteChange[]): void {
    const others = this.#threads.filter((_, at) => at + 1 !== from)
    this.tell({ type: 'routesChanged', from, changes }, others)
  }

  /** The options of one ask to every thread. */
  #gather<Reply>(done: (replies: readonly Reply[]) => void): {
    readonly timeoutMs: number
    readonly carry: Replies<Reply>
  } {
    if (this.#threads.length === 0) done([])
    return { timeoutMs: LOGS_TIMEOUT_MS, carry: new Replies(this.#threads.length, done) }
  }
}

/** Collects one reply of each thread. */
class Replies<Reply> {
  readonly #replies: Reply[] = []
  readonly #count: number
  readonly #done: (replies: readonly Reply[]) => void

  constructor(count: number, done: (replies: readonly Reply[]) => void) {
    this.#count = count
    this.#done = done
  }

  take(reply: Reply): void {
    if (this.#replies.push(reply) === this.#count) this.#done(this.#replies)
  }
}
