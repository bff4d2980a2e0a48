// Notices that other code than `apply` changes the state of an actor with events.
import { type Contents, hasChanged, readContents, refreshContents } from '@actorlog/runtime/actors'

/** A state with more values is watched in the first handlers of an instance, and then in a sample of them. */
const VALUES_PER_HANDLER = 100
const CREDIT_MAX = 20_000

/** One for each instance. */
export class OutsideChanges {
  /** The state as the last event has left it, while it is watched. */
  #contents: Contents | undefined
  #size = 0
  #credit = CREDIT_MAX
  #isChanged = false

  constructor(state: object) {
    this.#read(state)
  }

  /** Runs the `apply` of one event. */
  around(state: object, apply: () => void): void {
    this.#compare()
    const contents = this.#contents
    this.#contents = undefined
    apply()
    if (contents === undefined || this.#credit <= 0) return
    const size = refreshContents(contents)
    if (size === undefined) return this.#read(state)
    this.#contents = contents
    this.#size = size
    this.#spend()
  }

  /** At the end of a handler: whether such a change was seen since the end of the last one. */
  take(state: object): boolean {
    this.#compare()
    const isChanged = this.#isChanged
    this.#isChanged = false
    this.#credit = Math.min(this.#credit + VALUES_PER_HANDLER, CREDIT_MAX)
    if (isChanged || this.#contents === undefined) this.#read(state)
    else if (this.#credit < 0) this.#contents = undefined
    return isChanged
  }

  #compare(): void {
    if (this.#contents === undefined) return
    this.#isChanged ||= hasChanged(this.#contents)
    this.#spend()
  }

  #read(state: object): void {
    this.#contents = undefined
    if (this.#credit <= 0) return
    const { contents, count } = readContents(state, CREDIT_MAX)
    this.#size = count
    this.#spend()
    if (count <= CREDIT_MAX) this.#contents = contents
  }

  #spend(): void {
    if (this.#size > VALUES_PER_HANDLER) this.#credit -= this.#size
  }
}
