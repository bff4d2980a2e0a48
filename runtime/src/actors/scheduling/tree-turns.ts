// The first turns of the children in one growing tree. In the order of their arrival, the tree would spawn all its
// actors before the first of them ends. So once many are due, further ones are held, and each depth waits for those
// below. Within a depth the order stays, so siblings begin in the order of their spawns.
import { Fifo } from '../../core/fifo.ts'
import type { RunQueue, Task } from './run-queue.ts'

/** With fewer first turns due in a tree, each is a task like any other. */
const FEW_TURNS = 32
/** Below a tree that grows without end, the deeper children are never done. */
const PASSED_OVER_MAX = 4096

/** The first turn of one child, from when it is due. */
export class FirstTurn implements Task {
  /** The pass of its tree in which it has become due. */
  readonly since: number
  readonly tree: TreeTurns
  /** 0 for a child of the tree's top. */
  readonly depth: number
  #child: Task | undefined
  #isHeld = true

  constructor(tree: TreeTurns, depth: number, child: Task) {
    this.depth = depth
    this.since = tree.pass
    this.tree = tree
    this.#child = child
    tree.dueCount++
  }

  get isHeld(): boolean {
    return this.#isHeld
  }

  /** Puts a held turn into the run queue. False for any other turn. */
  release(): boolean {
    if (!this.#isHeld) return false
    this.#isHeld = false
    this.tree.runQueue.add(this)
    return true
  }

  /** True if the turn was still due. */
  cancel(): boolean {
    const wasDue = this.#child !== undefined
    this.#child = undefined
    return wasDue
  }

  run(): void {
    const child = this.#child
    // The parent may keep this turn for longer than the child lives.
    this.#child = undefined
    this.tree.dueCount--
    child?.run()
  }
}

/** The held turns of one depth. */
interface Level {
  readonly depth: number
  readonly turns: Fifo<FirstTurn>
  /** The pass in which it had its last batch. */
  servedIn: number
}

/** One tree. */
export class TreeTurns {
  readonly runQueue: Pick<RunQueue, 'add'>
  /** The first turns that are held, or in the run queue. */
  dueCount = 0
  pass = 0
  /** The deepest first. None is empty. */
  #levels: Level[] = []

  constructor(runQueue: Pick<RunQueue, 'add'>) {
    this.runQueue = runQueue
  }

  get isHolding(): boolean {
    return this.#levels.length > 0
  }

  get isCrowded(): boolean {
    return this.isHolding || this.dueCount > FEW_TURNS
  }

  hold(turn: FirstTurn): void {
    this.#levelAt(turn.depth).turns.push(turn)
  }

  /** A depth gets a batch once all children that waited below it at its last batch have had theirs. */
  releaseBatches(size: number): void {
    const pass = ++this.pass
    let eldestBelow = Number.POSITIVE_INFINITY
    for (const level of this.#levels) {
      const { turns, servedIn } = level
      if (eldestBelow > servedIn || pass - servedIn > PASSED_OVER_MAX) {
        level.servedIn = pass
        for (let left = size; left > 0 && turns.count > 0;) if (turns.shift()?.release()) left--
      }
      eldestBelow = Math.min(eldestBelow, turns.first?.since ?? eldestBelow)
    }
    this.#levels = this.#levels.filter(({ turns }) => turns.count > 0)
  }

  #levelAt(depth: number): Level {
    const levels = this.#levels
    for (const level of levels) if (level.depth === depth) return level
    const added: Level = { depth, turns: new Fifo(), servedIn: Number.NEGATIVE_INFINITY }
    levels.splice(levels.findLastIndex((level) => level.depth > depth) + 1, 0, added)
    return added
  }
}
