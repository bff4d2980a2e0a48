// Which tree the children of an actor belong to. A new actor's children are part of its own tree, and may be held. An
// actor without a parent on its thread, or one that has been at work for a while, is the top of a tree. Its children
// are never held, and no other tree can delay their descendants.
import type { FirstTurns } from './first-turns.ts'
import type { Task } from './run-queue.ts'
import { FirstTurn, TreeTurns } from './tree-turns.ts'

/** The actors of a tree may get a message that sets them up, and then their work. */
const FIRST_MESSAGES = 2

/** The first turns of one actor's children. */
export class ChildTurns {
  hasLostChild = false
  readonly #all: FirstTurns
  #tree: TreeTurns
  /** 0 if the actor is the top of the tree. */
  #depth: number
  #held: FirstTurn[] | undefined

  /** `above` is that of the actor's parent. */
  constructor(all: FirstTurns, above: ChildTurns | undefined) {
    this.#all = all
    this.#tree = above === undefined ? new TreeTurns(all.runQueue) : above.#tree
    this.#depth = above === undefined ? 0 : above.#depth + 1
  }

  /** `handled` counts the messages of the parent. */
  add(child: Task, handled: number): FirstTurn {
    if (this.#depth > 0 && (this.hasLostChild || handled > FIRST_MESSAGES)) this.#becomeTop()
    const turn = new FirstTurn(this.#tree, child)
    if (this.#depth > 0 && this.#tree.isCrowded) {
      this.#all.hold(this.#tree, turn, this.#depth)
      this.#held ??= []
      this.#held.push(turn)
    } else turn.release()
    return turn
  }

  /** Before the actor's next turn, which may fail and so end its children with their messages. */
  release(): void {
    for (const turn of this.#held ?? []) turn.release()
    this.#held = undefined
  }

  #becomeTop(): void {
    this.release()
    this.#tree = new TreeTurns(this.#all.runQueue)
    this.#depth = 0
  }
}
