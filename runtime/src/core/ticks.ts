// Node's ticks and microtasks, which take no time. They are taken now, before a test's fake timers can replace them.
// A fake that is on already hides Node's own function, and would never run once its test has ended.

type Queue = (work: () => void) => void

/** The fakes of Jest and Vitest have the name of the original, and their `clock`. */
function isOwn(queue: Queue, name: string): boolean {
  return queue.name === name && !('clock' in queue)
}

export const nextTick: Queue = isOwn(process.nextTick, 'nextTick')
  ? process.nextTick
  : (work) => process.nextTick(work)

export const queueMicrotask: Queue = isOwn(globalThis.queueMicrotask, 'queueMicrotask')
  ? globalThis.queueMicrotask
  : (work) => globalThis.queueMicrotask(work)
