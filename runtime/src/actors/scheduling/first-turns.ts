// Lets the held first turns of a thread's trees (`tree-turns.ts`) into its run queue. Each tree gets a batch in each
// pass, so none waits for another.
import type { Millis } from '@actorlog/io-interfaces'
import type { RunQueue, Task } from './run-queue.ts'
import type { FirstTurn, TreeTurns } from './tree-turns.ts'

/** With a larger batch, more actors survive a young collection. */
const BATCH = 4
/** Beside slow actors a batch is larger, since each batch waits for a turn of all of them. */
const BATCH_PER_OTHER_MS = 32

type Queue = Pick<RunQueue, 'add' | 'now' | 'useWholeSlice'>

/** A task that is in the run queue for as long as a turn is held. */
export class FirstTurns implements Task {
  readonly runQueue: Queue
  readonly #holding = new Set<TreeTurns>()
  #pass = 0
  #passedAt: Millis = 0
  #batchBeganAt: Millis = 0
  #batchMs: Millis = 0
  /** How long the last four passes have waited for other tasks, beyond the time of the batches before. */
  readonly #waitsMs: Millis[] = [0, 0, 0, 0]
  readonly #measureWait: Task = {
    run: () => {
      this.#batchBeganAt = this.runQueue.now
      // What a batch leaves to do, such as its stops, must not make the next one larger.
      const waitMs = this.#batchBeganAt - this.#passedAt - this.#batchMs
      this.#waitsMs[this.#pass % this.#waitsMs.length] = waitMs
    },
  }

  constructor(runQueue: Queue) {
    this.runQueue = runQueue
  }

  hold(turn: FirstTurn): void {
    const { tree } = turn
    if (this.#holding.size === 0) this.runQueue.add(this)
    if (!tree.isHolding) this.#holding.add(tree)
    tree.hold(turn)
  }

  run(): void {
    const { runQueue } = this
    // A single long wait is a pause of the whole thread.
    const otherMs = secondLargestOf(this.#waitsMs)
    const size = BATCH + Math.floor((otherMs * BATCH_PER_OTHER_MS) / this.#holding.size)
    this.#pass++
    this.#passedAt = runQueue.now
    this.#batchMs = runQueue.now - this.#batchBeganAt
    runQueue.useWholeSlice()
    runQueue.add(this.#measureWait)
    for (const tree of this.#holding) {
      tree.releaseBatches(size)
      if (!tree.isHolding) this.#holding.delete(tree)
    }
    if (this.#holding.size > 0) runQueue.add(this)
  }
}

function secondLargestOf(values: readonly number[]): number {
  let [largest, second] = [0, 0]
  for (const value of values) {
    second = Math.max(second, Math.min(largest, value))
    largest = Math.max(largest, value)
  }
  return second
}
