// Node's ticks and microtasks, which take no time. They are taken now, before a test's fake timers can replace them.
// A fake that is on already hides Node's own function, and would never run once its test has ended.

type Queue = (work: () => void) => void

export const nextTick: Queue =
  process.nextTick.name === 'nextTick' ? process.nextTick : (work) => process.nextTick(work)

export const queueMicrotask: Queue =
  globalThis.queueMicrotask.name === 'queueMicrotask'
    ? globalThis.queueMicrotask
    : (work) => globalThis.queueMicrotask(work)
