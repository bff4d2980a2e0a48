// Follows the objects in the states of one definition, to find one that several states hold and that changes.
//
// That alone proves no mistake: a handler may store the rates that other code reloads in place. It is certain only if
// the object has changed during a call whose state holds it. So some objects are also compared before each call.
import { spend } from './budget.ts'
import { type Contents, holdsSame, isFrozen, shallowCopy, sizeOf } from './state-contents.ts'

/** What is known of a shared object. 'unchanged' means that no change was seen, but one may have been missed. */
export interface Sharing {
  readonly object: object
  readonly change: 'by a call' | 'unexplained' | 'unchanged'
}

/** A call that has succeeded, with its state's contents before and after it. */
export interface ComparedCall {
  readonly holder: unknown
  readonly before: Contents
  readonly after: Contents
  readonly hasAwaited: boolean
}

interface Sighting {
  /** The owner of the first state that held the object. */
  readonly holder: unknown
  /** What the object held when it was last seen. Undefined if a call may have changed it unseen. */
  values: object | undefined
  /** Whether the state of another owner has held it too. */
  isShared?: boolean
  /** Whether a call has changed it, so that it holds the data of its first owner. */
  isPrivate?: boolean
  /** Whether a call of another owner has stored it without changing it. */
  wasLeftUnchanged?: boolean
  /** The number of the first call before which it was compared, and of the latest before which it had changed. */
  watchedFrom?: number
  changedBefore?: number
}

/** Of the objects that calls have newly put into states, the first with so many values together are watched. */
const FIRST_VALUES_MAX = 2000
const SHARED_MAX = 100

/** One for each guard. */
export class SharedObjects {
  /** Whether a call has failed. The mistake can then recur in any call. */
  hasFailed = false
  readonly #sightings = new WeakMap<object, Sighting>()
  /** The objects that hold the change of a call which has failed. */
  readonly #damaged = new WeakSet<object>()
  readonly #firstWatched = new Map<object, Sighting>()
  readonly #sharedWatched = new Map<object, Sighting>()
  readonly #callNumbers = new WeakMap<Contents, number>()
  #firstValuesLeft = FIRST_VALUES_MAX
  #calls = 0

  /** Before a compared call: notes the changes that are not its own. */
  begin(before: Contents): void {
    this.#callNumbers.set(before, ++this.#calls)
    for (const watched of [this.#firstWatched, this.#sharedWatched])
      for (const [object, sighting] of watched) {
        if (sighting.values !== undefined && holdsSame(object, sighting.values)) continue
        sighting.values = shallowCopy(object)
        sighting.changedBefore = this.#calls
      }
    for (const object of this.#sharedWatched.keys()) spend(sizeOf(object), 0)
  }

  /** The guard has begun to sample, so from now on only shared objects are worth their comparisons. */
  endFirstCalls(): void {
    if (this.#firstValuesLeft < 0) return
    this.#firstValuesLeft = -1
    for (const [object, sighting] of this.#firstWatched)
      if (!this.#sharedWatched.has(object)) delete sighting.watchedFrom
    this.#firstWatched.clear()
  }

  /** After a call with a stored state. Returns the worst finding. */
  end(call: ComparedCall): Sharing | undefined {
    let found: Sharing | undefined
    for (const [object, values] of call.after) {
      const change = this.#judge(call, object, values)
      if (change !== undefined && found?.change !== 'by a call') found = { object, change }
    }
    this.hasFailed ||= found?.change === 'by a call'
    return found
  }

  /** For an object of a state whose calls are not judged. Without `values`, they may have changed it before. */
  see(object: object, holder: unknown, values: object | undefined): Sharing | undefined {
    const first = this.#sightings.get(object)
    if (first === undefined) this.#sightings.set(object, { holder, values })
    if (first === undefined || first.holder === holder) return undefined
    if (first.values === undefined) return { object, change: 'unchanged' }
    return holdsSame(object, first.values) ? undefined : { object, change: 'unexplained' }
  }

  /** An object in these contents that holds the change of a failed call. */
  damagedIn(contents: Contents): object | undefined {
    return [...contents.keys()].find((object) => this.#damaged.has(object))
  }

  #judge(call: ComparedCall, object: object, values: object): Sharing['change'] | undefined {
    if (isFrozen(object)) return undefined
    const held = call.before.get(object)
    const sighting = this.#sightings.get(object)
    if (sighting === undefined) {
      const isPrivate = held !== undefined && !holdsSame(object, held)
      const first = { holder: call.holder, values, isPrivate }
      this.#sightings.set(object, first)
      if (held === undefined) this.#watchFirst(object, first)
      return undefined
    }
    const isForeign = sighting.holder !== call.holder
    const differs = sighting.values !== undefined && !holdsSame(object, sighting.values)
    const isChanged = held ? !holdsSame(object, held) : this.#hasChangedIn(call, sighting, differs)
    sighting.values = values
    if (isChanged && (isForeign || sighting.isShared)) {
      this.#damaged.add(object)
      return 'by a call'
    }
    if (isForeign && held === undefined && sighting.isPrivate) return 'by a call'
    sighting.isPrivate ||= isChanged
    if (isForeign) {
      sighting.isShared = true
      sighting.wasLeftUnchanged ||= !differs
      if (this.#sharedWatched.size < SHARED_MAX) this.#watch(this.#sharedWatched, object, sighting)
    }
    return differs && held === undefined ? 'unexplained' : undefined
  }

  /** For an object that the call has put into its state. False if that is not known. */
  #hasChangedIn(call: ComparedCall, sighting: Sighting, differs: boolean): boolean {
    const { watchedFrom = Number.POSITIVE_INFINITY, changedBefore = 0 } = sighting
    const number = this.#callNumbers.get(call.before) ?? 0
    // Other code may have changed it while the call awaited.
    if (call.hasAwaited && sighting.wasLeftUnchanged) return false
    return watchedFrom <= number && (differs || changedBefore > number)
  }

  #watchFirst(object: object, sighting: Sighting): void {
    const size = sizeOf(object)
    if (size > this.#firstValuesLeft) return
    this.#firstValuesLeft -= size
    this.#watch(this.#firstWatched, object, sighting)
  }

  #watch(watched: Map<object, Sighting>, object: object, sighting: Sighting): void {
    watched.set(object, sighting)
    sighting.watchedFrom ??= this.#calls + 1
  }
}
