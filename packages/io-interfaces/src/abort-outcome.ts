// An aborted call rejects with the signal's very reason, so a pool adds the `outcome` of its job to that object. Asks,
// sends and other calls may be rejected with the same object, and the field must be true for each of them.

/** Global, as a user's module may import another copy of this library than its thread has loaded. */
const REASONS = Symbol.for('actorlog.abortReasons')

interface Reasons {
  readonly mayHaveRun: WeakSet<object>
  readonly withOutcome: WeakSet<object>
}

/** A call that may have taken effect is rejected with this reason. */
export function noteMayHaveRun(reason: unknown): void {
  if (!isObject(reason)) return
  reasons().mayHaveRun.add(reason)
  if (reasons().withOutcome.has(reason)) addOutcome(reason)
}

/** Leaves a reason alone that is frozen, or has a field of that name from elsewhere. */
export function addOutcome(reason: unknown): void {
  const { mayHaveRun, withOutcome } = reasons()
  if (!isObject(reason) || ('outcome' in reason && !withOutcome.has(reason))) return
  withOutcome.add(reason)
  const value = mayHaveRun.has(reason) ? 'unknown' : 'not-written'
  Reflect.defineProperty(reason, 'outcome', { value, configurable: true, writable: true })
}

function reasons(): Reasons {
  if (!(REASONS in globalThis))
    Reflect.set(globalThis, REASONS, { mayHaveRun: new WeakSet(), withOutcome: new WeakSet() })
  return Reflect.get(globalThis, REASONS)
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
