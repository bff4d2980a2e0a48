// The shape of a handler. It is pure: it reads the view, returns its questions to other rooms as asks, and turns their
// replies into an answer with a function.
//
//   request ──▶ scatter ──▶ an answer at once
//                      └──▶ asks ──▶ gather(replies) ──▶ an answer, or further asks

import type { EarlierPrincipal, SecurityProtocol } from '@actorlog/access'
import { assert } from '@actorlog/assert'
import type { TopicImage } from '@actorlog/metadata'
import type { AnyApi, Api } from '@actorlog/protocol'
import type { FetchRequest } from '@actorlog/protocol/client'
import type { ActorRef, AnyRef, AskOf, BaseContext, Block, ReplyOf, Sent } from '@actorlog/runtime'
import type { WaitingRecords } from '../protocols/fetch-protocol.ts'
import type { GroupShardProtocol } from '../protocols/group-shard-protocol.ts'
import type { AppendAnswer } from '../protocols/partition-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'
import type { EmptyFetches } from './empty-fetches.ts'
import type { HeartbeatIntervals } from './heartbeat-intervals.ts'

declare const replied: unique symbol

/** One ask to another room; `Reply` is the type of the answer. */
export interface RoomAsk<Reply = unknown> {
  readonly to: AnyRef
  readonly message: { readonly type: string }
  /** Milliseconds after which the reply is `undefined`; the connection's default when left out. */
  readonly timeoutMs?: number | undefined
  readonly [replied]?: Reply
}

/** What came back for an ask: the reply, or undefined when the actor is gone, overloaded or late. */
export type RoomReply = object | undefined

/** Asks to send together, and the function for all their replies, in the order of the asks. */
export interface Scatter<R> {
  readonly asks: readonly RoomAsk[]
  /** Without asks: how long a client's connection waits before it calls `gather`. */
  readonly pauseMs?: number
  gather(replies: readonly RoomReply[]): Outcome<R>
}

/** An answer, or asks. A null `answer` means that none is owed (acks=0). */
export type Outcome<R> = { readonly answer: R | null } | Scatter<R> | CloseConnection

/** The request failed, and has no answer that could say so: the connection is closed. */
export interface CloseConnection {
  readonly close: string
}

/** What a handler has done for a client, where the response does not show it. */
export interface CallerEvents {
  /** A batch is in the leader's log. `transactionalId` is given only for a batch of a transaction. */
  appended(
    topic: TopicImage,
    partition: number,
    answer: AppendAnswer,
    transactionalId?: string,
  ): void
  autoCreating(topics: readonly string[]): void
  belowMinimum(request: FetchRequest, reads: readonly WaitingRecords[]): void
}

/** The client, and the version it speaks. */
export interface Caller {
  readonly apiVersion: number
  readonly clientId: string | null
  readonly host: string
  /** Such as `User:alice`; `User:ANONYMOUS` without authentication. */
  readonly principal: string
  readonly earlier?: readonly EarlierPrincipal[] | undefined
  /** The listener that the client connected to; empty for the requests of brokers. */
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  /** The client authenticated with a delegation token; `principal` is the token's owner. */
  readonly isTokenAuthenticated: boolean
  /** Identifies the connection as long as it lives. */
  readonly connectionId: number
  /** Keeps records valid until the answer has been given, although their memory is reused. */
  keep(records: Uint8Array): Uint8Array
  /** Takes over a block that holds the answer's records, until they are sent; false when the connection is gone. */
  readonly hold: (block: Block) => boolean
  /** Records of this size or more may be regions of files. Left out: none. */
  readonly regionBytesMin?: number | undefined
  /** Reports an error answer: clients' faults are counted, and logged once. See `ClientFaults.reportError`. */
  readonly reportError: (errorCode: number, subject: string) => void
  /** Only if the broker's owner keeps a history. */
  readonly events?: CallerEvents | undefined
  /** Reads no further request of the connection for that time. */
  readonly throttle?: (ms: number) => void
  /** The time spent on this connection since the last call; measured only while a request quota is set. */
  readonly takeHandlingMs?: () => number
  /** With the timing 'fast': how long this connection's fetches wait while there is nothing to return. */
  readonly emptyFetches?: EmptyFetches | undefined
  /** With the timing 'fast': how often this connection's members send heartbeats. */
  readonly heartbeatIntervals?: HeartbeatIntervals | undefined
  /** With the timing 'fast': the coordinators of groups that are told when this connection closes. */
  readonly calledShards?: { add(shard: ActorRef<GroupShardProtocol>): void } | undefined
  /** Set by authorization, for handlers that find topics which the request does not name. Left out: all are. */
  readonly isTopicAllowed?: (name: string) => boolean
}

/** One API as this broker serves it. */
export interface ApiHandler {
  readonly api: AnyApi
  /** Served versions; Produce is advertised from 0 for the sake of older clients (KAFKA-18659). */
  readonly versions: readonly [min: number, max: number]
  readonly advertisedFrom?: number
  scatter(request: never, view: BrokerView, caller: Caller): Outcome<unknown>
  /** Called when a connection that has used this API ends. */
  closed?(view: BrokerView, connectionId: number, context: BaseContext): void
}

/** A handler with its types checked, as `api/index.ts` lists them. It serves the versions that Kafka 4.3 serves. */
export function handler<Q, QI, R, RI>(of: {
  readonly api: Api<Q, QI, R, RI>
  readonly advertisedFrom?: number
  readonly scatter: (request: Q, view: BrokerView, caller: Caller) => Outcome<RI>
  readonly closed?: NonNullable<ApiHandler['closed']>
}): ApiHandler {
  const versions = [of.api.versions[0], of.api.latestStable] as const
  return { ...of, versions }
}

/** A handler of the same API as `base`, which leaves a request to `base` by calling `usual`. */
export function overriding<Q, QI, R, RI>(
  api: Api<Q, QI, R, RI>,
  base: ApiHandler,
  scatter: (request: Q, view: BrokerView, caller: Caller, usual: () => Outcome<RI>) => Outcome<RI>,
): ApiHandler {
  assert(base.api.key === api.key, 'a handler overrides a handler of its own API')
  // `handler` has checked `base` against the types of this API.
  const usual = base.scatter as (request: Q, view: BrokerView, caller: Caller) => Outcome<RI>
  return {
    ...base,
    scatter: (request: Q, view, caller) =>
      scatter(request, view, caller, () => usual(request, view, caller)),
  }
}

/** An ask whose message and reply are checked against the protocol of the actor. */
export function roomAsk<P, T extends AskOf<P>>(
  to: ActorRef<P>,
  message: Sent<P, T>,
  timeoutMs?: number,
): RoomAsk<ReplyOf<P[T]>> {
  return { to: to as AnyRef, message: message as { readonly type: string }, timeoutMs }
}

/** The open asks of a thread are limited, and other actors need theirs: further ones of a request get no reply. */
const ASKS_MAX = 32_768

/** Sends the asks and turns all replies into an answer; without asks, answers immediately. */
export function askAll<Reply, R>(
  asks: readonly RoomAsk<Reply>[],
  gather: (replies: readonly (Reply | undefined)[]) => Outcome<R>,
): Outcome<R> {
  if (asks.length === 0) return gather([])
  if (asks.length > ASKS_MAX) {
    return askAll(asks.slice(0, ASKS_MAX), (replies) => gather(asks.map((_, at) => replies[at])))
  }
  return { asks, gather: (replies) => gather(replies as readonly (Reply | undefined)[]) }
}

/** Continues with `next` after a pause, for a handler that waits for the view to change. */
export function pause<R>(pauseMs: number, next: () => Outcome<R>): Outcome<R> {
  return { asks: [], pauseMs, gather: next }
}

/** As `askAll` for a single ask. */
export function askOne<Reply, R>(
  ask: RoomAsk<Reply>,
  gather: (reply: Reply | undefined) => Outcome<R>,
): Outcome<R> {
  return askAll([ask], ([reply]) => gather(reply))
}

/** The same outcome, but continued by `next` where it ends in an answer. */
export function mapAnswer<R>(
  outcome: Outcome<R>,
  next: (answer: R | null) => Outcome<R>,
): Outcome<R> {
  if ('answer' in outcome) return next(outcome.answer)
  if ('close' in outcome) return outcome
  return { ...outcome, gather: (replies) => mapAnswer(outcome.gather(replies), next) }
}
