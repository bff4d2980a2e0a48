// Takes the calls of one broker to the share coordinators: finds the coordinator of each, creates __share_group_state
// when it is missing, and retries until a deadline while a coordinator is loading, moving or down.
import { errorCodes } from '@actorlog/protocol'
import {
  type Actor,
  type ActorKind,
  actorKind,
  type Context,
  type MessageOf,
  type ReplyTo,
  type Signal,
} from '@actorlog/runtime'
import {
  isUnavailable,
  type StateCall,
  type StateResult,
  stateResult,
} from '@actorlog/share-groups'
import { sharePersisterCodec } from '../protocols/codecs.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import { gateAnswer, gateRequest } from '../protocols/gate-request.ts'
import {
  PERSIST_MS,
  SHARE_STATE_TOPIC,
  type SharePersisterProtocol,
} from '../protocols/share-protocols.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { shareCoordinatorOf, shareStateTopic } from './share-view.ts'

const MAILBOX_CAPACITY = 16_384
/** Calls at coordinators, and calls that wait to be sent; beyond the latter, new ones are refused. */
const IN_FLIGHT_MAX = 1024
const WAITING_MAX = 200_000
const RETRY_MS = 50
/** A coordinator replies within its write timeout, 5 s by default; a silent one is probably gone. */
const ATTEMPT_MS = 7_000
const CREATE_TIMEOUT_MS = 1_000
const UNAVAILABLE = stateResult(
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  'The share coordinator is not available.',
)

/** The APIs between brokers, by the names in `gate-apis.ts`. */
const API_NAMES: Readonly<Record<StateCall['api'], string>> = {
  initialize: 'initializeShareGroupState',
  read: 'readShareGroupState',
  write: 'writeShareGroupState',
  delete: 'deleteShareGroupState',
  summary: 'readShareGroupStateSummary',
}

/** What the node gives its persister. */
export interface SharePersisterProps {
  readonly view: BrokerView
}

/** The calls of one ask. */
interface Job {
  readonly replyTo: ReplyTo<{ readonly results: readonly StateResult[] }>
  readonly results: StateResult[]
  readonly deadline: number
  left: number
}

interface Task {
  readonly job: Job
  readonly index: number
  readonly call: StateCall
}

/** What the responses of all five APIs have in common. */
interface StateResponse {
  readonly results: readonly { readonly partitions: readonly Partial<StateResult>[] }[]
}

interface Own extends SharePersisterProtocol {
  answered(message: { readonly result: StateResult; readonly carry: Task }): void
  forwarded(message: ReturnType<GateProtocol['request']> & { readonly carry: Task }): void
  created(message: object): void
  retryDue(message: object): void
}

/** The client of the share coordinators. */
export class SharePersisterActor implements Actor<Own> {
  readonly #view: BrokerView
  /** In order of arrival. */
  readonly #ready = new Set<Task>()
  #delayed: Task[] = []
  #inFlight = 0
  #isCreating = false

  constructor({ view }: SharePersisterProps) {
    this.#view = view
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type !== 'askFailed') return
    if (signal.then === 'created') this.#isCreating = false
    else this.#answered(signal.carry as Task, UNAVAILABLE, context)
    this.#sendReady(context)
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'persist':
        this.#accept(message.calls, message.replyTo, context)
        break
      case 'answered':
        this.#answered(message.carry, message.result, context)
        break
      case 'forwarded':
        this.#answered(message.carry, resultOf(message.carry.call, message), context)
        break
      case 'created':
        this.#isCreating = false
        break
      case 'retryDue':
        for (const task of this.#delayed) this.#ready.add(task)
        this.#delayed = []
        break
      default:
        message satisfies never
    }
    this.#sendReady(context)
  }

  #accept(calls: readonly StateCall[], replyTo: Job['replyTo'], context: Context<Own>): void {
    const results = calls.map(() => UNAVAILABLE)
    const isFull = this.#ready.size + this.#delayed.length + calls.length > WAITING_MAX
    if (calls.length === 0 || isFull) return context.reply(replyTo, { results })
    const job = { replyTo, results, deadline: context.now + PERSIST_MS, left: calls.length }
    for (const [index, call] of calls.entries()) this.#ready.add({ job, index, call })
  }

  #sendReady(context: Context<Own>): void {
    for (const task of this.#ready) {
      if (this.#inFlight >= IN_FLIGHT_MAX) return
      this.#ready.delete(task)
      if (context.now >= task.job.deadline) this.#finish(task, UNAVAILABLE, context)
      else if (this.#send(task, context)) this.#inFlight += 1
      else this.#retryLater(task, context)
    }
  }

  /** False if there is no coordinator to send it to. */
  #send(task: Task, context: Context<Own>): boolean {
    const view = this.#view
    const { call } = task
    const found = shareCoordinatorOf(view, call)
    const options = { carry: task, timeoutMs: ATTEMPT_MS }
    if (found === undefined) {
      this.#createTopic(context)
      return false
    }
    if (found.brokerId === view.brokerId) {
      const coordinator = view.coordinator(SHARE_STATE_TOPIC, found.index)
      if (coordinator !== undefined)
        context.ask(coordinator, { type: 'stateCall', call }, 'answered', options)
      return coordinator !== undefined
    }
    const gate = view.gate(found.brokerId)
    if (gate === undefined) return false
    // A call has the fields of its API's partition; a summary's leader epoch is not checked.
    const topics = [{ topicId: call.topicId, partitions: [{ leaderEpoch: -1, ...call }] }]
    const request = gateRequest(API_NAMES[call.api], view.brokerId, {
      groupId: call.groupId,
      topics,
    })
    context.ask(gate, request, 'forwarded', options)
    return true
  }

  #answered(task: Task, result: StateResult, context: Context<Own>): void {
    this.#inFlight -= 1
    // The coordinator's broker may not know a new topic yet.
    const isEarly =
      result.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION && this.#exists(task.call)
    if (isUnavailable(result) || isEarly) this.#retryLater(task, context)
    else this.#finish(task, result, context)
  }

  #exists({ topicId, partition }: StateCall): boolean {
    return this.#view.image.topics.get(topicId)?.partitions[partition] !== undefined
  }

  #retryLater(task: Task, context: Context<Own>): void {
    if (this.#delayed.push(task) === 1) context.startTimer('retry', RETRY_MS, { type: 'retryDue' })
  }

  #finish({ job, index }: Task, result: StateResult, context: Context<Own>): void {
    job.results[index] = result
    job.left -= 1
    if (job.left === 0) context.reply(job.replyTo, { results: job.results })
  }

  #createTopic(context: Context<Own>): void {
    if (this.#isCreating) return
    this.#isCreating = true
    const body = {
      topics: [shareStateTopic(this.#view)],
      timeoutMs: CREATE_TIMEOUT_MS,
      validateOnly: false,
    }
    const request = { api: 'createTopics', body } as const
    context.ask(this.#view.rooms.controller, { type: 'decide', request }, 'created', {
      timeoutMs: CREATE_TIMEOUT_MS,
    })
  }
}

function resultOf(
  call: StateCall,
  { errorCode, parts }: ReturnType<GateProtocol['request']>,
): StateResult {
  if (errorCode !== errorCodes.NONE) return UNAVAILABLE
  const { results } = gateAnswer(API_NAMES[call.api], parts) as StateResponse
  // There are no results for an empty group id.
  return { ...stateResult(errorCodes.INVALID_GROUP_ID), ...results[0]?.partitions[0] }
}

export const sharePersisterKind: ActorKind<SharePersisterProtocol, SharePersisterProps> = actorKind<
  SharePersisterProtocol,
  SharePersisterProps
>({
  name: 'share-persister',
  create: (props) => new SharePersisterActor(props),
  codec: sharePersisterCodec,
  mailbox: { capacity: MAILBOX_CAPACITY },
})
