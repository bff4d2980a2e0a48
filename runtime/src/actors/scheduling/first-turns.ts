// The first turns of children, while many of them wait. In the order of their arrival, a tree would spawn all its
// actors before the first of them ends. So they enter the run queue in batches, and each depth waits for those below.
// Within a depth the order stays, so siblings begin in the order of their spawns.
import type { Millis } from '@actorlog/io-interfaces'
import { Fifo } from '../../core/fifo.ts'
import type { RunQueue, Task } from './run-queue.ts'

/** With a larger batch, more actors survive a young collection. */
const BATCH = 4
/** Beside slow actors a batch is larger, since each batch waits for a turn of all of them. */
const BATCH_PER_OTHER_MS = 32
/** Successors may keep coming for ever. So a depth gets this many turns for each that has begun below it. */
const TURNS_PER_SUCCESSOR = 1 / 4
/** Below a tree that grows without end, the deeper children are never done. */
const PASSED_OVER_MAX = 4096

type Queue = Pick<RunQueue, 'add' | 'now' | 'useWholeSlice'>

/** A child whose first turn is due. */
export interface NewChild extends Task {
  readonly depth: number
  /** Whether it may follow a sibling that has ended, and so is no part of a tree's growth. */
  readonly isSuccessor: boolean
}

/** A child's place among those that wait. */
export interface HeldTurn {
  /** Undefined once it is in the run queue, or has given up this place. */
  child: NewChild | undefined
  readonly since: number
  /** As of its arrival. Later, the siblings that came with it have ended too. */
  readonly isSuccessor: boolean
}

/** The waiting children of one depth. */
interface Level {
  readonly depth: number
  readonly waiting: Fifo<HeldTurn>
  /** The pass in which it had its last batch. */
  servedIn: number
  /** How many successors have begun below it since then. */
  successorsBelow: number
}

/** A task that is in the run queue for as long as a child waits here. Each child is here at most once. */
export class FirstTurns implements Task {
  readonly #runQueue: Queue
  /** The deepest first. None is empty. */
  #levels: Level[] = []
  #pass = 0
  #passedAt: Millis = 0
  #batchBeganAt: Millis = 0
  #batchMs: Millis = 0
  /** How long the last four passes have waited for other tasks, beyond the time of the batch before. */
  readonly #waitsMs: Millis[] = [0, 0, 0, 0]
  readonly #measureWait: Task = {
    run: () => {
      this.#batchBeganAt = this.#runQueue.now
      // What a batch leaves to do, such as its stops, must not make the next one larger.
      const waitMs = this.#batchBeganAt - this.#passedAt - this.#batchMs
      this.#waitsMs[this.#pass % this.#waitsMs.length] = waitMs
    },
  }

  constructor(runQueue: Queue) {
    this.#runQueue = runQueue
  }

  get isEmpty(): boolean {
    return this.#levels.length === 0
  }

  add(child: NewChild): HeldTurn {
    if (this.isEmpty) this.#runQueue.add(this)
    const turn = { child, since: this.#pass, isSuccessor: child.isSuccessor }
    this.#levelAt(child.depth).waiting.push(turn)
    return turn
  }

  /** A depth gets a batch once all children that waited below it at its last batch have had theirs. */
  run(): void {
    const runQueue = this.#runQueue
    // A single long wait is a pause of the whole thread.
    const otherMs = secondLargestOf(this.#waitsMs)
    const batch = BATCH + Math.floor(otherMs * BATCH_PER_OTHER_MS)
    const pass = ++this.#pass
    this.#passedAt = runQueue.now
    this.#batchMs = runQueue.now - this.#batchBeganAt
    runQueue.useWholeSlice()
    runQueue.add(this.#measureWait)
    let successors = 0
    let eldestBelow = Number.POSITIVE_INFINITY
    for (const level of this.#levels) {
      level.successorsBelow += successors
      if (eldestBelow > level.servedIn || pass - level.servedIn > PASSED_OVER_MAX) {
        const share = Math.floor(level.successorsBelow * TURNS_PER_SUCCESSOR)
        successors += this.#admit(level, Math.max(batch, share))
        level.servedIn = pass
        level.successorsBelow = 0
      }
      eldestBelow = Math.min(eldestBelow, level.waiting.first?.since ?? eldestBelow)
    }
    this.#levels = this.#levels.filter(({ waiting }) => waiting.count > 0)
    if (!this.isEmpty) runQueue.add(this)
  }

  /** Returns how many of them are successors. */
  #admit({ waiting }: Level, count: number): number {
    let successors = 0
    for (let left = Math.min(count, waiting.count); left > 0; left--) {
      const turn = waiting.shift()
      if (turn?.child === undefined) continue
      if (turn.isSuccessor) successors++
      this.#runQueue.add(turn.child)
      turn.child = undefined
    }
    return successors
  }

  #levelAt(depth: number): Level {
    const levels = this.#levels
    for (const level of levels) if (level.depth === depth) return level
    const added: Level = {
      depth,
      waiting: new Fifo(),
      servedIn: Number.NEGATIVE_INFINITY,
      successorsBelow: 0,
    }
    levels.splice(levels.findLastIndex((level) => level.depth > depth) + 1, 0, added)
    return added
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
