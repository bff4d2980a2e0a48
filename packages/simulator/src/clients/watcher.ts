// A read-only client: asks brokers for the state of the cluster, and leaders for the beginning and the end of
// partitions.

import type { ClientParts } from '@actorlog/chaos/clients'
import { allTopics, partitionsIn } from '@actorlog/chaos/clients'
import type { Random } from '@actorlog/io-interfaces'
import { errorCodes, errorOf } from '@actorlog/protocol'
import {
  fetchApi,
  listOffsetsApi,
  metadataApi,
  offsetForLeaderEpochApi,
} from '@actorlog/protocol/client'
import type {
  EpochEndOperation,
  History,
  ListOffsetsOperation,
  MetadataOperation,
} from '@actorlog/simulator-checkers/history'
import { type Place, placeName } from './place.ts'

const REQUEST_MS = 5_000
/** The first versions with leader epochs and topic ids, and with isolation levels. */
const IDS_SINCE = 10
const ISOLATION_SINCE = 2
const LATEST = -1
const NEWEST = -3
/** The replica id of a tool that reads beyond the high watermark, and the last version that has a field for it. */
const DEBUGGING_CONSUMER = -2
const FETCH_BY_NAME = 12
/** The newest version in Kafka 3.9. */
const KAFKA_3_LIST_OFFSETS = 9

/** A request for an offset of a partition. */
export interface OffsetQuestion extends Place, Pick<ListOffsetsOperation, 'isolation'> {
  /** -1 latest, -2 earliest, -3 the record with the largest timestamp, or a timestamp. */
  readonly timestamp: number
}

/** One watcher. */
export class Watcher {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #workload: string
  /** What to ask the next leader of each partition, and the current leader epoch. */
  readonly #left = new Map<string, { readonly question: OffsetQuestion; readonly epoch: number }>()
  #ordinal = 0

  constructor(parts: ClientParts, history: History, workload: string) {
    this.#parts = parts
    this.#history = history
    this.#workload = workload
    parts.caller.onMetadata(() => this.#askNewLeaders())
    parts.caller.refresh()
  }

  /** Requests the metadata of all topics from this broker. */
  askMetadata(broker: number): void {
    const operation = this.#history.called<MetadataOperation>({
      f: 'metadata',
      ...this.#caller(),
      broker,
      partitions: [],
    })
    this.#parts.caller.call(broker, metadataApi, allTopics, { timeoutMs: REQUEST_MS }, (end) => {
      if ('failure' in end) return this.#history.end(operation, 'fail', { error: end.failure })
      // Older versions lack topic ids, so a partition cannot be told from one of a later topic.
      const partitions = end.apiVersion >= IDS_SINCE ? partitionsIn(end.response) : []
      this.#history.end(operation, 'ok', { partitions })
    })
  }

  /**
   * Asks the leader, if there is one. The next leader is asked as soon as it is known: for the end of the log, or the
   * same question if this one failed.
   */
  askOffset(question: OffsetQuestion): void {
    const { topic, partition, isolation, timestamp } = question
    const { caller } = this.#parts
    const leader = caller.leaderOf(topic, partition)
    if (leader < 0) return caller.refresh()
    const leaderEpoch = caller.leaderEpochOf(topic, partition)
    const operation = this.#history.called<ListOffsetsOperation>({
      f: 'listOffsets',
      ...this.#caller(),
      topic,
      partition,
      isolation,
      timestamp,
      leaderEpoch,
      askedEpoch: leaderEpoch,
      saidEpoch: -1,
      offset: -1,
    })
    const partitions = [{ partitionIndex: partition, currentLeaderEpoch: leaderEpoch, timestamp }]
    const isolationLevel = isolation === 'committed' ? 1 : 0
    const body = (version: number) => ({
      replicaId: -1,
      ...(version >= ISOLATION_SINCE ? { isolationLevel } : {}),
      topics: [{ name: topic, partitions }],
    })
    const shape = `${isolation} ${timestamp < 0 ? timestamp : 'by time'}`
    const name = placeName(question)
    this.#left.set(name, { question: { ...question, timestamp: LATEST }, epoch: leaderEpoch })
    const unanswered = (error: string): void => {
      this.#left.set(name, { question, epoch: leaderEpoch })
      caller.refresh()
      this.#history.end(operation, 'fail', { error })
    }
    // Old versions do not support the search for the largest timestamp.
    const apiVersion = this.#parts.isKafka3 ? KAFKA_3_LIST_OFFSETS : listOffsetsApi.latestStable
    const options = timestamp === NEWEST ? { apiVersion } : {}
    const callOptions = { timeoutMs: REQUEST_MS, shape, ...options }
    caller.call(leader, listOffsetsApi, body, callOptions, (end) => {
      if ('failure' in end) return unanswered(end.failure)
      const answer = end.response.topics[0]?.partitions[0]
      const errorCode = answer?.errorCode ?? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
      if (answer !== undefined && errorCode === errorCodes.NONE) {
        // For a timestamp, it is the epoch of the record found.
        const isOfRecord = timestamp >= 0 || timestamp === NEWEST
        const saidEpoch = isOfRecord ? -1 : answer.leaderEpoch
        const known = { leaderEpoch: saidEpoch >= 0 ? saidEpoch : leaderEpoch, saidEpoch }
        if (timestamp === LATEST) this.#readToEnd(leader, question, answer.offset - 1)
        return this.#history.end(operation, 'ok', { offset: answer.offset, ...known })
      }
      const { name: error, refreshMetadata } = errorOf(errorCode)
      if (refreshMetadata) return unanswered(error)
      this.#history.end(operation, 'fail', { error })
    })
  }

  /** Asks the leader for the end offset of its own epoch or an earlier one. */
  askEpochEnd({ topic, partition }: Place, random: Random): void {
    const { caller } = this.#parts
    const leader = caller.leaderOf(topic, partition)
    const askedEpoch = caller.leaderEpochOf(topic, partition)
    if (leader < 0 || askedEpoch < 0) return caller.refresh()
    const epoch = random.below(askedEpoch + 1)
    const operation = this.#history.called<EpochEndOperation>({
      f: 'epochEnd',
      ...this.#caller(),
      ...{ topic, partition, epoch, askedEpoch, offset: -1 },
    })
    const partitions = [{ partition, currentLeaderEpoch: askedEpoch, leaderEpoch: epoch }]
    const body = () => ({ replicaId: -1, topics: [{ topic, partitions }] })
    caller.call(leader, offsetForLeaderEpochApi, body, { timeoutMs: REQUEST_MS }, (end) => {
      const answer = 'response' in end ? end.response.topics[0]?.partitions[0] : undefined
      const errorCode = answer?.errorCode ?? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
      if (answer !== undefined && errorCode === errorCodes.NONE)
        return this.#history.end(operation, 'ok', { offset: answer.endOffset })
      const error = 'failure' in end ? end.failure : errorOf(errorCode).name
      this.#history.end(operation, 'fail', { error })
      caller.refresh()
    })
  }

  close(): void {
    this.#parts.caller.close()
  }

  /** Nothing is promised of these records, so the answer is not judged: it is a region that a truncation may meet. */
  #readToEnd(leader: number, { topic, partition }: Place, offset: number): void {
    const partitions = [{ partition, fetchOffset: Math.max(0, offset), partitionMaxBytes: 65_536 }]
    const topics = [{ topic, partitions }]
    const body = () => ({ replicaId: DEBUGGING_CONSUMER, maxWaitMs: 0, minBytes: 0, topics })
    const options = { timeoutMs: REQUEST_MS, apiVersion: FETCH_BY_NAME }
    this.#parts.caller.call(leader, fetchApi, body, options, () => {})
  }

  /** A new leader is the most likely one to answer wrongly. */
  #askNewLeaders(): void {
    const { caller } = this.#parts
    for (const [name, { question, epoch }] of [...this.#left]) {
      const { topic, partition } = question
      if (caller.leaderEpochOf(topic, partition) <= epoch) continue
      if (caller.leaderOf(topic, partition) < 0) continue
      this.#left.delete(name)
      this.askOffset(question)
    }
  }

  #caller() {
    return { client: this.#parts.client, workload: this.#workload, ordinal: this.#ordinal++ }
  }
}
