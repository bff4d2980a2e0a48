// The partitions that are fetched from one leader, and what the next request must say of them. Pure. Many partitions
// get a session (KIP-227): the broker remembers them, and requests and responses name only those that have changed.

import { ZERO_UUID } from '@actorlog/bytes'
import type { FetchResponse } from '@actorlog/protocol/client'
import type { ClusterView } from '../wire/cluster-view.ts'
import { placeOf } from './assigned.ts'
import { type Asked, type FetchContent, noSession } from './fetch-exchange.ts'
import type { PartitionFlow } from './partition-flow.ts'

/** A broker has a limited number of sessions, which few partitions or a short read would take for no gain. */
const partitionsMin = 32
const fetchesWithoutSession = 2
/** With so many partitions, a second request that names them all costs more than a session. */
const partitionsForSessionAtOnce = 128
const epochMax = 2 ** 31 - 1

/** One consumer's fetches from one broker, of which one is in flight at a time. */
export class FetchSession {
  /** Those that returned data last are asked last: a broker fills its answer in request order. */
  readonly #flows = new Set<PartitionFlow>()
  /** Added, removed or moved since the last request. */
  readonly #changed = new Set<PartitionFlow>()
  /** Added or moved since the last request, which may therefore lack their positions. */
  readonly #late = new Set<PartitionFlow>()
  /** The positions that the last request lacks, but that can wait for the next. */
  readonly #postponed = new Map<PartitionFlow, Asked>()
  #positions = new Map<string, Asked>()
  /** 0: the broker has none. */
  #id = 0
  /** That of the next request; with 0 it names all partitions. */
  #epoch = 0
  #fullFetches = 0

  get flows(): ReadonlySet<PartitionFlow> {
    return this.#flows
  }

  /** By partition: all that the last request has asked for, whether it named them or not. */
  get positions(): ReadonlyMap<string, Asked> {
    return this.#positions
  }

  /** Ends the broker's session; undefined if none is known to be open. */
  get closing(): FetchContent | undefined {
    if (this.#epoch === 0) return undefined
    return { ...noSession, sessionId: this.#id, asked: [] }
  }

  /** The flow is to be fetched, from its current position. */
  add(flow: PartitionFlow): void {
    this.#flows.add(flow)
    this.#changed.add(flow)
    this.#late.add(flow)
  }

  delete(flow: PartitionFlow): void {
    if (this.#flows.delete(flow)) this.#changed.add(flow)
    this.#late.delete(flow)
  }

  /** The positions that the last request lacks, and at which there may be records. */
  missed(view: ClusterView): Asked[] {
    const missed: Asked[] = []
    for (const flow of this.#late) {
      const now = askedOf(flow, view)
      const known = [this.#positions.get(placeOf(flow)), this.#postponed.get(flow)]
      if (known.some((it) => it !== undefined && isSame(it, now))) this.#late.delete(flow)
      else missed.push(now)
    }
    return missed
  }

  /** The position can wait for the next request, so it no longer counts as missed. */
  postpone(asked: Asked): void {
    this.#postponed.set(asked.flow, asked)
  }

  /** The postponed positions count as missed again. */
  endPostponing(): void {
    for (const flow of this.#postponed.keys()) if (this.#flows.has(flow)) this.#late.add(flow)
    this.#postponed.clear()
  }

  /** The content of the next request. */
  next(view: ClusterView): FetchContent {
    const content = (this.#epoch > 0 ? this.#changes(view) : undefined) ?? this.#all(view)
    this.#changed.clear()
    this.#late.clear()
    this.#postponed.clear()
    return content
  }

  answered({ errorCode, sessionId }: Pick<FetchResponse, 'errorCode' | 'sessionId'>): void {
    if (errorCode !== 0) return this.failed()
    this.#id = sessionId
    this.#epoch = sessionId === 0 ? 0 : (this.#epoch % epochMax) + 1
  }

  /** What the broker has is unknown, so the next request replaces its session. */
  failed(): void {
    this.#epoch = 0
  }

  #all(view: ClusterView): FetchContent {
    const asked = Array.from(this.#flows, (flow) => askedOf(flow, view))
    this.#positions = new Map(asked.map((each) => [placeOf(each.flow), each]))
    this.#epoch = 0
    this.#fullFetches += 1
    const opens =
      (this.#fullFetches > fetchesWithoutSession || asked.length >= partitionsForSessionAtOnce) &&
      asked.length >= partitionsMin &&
      asked.every(({ topicId }) => topicId !== ZERO_UUID)
    return { ...noSession, sessionId: this.#id, ...(opens && { sessionEpoch: 0 }), asked }
  }

  /** Undefined if a topic has another id by now, or none. */
  #changes(view: ClusterView): FetchContent | undefined {
    const asked: Asked[] = []
    const forgotten: Asked[] = []
    for (const flow of this.#changed) {
      if (!this.#flows.has(flow)) continue
      const now = askedOf(flow, view)
      const before = this.#positions.get(placeOf(flow))
      if (now.topicId === ZERO_UUID || now.topicId !== (before ?? now).topicId) return undefined
      if (before !== undefined && isSame(before, now)) continue
      this.#positions.set(placeOf(flow), now)
      asked.push(now)
    }
    // After the others, because a new flow may have taken the partition of one that is gone.
    for (const flow of this.#changed) {
      const before = this.#flows.has(flow) ? undefined : this.#positions.get(placeOf(flow))
      if (before?.flow !== flow) continue
      this.#positions.delete(placeOf(flow))
      forgotten.push(before)
    }
    return { sessionId: this.#id, sessionEpoch: this.#epoch, asked, forgotten }
  }
}

function askedOf(flow: PartitionFlow, view: ClusterView): Asked {
  const topic = view.topic(flow.topic)
  return {
    flow,
    round: flow.round,
    offset: flow.fetchOffset as number,
    topicId: topic?.id ?? ZERO_UUID,
    leaderEpoch: topic?.partitions[flow.partition]?.leaderEpoch ?? -1,
  }
}

function isSame(a: Asked, b: Asked): boolean {
  return (
    a.flow === b.flow &&
    a.round === b.round &&
    a.offset === b.offset &&
    a.leaderEpoch === b.leaderEpoch
  )
}
