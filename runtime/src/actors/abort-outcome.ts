// An aborted ask rejects with the signal's very reason, so a pool adds the `outcome` of its job to that object. Other
// asks may be rejected with the same object, and the field must be true for each of them.

const mayHaveRun = new WeakSet<object>()
const withOutcome = new WeakSet<object>()

/** An ask or a call that may have begun is rejected with this reason. */
export function noteMayHaveRun(reason: unknown): void {
  if (!isObject(reason)) return
  mayHaveRun.add(reason)
  if (withOutcome.has(reason)) addOutcome(reason)
}

/** Leaves a reason alone that is frozen, or has a field of that name from elsewhere. */
export function addOutcome(reason: unknown): void {
  if (!isObject(reason) || ('outcome' in reason && !withOutcome.has(reason))) return
  withOutcome.add(reason)
  const value = mayHaveRun.has(reason) ? 'unknown' : 'not-written'
  Reflect.defineProperty(reason, 'outcome', { value, configurable: true, writable: true })
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
