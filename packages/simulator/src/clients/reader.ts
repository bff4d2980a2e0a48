// A reader that speaks the protocol by hand: it is assigned partitions, fetches them from their leaders with one fetch
// per broker at a time, and records each answer as a poll.

import type { CallEnd, ClientParts } from '@actorlog/chaos/clients'
import { errorCodes, errorOf } from '@actorlog/protocol'
import {
  type FetchResponse,
  type FetchResponsePartitionData,
  fetchApi,
} from '@actorlog/protocol/client'
import type { History, PollOperation } from '@actorlog/simulator-checkers/history'
import { type Appetite, BITES, type Bites } from './appetite.ts'
import { FetchSession } from './fetch-session.ts'
import { type Position, placeName } from './place.ts'
import { valuesOf } from './producer-values.ts'

const EMPTY_RETRY_MS = 10
/** One in this many fetches is the last on its connection, if the reader half-closes any. */
const LAST_ONE_OF = 5
/** The first version in which the request has the leader epoch (KIP-320). */
const EPOCHS_SINCE = 9
const RACKS_SINCE = 11
/** The newest version in Kafka 3.9. */
const KAFKA_3_FETCH = 17
const NO_EPOCH = -1
const NOBODY = -1
/** How long a reader stays with the replica that the leader has sent it to; Kafka's clients use 5 minutes. */
const NEAR_MS = 5_000

/** The options of a reader. */
export interface ReaderOptions {
  readonly workload: string
  /** How it gets its partitions. */
  readonly via: PollOperation['via']
  readonly isolation: PollOperation['isolation']
  readonly usesSessions: boolean
  /** It half-closes some connections, and waits for the last answer there. */
  readonly halfCloses?: boolean | undefined
  /** Defaults to the usual one. */
  readonly appetite?: Appetite | undefined
  /** Its rack: a leader may send it to a closer replica (KIP-392). Default: none. */
  readonly rack?: string | undefined
  /** The version of Fetch. Default: as negotiated with the broker. */
  readonly apiVersion?: number
  /** How long a broker may hold a fetch when there is nothing to return. */
  readonly waitMs: number
  readonly requestMs: number
  readonly retryMs: number
}

interface Place extends Position {
  offset: number
  isUnderWay: boolean
  retryAtMs: number
  /** The replica that the leader has sent it to, and until when it stays there. */
  near: number
  nearUntilMs: number
}

type Marks = Pick<PollOperation, 'highWatermark' | 'lastStableOffset' | 'logStartOffset'>

/** Reads the assigned partitions. */
export class Reader {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #options: ReaderOptions
  /** The `shape` of its fetches. */
  readonly #shape: string
  readonly #bites: Bites
  readonly #sessions = new Map<number, FetchSession>()
  /** Brokers with a fetch in flight. */
  readonly #asked = new Set<number>()
  /** From the last answer for each partition: within a session they are only sent when they change. */
  readonly #marks = new Map<string, Marks>()
  /** In the order in which they are requested: a partition that has just returned records goes to the end. */
  #places: Place[] = []
  #ordinal = 0
  #isClosed = false
  #cancelTimer: (() => void) | undefined
  #timerAtMs = Number.POSITIVE_INFINITY

  constructor(parts: ClientParts, history: History, options: ReaderOptions) {
    this.#parts = parts
    this.#history = history
    this.#options = options
    this.#shape = `${options.isolation}${options.usesSessions ? ' session' : ''}`
    this.#bites = BITES[options.appetite ?? 'usual']
    parts.caller.onMetadata(() => this.#pump())
    parts.caller.refresh()
  }

  /** The offsets to continue from. */
  get positions(): readonly Position[] {
    return this.#places
  }

  /** Replaces the assigned partitions. */
  assign(positions: readonly Position[]): void {
    this.#places = positions.map((each) => {
      return { ...each, isUnderWay: false, retryAtMs: 0, near: NOBODY, nearUntilMs: 0 }
    })
    this.#pump()
  }

  close(): void {
    this.#isClosed = true
    this.#cancelTimer?.()
    this.#parts.caller.close()
  }

  get #nowMs(): number {
    return this.#parts.doors.clock.now()
  }

  /** Sends one fetch to each broker that has partitions to read and no fetch in flight. */
  #pump(): void {
    if (this.#isClosed) return
    const byBroker = new Map<number, Place[]>()
    for (const place of this.#places) {
      if (place.isUnderWay) continue
      const leader = this.#parts.caller.leaderOf(place.topic, place.partition)
      if (leader < 0) {
        this.#parts.caller.refresh()
        this.#wakeAt(this.#nowMs + this.#options.retryMs)
      } else if (place.retryAtMs > this.#nowMs) {
        this.#wakeAt(place.retryAtMs)
      } else {
        if (place.nearUntilMs <= this.#nowMs) place.near = NOBODY
        const broker = place.near === NOBODY ? leader : place.near
        if (this.#asked.has(broker)) continue
        const places = byBroker.get(broker)
        if (places === undefined) byBroker.set(broker, [place])
        else places.push(place)
      }
    }
    for (const [broker, places] of byBroker) this.#fetch(broker, places)
  }

  #fetch(broker: number, places: readonly Place[]): void {
    const { waitMs, requestMs, isolation, rack, apiVersion, halfCloses = false } = this.#options
    const { minBytes, maxBytes } = this.#bites
    const session = this.#sessionWith(broker)
    const polls = places.map((place) => this.#called(place))
    for (const place of places) place.isUnderWay = true
    this.#asked.add(broker)
    const isolationLevel = isolation === 'committed' ? 1 : 0
    // Field by field: spread objects are slow to create, and slow for the codec to read.
    const body = (version: number) => {
      const { sessionId, sessionEpoch, topics, forgottenTopicsData } = session.say(places, version)
      if (version >= EPOCHS_SINCE)
        for (const poll of polls)
          poll.askedEpoch = this.#parts.caller.leaderEpochOf(poll.topic, poll.partition)
      return {
        maxWaitMs: waitMs,
        minBytes,
        maxBytes,
        isolationLevel,
        sessionId,
        sessionEpoch,
        topics,
        forgottenTopicsData,
        rackId: version >= RACKS_SINCE ? rack : undefined,
      }
    }
    const isLast = halfCloses && this.#parts.doors.random.below(LAST_ONE_OF) === 0
    const common = { timeoutMs: requestMs, isLast }
    // Followers reject versions without racks.
    const newest = this.#parts.isKafka3 ? KAFKA_3_FETCH : fetchApi.latestStable
    const options = places.some(isElsewhere)
      ? { ...common, shape: `${this.#shape} near`, apiVersion: newest }
      : { ...common, shape: this.#shape, apiVersion }
    this.#parts.caller.call(broker, fetchApi, body, options, (end) => {
      if (this.#isClosed) return
      this.#asked.delete(broker)
      const { isPartial } = session
      session.answered('response' in end ? end.response : undefined)
      for (const [at, place] of places.entries()) {
        const poll = polls[at] as PollOperation
        place.isUnderWay = false
        if (this.#places.includes(place)) this.#answered(place, poll, end, isPartial)
        else {
          // A partition that was revoked meanwhile belongs to another reader: the answer is dropped.
          this.#marks.delete(placeName(place))
          this.#history.end(poll, 'fail', { error: 'revoked' })
        }
      }
      this.#pump()
    })
  }

  #sessionWith(broker: number): FetchSession {
    const known = this.#sessions.get(broker)
    if (known !== undefined) return known
    const { usesSessions } = this.#options
    const { partitionMaxBytes } = this.#bites
    const session = new FetchSession(this.#parts.caller, usesSessions, partitionMaxBytes)
    this.#sessions.set(broker, session)
    return session
  }

  #called(place: Place): PollOperation {
    const { topic, partition, offset } = place
    const { workload, via, isolation } = this.#options
    return this.#history.called<PollOperation>({
      f: 'poll',
      client: this.#parts.client,
      workload,
      ordinal: this.#ordinal++,
      topic,
      partition,
      via,
      isolation,
      fromOffset: offset,
      leaderEpoch: this.#parts.caller.leaderEpochOf(topic, partition),
      isOfFollower: isElsewhere(place),
      askedEpoch: NO_EPOCH,
      readEpoch: NO_EPOCH,
      offsets: [],
      values: [],
      damaged: [],
      highWatermark: -1,
      lastStableOffset: -1,
      logStartOffset: -1,
    })
  }

  #answered(
    place: Place,
    poll: PollOperation,
    end: CallEnd<FetchResponse>,
    isPartial: boolean,
  ): void {
    const { caller } = this.#parts
    if ('failure' in end) return this.#failed(place, poll, end.failure)
    const { response } = end
    if (response.errorCode !== errorCodes.NONE)
      return this.#failed(place, poll, errorOf(response.errorCode).name)
    const topicId = caller.topicIdOf(place.topic)
    const answer = response.responses
      .find((each) => each.topicId === topicId || each.topic === place.topic)
      ?.partitions.find(({ partitionIndex }) => partitionIndex === place.partition)
    if (answer !== undefined && answer.preferredReadReplica >= 0)
      return this.#sentElsewhere(place, poll, answer.preferredReadReplica)
    const { errorCode = isPartial ? errorCodes.NONE : undefined, records } = answer ?? {}
    if (errorCode === errorCodes.NONE && !records?.length && this.#isFull(response)) {
      // Within a session, these values are only sent once.
      if (answer !== undefined) this.#marks.set(placeName(place), marksOf(answer))
      return this.#history.end(poll, 'fail', { error: 'no room' })
    }
    if (answer === undefined && isPartial)
      return this.#history.end(poll, 'ok', this.#marks.get(placeName(place)))
    if (answer === undefined) return this.#failed(place, poll, 'UNKNOWN_TOPIC_OR_PARTITION')
    // A follower may not have the offset yet, or no longer: only the leader can tell.
    if (answer.errorCode === errorCodes.OFFSET_OUT_OF_RANGE && place.near === NOBODY)
      place.offset = Math.max(0, answer.logStartOffset)
    if (answer.errorCode !== errorCodes.NONE)
      return this.#failed(place, poll, errorOf(answer.errorCode).name)
    this.#read(place, poll, answer)
  }

  #sentElsewhere(place: Place, poll: PollOperation, near: number): void {
    Object.assign(place, { near, nearUntilMs: this.#nowMs + NEAR_MS })
    this.#history.end(poll, 'fail', { error: 'nearer elsewhere' })
  }

  /** Other partitions may have used up a limited answer, which then proves nothing about those without records. */
  #isFull({ responses }: FetchResponse): boolean {
    if (this.#bites.maxBytes === undefined) return false
    return responses.some((topic) => topic.partitions.some(({ records }) => records?.length))
  }

  #read(place: Place, poll: PollOperation, answer: FetchResponsePartitionData): void {
    const found = valuesOf(answer.records ?? new Uint8Array(0), place.offset)
    const { offsets, values, damaged, readEpoch, nextOffset } = found
    const marks = marksOf(answer)
    // When available records are withheld, an immediate retry would loop a hundred thousand times per second.
    if (nextOffset === place.offset && marks.highWatermark > nextOffset)
      place.retryAtMs = this.#nowMs + EMPTY_RETRY_MS
    place.offset = nextOffset
    if (offsets.length > 0) this.#giveWay(place)
    this.#marks.set(placeName(place), marks)
    this.#history.end(poll, 'ok', { offsets, values, damaged, readEpoch, ...marks })
  }

  /** An answer only has room for the first partitions with data. */
  #giveWay(place: Place): void {
    this.#places.splice(this.#places.indexOf(place), 1)
    this.#places.push(place)
  }

  #failed(place: Place, poll: PollOperation, error: string): void {
    this.#history.end(poll, 'fail', { error })
    place.retryAtMs = this.#nowMs + this.#options.retryMs
    place.near = NOBODY
    this.#parts.caller.refresh()
  }

  #wakeAt(ms: number): void {
    if (ms >= this.#timerAtMs || this.#isClosed) return
    this.#cancelTimer?.()
    this.#timerAtMs = ms
    this.#cancelTimer = this.#parts.doors.timer(Math.max(0, ms - this.#nowMs), () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY
      this.#pump()
    })
  }
}

/** True while it is read from a replica other than the leader. */
function isElsewhere({ near }: Place): boolean {
  return near !== NOBODY
}

function marksOf({ highWatermark, lastStableOffset, logStartOffset }: Marks): Marks {
  return { highWatermark, lastStableOffset, logStartOffset }
}
