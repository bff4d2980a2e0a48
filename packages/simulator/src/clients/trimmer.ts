// A client that deletes old records at a partition's leader, up to an offset that may be too high.

import type { ClientParts } from '@actorlog/chaos/clients'
import { errorCodes, errorOf } from '@actorlog/protocol'
import { deleteRecordsApi } from '@actorlog/protocol/client'
import type { AdminOperation, History } from '@actorlog/simulator-checkers/history'

const REQUEST_MS = 5_000
/** The timeout within the request. */
const DELETION_MS = 3_000

/** The leader may have deleted, and waited for its followers in vain. */
const UNCERTAIN: readonly number[] = [
  errorCodes.REQUEST_TIMED_OUT,
  errorCodes.NOT_LEADER_OR_FOLLOWER,
]

/** One client. */
export class Trimmer {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #workload: string
  /** The log start of each partition, as far as it was told. */
  readonly #starts = new Map<string, number>()

  constructor(parts: ClientParts, history: History, workload: string) {
    this.#parts = parts
    this.#history = history
    this.#workload = workload
  }

  /** Deletes the next `count` records of a partition. */
  trim(ordinal: number, topic: string, partition: number, count: number): void {
    const { caller, client } = this.#parts
    const leader = caller.leaderOf(topic, partition)
    if (leader < 0) return caller.refresh()
    const place = `${topic}-${partition}`
    const offset = (this.#starts.get(place) ?? 0) + count
    const operation = this.#history.called<AdminOperation>({
      f: 'admin',
      client,
      workload: this.#workload,
      ordinal,
      api: deleteRecordsApi.name,
      request: { topic, partition, offset },
      answer: null,
    })
    const partitions = [{ partitionIndex: partition, offset }]
    const body = () => ({ topics: [{ name: topic, partitions }], timeoutMs: DELETION_MS })
    caller.call(leader, deleteRecordsApi, body, { timeoutMs: REQUEST_MS }, (end) => {
      if (operation.outcome !== 'open') return
      if ('failure' in end) {
        const outcome = end.failure === 'unsent' ? 'fail' : 'info'
        return this.#history.end(operation, outcome, { error: end.failure })
      }
      const answer = end.response.topics[0]?.partitions[0]
      const errorCode = answer?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
      if (answer === undefined || errorCode !== errorCodes.NONE) {
        caller.refresh()
        const outcome = UNCERTAIN.includes(errorCode) ? 'info' : 'fail'
        return this.#history.end(operation, outcome, { error: errorOf(errorCode).name })
      }
      this.#starts.set(place, answer.lowWatermark)
      this.#history.end(operation, 'ok', { answer: answer.lowWatermark })
    })
  }

  close(): void {
    this.#parts.caller.close()
  }
}
