// Requests that reached a controller which is not active: forwarded once, to the leader's gate, and its answer returned
// to the caller.
import type { ControllerRequest, ControllerResponse } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { DescribeQuorumRequest, DescribeQuorumResponse } from '@actorlog/protocol/client'
import type { RaftRequest, RaftResponse } from '@actorlog/raft'
import type { ActorRef, BaseContext, Context, ReplyTo } from '@actorlog/runtime'
import type { ControllerAnswer } from '../protocols/controller-protocol.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import { type GateRequest, gateAnswer, gateRequest } from '../protocols/gate-request.ts'

/** How long a forwarded decision may take. */
const FORWARD_TIMEOUT_MS = 10_000

export type DecideReply = ReplyTo<ControllerAnswer>
export type QuorumReply = ReplyTo<{ readonly response: RaftResponse }>
export type DescribeReply = ReplyTo<{ readonly response: DescribeQuorumResponse | undefined }>

/** A request that is certain not to have been decided. */
export interface Undecided {
  readonly request: ControllerRequest
  /** Came from another broker: not forwarded again. */
  readonly isForwarded: boolean
  readonly replyTo: DecideReply
  /** When it stops waiting for a controller, once it does. */
  readonly dueAt?: number
}

/** The original request, while the leader is asked. */
export type Forwarded =
  | { readonly type: 'decide'; readonly undecided: Undecided }
  | { readonly type: 'describeQuorum'; readonly replyTo: DescribeReply }
  | { readonly type: 'quorum'; readonly replyTo: QuorumReply; readonly api: RaftRequest['api'] }

/** The leader's answer, as its gate gives it. */
export interface ForwardedAnswer {
  readonly errorCode: number
  readonly parts: readonly Uint8Array[]
}

/** The message with which the leader's answer arrives. */
export interface ForwardMessages {
  forwarded(message: ForwardedAnswer & { readonly carry: Forwarded }): void
}

type ForwardContext = Context<ForwardMessages>
type Gate = ActorRef<GateProtocol>

export function forwardDecision(
  undecided: Undecided,
  to: { readonly gate: Gate; readonly from: number },
  context: ForwardContext,
): void {
  const { api, body } = undecided.request
  send(to.gate, gateRequest(api, to.from, body), { type: 'decide', undecided }, context)
}

export function forwardDescription(
  request: DescribeQuorumRequest,
  replyTo: DescribeReply,
  to: { readonly gate: Gate; readonly from: number },
  context: ForwardContext,
): void {
  const message = gateRequest('describeQuorum', to.from, request)
  send(to.gate, message, { type: 'describeQuorum', replyTo }, context)
}

/** For requests that only the quorum's leader can answer. */
export function forwardToLeader(
  request: RaftRequest,
  replyTo: QuorumReply,
  to: { readonly gate: Gate; readonly from: number },
  context: ForwardContext,
): void {
  const message = gateRequest(request.api, to.from, request.body)
  send(to.gate, message, { type: 'quorum', replyTo, api: request.api }, context)
}

/**
 * Returns the leader's answer, or its refusal, to the original caller. The result is a request that is certain to be
 * undecided, because the broker asked does not lead; one that may have been decided must not be decided twice.
 */
export function replyForwarded(
  { errorCode, parts }: ForwardedAnswer,
  carry: Forwarded,
  context: BaseContext,
): Undecided | undefined {
  const isElsewhere = errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER
  if (isElsewhere && carry.type === 'decide') return carry.undecided
  if (errorCode !== errorCodes.NONE) failForwarded(errorCode, carry, context)
  else if (carry.type === 'describeQuorum') {
    const response = gateAnswer('describeQuorum', parts) as DescribeQuorumResponse
    context.reply(carry.replyTo, { response })
  } else if (carry.type === 'quorum') {
    const { api, replyTo } = carry
    context.reply(replyTo, { response: { api, body: gateAnswer(api, parts) } as RaftResponse })
  } else {
    const { request, replyTo } = carry.undecided
    const { api } = request
    // The data of an envelope is decoded as a view, and outlives this message.
    const owned = api === 'envelope' ? parts.map((part) => new Uint8Array(part)) : parts
    const response = { api, body: gateAnswer(api, owned) } as ControllerResponse
    context.reply(replyTo, { errorCode, response })
  }
  return undefined
}

/** There was no answer. */
export function failForwarded(errorCode: number, carry: Forwarded, context: BaseContext): void {
  if (carry.type === 'quorum') {
    const body = { throttleTimeMs: 0, errorCode, errorMessage: null }
    return context.reply(carry.replyTo, { response: { api: carry.api, body } as RaftResponse })
  }
  if (carry.type === 'describeQuorum') context.reply(carry.replyTo, { response: undefined })
  else context.reply(carry.undecided.replyTo, { errorCode, response: undefined })
}

function send(gate: Gate, message: GateRequest, carry: Forwarded, context: ForwardContext): void {
  const options = { timeoutMs: FORWARD_TIMEOUT_MS, carry }
  context.ask(gate, message, 'forwarded', options)
}
