// One request of a connection while it is in flight: the replies it waits for, and the memory it holds.
import type { RequestHeader } from '@actorlog/protocol'
import type { Block } from '@actorlog/runtime'
import type { ApiHandler, RoomReply, Scatter } from '../api/api.ts'
import type { RequestTimes, Stopwatch } from '../view/request-times.ts'
import type { Place } from './response-queue.ts'

/** One request in flight. */
export interface Call {
  readonly place: Place
  readonly header: RequestHeader
  readonly handler: ApiHandler
  readonly request: unknown
  readonly arrivedAt: number
  readonly times: RequestTimes
  /** Only for the sample of requests whose time is split into parts. */
  readonly stopwatch: Stopwatch | undefined
  /** Blocks of the request's records: needed until every room has replied. */
  readonly blocks: Block[]
  /** Blocks of the answer's records: needed until it is sent. */
  readonly answerBlocks: Block[]
  /** Of a produce request, for each partition in its order. */
  recordCounts: number[] | undefined
  scatter: Scatter<unknown>
  replies: RoomReply[]
  awaited: number
  /** Among the open calls of its connection; -1 when it is not one of them. */
  position: number
}

/** The position of one reply within its call. */
export interface Awaited {
  readonly call: Call
  readonly index: number
}

/** A request that has just arrived; `place` is that of its answer. */
export function newCall(
  place: Place,
  header: RequestHeader,
  handler: ApiHandler,
  request: unknown,
  arrivedAt: number,
  times: RequestTimes,
  stopwatch: Stopwatch | undefined,
): Call {
  const scatter: Scatter<unknown> = { asks: [], gather: () => ({ answer: null }) }
  return {
    place,
    header,
    handler,
    request,
    arrivedAt,
    times,
    stopwatch,
    blocks: [],
    answerBlocks: [],
    recordCounts: undefined,
    scatter,
    replies: [],
    awaited: 0,
    position: -1,
  }
}

/** Releases all blocks, and empties the list. */
export function releaseAll(blocks: Block[]): void {
  while (blocks.length > 0) blocks.pop()?.release()
}
