// Tells plain objects from instances. Every worker thread loads this at its start.

/** Whether it is the prototype of an object literal, in this realm or in that of a test runner. */
export function isPlainPrototype(prototype: object | null): boolean {
  if (prototype === Object.prototype || prototype === null) return true
  return Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, 'isPrototypeOf')
}
