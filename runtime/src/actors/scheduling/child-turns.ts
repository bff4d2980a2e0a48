// Which tree the children of an actor belong to. A new child's children are part of its own tree, and may be held. Any
// other actor is a top: what it spawns for one message is a tree of its own, in which its children are never held. So
// one request of a server does not wait for another.
import type { FirstTurns } from './first-turns.ts'
import type { Task } from './run-queue.ts'
import { FirstTurn, TreeTurns } from './tree-turns.ts'

/** The actors of a tree may get a message that sets them up, and then their work. */
const FIRST_MESSAGES = 2

/** The first turns of one actor's children. */
export class ChildTurns {
  readonly #all: FirstTurns
  /** Undefined if the next child begins a tree. */
  #tree: TreeTurns | undefined
  /** 0 if the actor is the top of the tree. */
  #depth: number
  /** For a top, the number of the message that has spawned the tree. */
  #message = 0
  #held: FirstTurn[] | undefined

  /** `own` is the actor's own first turn, if it is a child on its parent's thread. */
  constructor(all: FirstTurns, own: FirstTurn | undefined) {
    this.#all = all
    this.#tree = own?.tree
    this.#depth = own === undefined ? 0 : own.depth + 1
  }

  /** Whether a child is held. Siblings are released in order, so the last one tells. */
  get isHolding(): boolean {
    return this.#held?.at(-1)?.isHeld === true
  }

  /** `message` is the number of the actor's message that has spawned the child. */
  add(child: Task, message: number): FirstTurn {
    const isOtherWork = this.#depth === 0 ? message !== this.#message : message > FIRST_MESSAGES
    if (this.#tree === undefined || isOtherWork) {
      this.release()
      this.#tree = new TreeTurns(this.#all.runQueue)
      this.#depth = 0
      this.#message = message
    }
    const turn = new FirstTurn(this.#tree, this.#depth, child)
    if (this.#depth > 0 && this.#tree.isCrowded) {
      this.#all.hold(turn)
      this.#held ??= []
      this.#held.push(turn)
    } else turn.release()
    return turn
  }

  /** What the actor spawns after the end of a child is new work, and not the growth of its tree. */
  childEnded(): void {
    this.#tree = undefined
  }

  /** Before the actor's next message, which may fail and so end its children with their messages. */
  release(): void {
    for (const turn of this.#held ?? []) turn.release()
    this.#held = undefined
  }
}
