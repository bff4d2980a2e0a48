// The requests of a group shard to the share coordinator. Each group has one operation on its state at a time, so that
// an initialization cannot overtake the deletion of its group.
import type { Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'

/** Operations of one group that may wait. */
const WAITING_MAX = 100

/** A change to the state of one share partition. */
export type ShareStateCall = {
  readonly groupId: string
  readonly topicId: Uuid
  readonly partition: number
} & (
  | { readonly api: 'initialize'; readonly stateEpoch: number; readonly startOffset: number }
  | { readonly api: 'delete' }
)

/** Send these calls to the share coordinator; report their error codes with `shareStateAnswered`. */
export interface ShareStateEffect {
  readonly type: 'callShareCoordinator'
  readonly request: number
  readonly calls: readonly ShareStateCall[]
}

/** Called with one error code for each call. */
type Outcome = (errorCodes: readonly number[]) => void

/** An operation that calls `done` when it has ended; `errorCode` is not 0 if it must not begin. */
type Operation = (errorCode: number, done: () => void) => void

/** The requests in flight, and the operations that wait. */
export class StateRequests {
  readonly #emit: (effect: ShareStateEffect) => void
  readonly #outcomes = new Map<number, { readonly count: number; readonly outcome: Outcome }>()
  readonly #waiting = new Map<string, Operation[]>()
  #lastRequest = 0

  constructor(emit: (effect: ShareStateEffect) => void) {
    this.#emit = emit
  }

  isBusy(groupId: string): boolean {
    return this.#waiting.has(groupId)
  }

  /** Runs the operation after the group's earlier ones. */
  enqueue(groupId: string, operation: Operation): void {
    const waiting = this.#waiting.get(groupId)
    if (waiting === undefined) {
      this.#waiting.set(groupId, [])
      operation(errorCodes.NONE, () => this.#next(groupId))
    } else if (waiting.length < WAITING_MAX) waiting.push(operation)
    else operation(errorCodes.COORDINATOR_NOT_AVAILABLE, () => {})
  }

  send(calls: readonly ShareStateCall[], outcome: Outcome): void {
    if (calls.length === 0) return outcome([])
    this.#lastRequest += 1
    this.#outcomes.set(this.#lastRequest, { count: calls.length, outcome })
    this.#emit({ type: 'callShareCoordinator', request: this.#lastRequest, calls })
  }

  /** Calls without an error code have failed. */
  answered(
    request: number,
    codes: readonly number[],
    missing: number = errorCodes.COORDINATOR_NOT_AVAILABLE,
  ): void {
    const sent = this.#outcomes.get(request)
    this.#outcomes.delete(request)
    sent?.outcome(Array.from({ length: sent.count }, (_, at) => codes[at] ?? missing))
  }

  /** Fails everything with this error. */
  close(errorCode: number): void {
    const waiting = [...this.#waiting.values()].flat()
    this.#waiting.clear()
    for (const operation of waiting) operation(errorCode, () => {})
    for (const request of [...this.#outcomes.keys()]) this.answered(request, [], errorCode)
  }

  #next(groupId: string): void {
    const operation = this.#waiting.get(groupId)?.shift()
    if (operation === undefined) this.#waiting.delete(groupId)
    else operation(errorCodes.NONE, () => this.#next(groupId))
  }
}
