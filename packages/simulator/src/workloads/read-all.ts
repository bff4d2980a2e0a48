// Reads every partition to its end after healing: first finds the end, then reads everything up to it.

import type { ClientParts } from '@actorlog/chaos/clients'
import type { TopicPlan } from '@actorlog/chaos/plan'
import { errorCodes } from '@actorlog/protocol'
import { fetchApi, listOffsetsApi } from '@actorlog/protocol/client'
import type { FinalRead } from '@actorlog/simulator-checkers/checkers'
import { type ReadValues, valuesOf } from '../clients/producer-values.ts'
import type { ReadAll, Stage } from './workload.ts'

/** After this, a partition counts as not readable to its end. */
const TIMEOUT_MS = 30_000
const REQUEST_MS = 5_000
const RETRY_MS = 100
const PARTITION_BYTES_MAX = 4_194_304
const LATEST = -1
/** The oldest version with leader epochs; its answers have a single offset per partition. */
const LIST_OFFSETS_VERSION = 7

/** Decodes the whole batches of one response, from `fromOffset` on. */
export type DecodeRecords = (
  bytes: Uint8Array,
  fromOffset: number,
  partition: number,
) => Omit<ReadValues, 'readEpoch'>

/** Reads every partition of every topic of the stage. */
export const readAll: ReadAll = (stage, done) => readTopics(stage, stage.topics, valuesOf, done)

/** Reads every partition of these topics. */
export function readTopics(
  stage: Stage,
  topics: readonly TopicPlan[],
  decode: DecodeRecords,
  done: (reads: readonly FinalRead[]) => void,
): { close(): void } {
  const parts = stage.openClient()
  const reads: FinalRead[] = []
  const endsAtMs = stage.nowMs + TIMEOUT_MS
  let left = 0
  const ended = (read: FinalRead): void => {
    reads.push(read)
    if (--left > 0) return
    parts.caller.close()
    done(
      reads.sort((a, b) =>
        a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
      ),
    )
  }
  for (const { name, partitions } of topics) {
    left += partitions
    for (let partition = 0; partition < partitions; partition++)
      new PartitionRead(stage, parts, { topic: name, partition, endsAtMs, decode }, ended).begin()
  }
  parts.caller.refresh()
  return { close: () => parts.caller.close() }
}

interface Goal {
  readonly topic: string
  readonly partition: number
  readonly endsAtMs: number
  readonly decode: DecodeRecords
}

class PartitionRead {
  readonly #stage: Stage
  readonly #parts: ClientParts
  readonly #goal: Goal
  readonly #ended: (read: FinalRead) => void
  readonly #offsets: number[] = []
  readonly #values: string[] = []
  #isDamaged = false
  #logStartOffset = 0
  #endOffset = -1
  #offset = 0

  constructor(stage: Stage, parts: ClientParts, goal: Goal, ended: (read: FinalRead) => void) {
    this.#stage = stage
    this.#parts = parts
    this.#goal = goal
    this.#ended = ended
  }

  begin(): void {
    if (this.#endOffset >= 0 && this.#offset >= this.#endOffset) return this.#end(true)
    if (this.#stage.nowMs >= this.#goal.endsAtMs) return this.#end(false)
    const leader = this.#parts.caller.leaderOf(this.#goal.topic, this.#goal.partition)
    if (leader < 0) this.#again()
    else if (this.#endOffset < 0) this.#findEnd(leader)
    else this.#fetch(leader)
  }

  #again(): void {
    this.#parts.caller.refresh()
    this.#stage.later(RETRY_MS, () => this.begin())
  }

  #end(isComplete: boolean): void {
    const { topic, partition } = this.#goal
    this.#ended({
      topic,
      partition,
      logStartOffset: this.#logStartOffset,
      endOffset: isComplete ? this.#endOffset : this.#offset,
      isComplete,
      offsets: this.#offsets,
      values: this.#values,
      isDamaged: this.#isDamaged,
    })
  }

  #findEnd(leader: number): void {
    const { topic, partition } = this.#goal
    const { caller } = this.#parts
    const currentLeaderEpoch = caller.leaderEpochOf(topic, partition)
    const asked = { partitionIndex: partition, currentLeaderEpoch, timestamp: LATEST }
    const body = () => ({
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: topic, partitions: [asked] }],
    })
    const options = { timeoutMs: REQUEST_MS, apiVersion: LIST_OFFSETS_VERSION }
    caller.call(leader, listOffsetsApi, body, options, (end) => {
      const answer = 'response' in end ? end.response.topics[0]?.partitions[0] : undefined
      if (answer?.errorCode !== errorCodes.NONE) return this.#again()
      this.#endOffset = answer.offset
      this.begin()
    })
  }

  #fetch(leader: number): void {
    const { topic, partition } = this.#goal
    const { caller } = this.#parts
    const body = () => ({
      maxWaitMs: RETRY_MS,
      minBytes: 1,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [
        {
          topicId: caller.topicIdOf(topic),
          partitions: [
            {
              partition,
              currentLeaderEpoch: caller.leaderEpochOf(topic, partition),
              fetchOffset: this.#offset,
              partitionMaxBytes: PARTITION_BYTES_MAX,
            },
          ],
        },
      ],
    })
    caller.call(leader, fetchApi, body, { timeoutMs: REQUEST_MS }, (end) => {
      const answer = 'response' in end ? end.response.responses[0]?.partitions[0] : undefined
      if (
        answer?.errorCode === errorCodes.OFFSET_OUT_OF_RANGE &&
        answer.logStartOffset > this.#offset
      ) {
        this.#offset = answer.logStartOffset
        this.#logStartOffset = answer.logStartOffset
      } else if (answer?.errorCode !== errorCodes.NONE) {
        this.#isDamaged ||= answer?.errorCode === errorCodes.CORRUPT_MESSAGE
        return this.#again()
      }
      this.#logStartOffset = Math.max(this.#logStartOffset, answer?.logStartOffset ?? 0)
      const found = this.#goal.decode(answer?.records ?? new Uint8Array(0), this.#offset, partition)
      this.#offsets.push(...found.offsets)
      this.#values.push(...found.values)
      this.#isDamaged ||= found.damaged.length > 0
      const isStuck = found.nextOffset === this.#offset
      this.#offset = found.nextOffset
      if (isStuck) this.#again()
      else this.begin()
    })
  }
}
