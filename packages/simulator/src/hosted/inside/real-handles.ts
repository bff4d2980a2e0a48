// Finds resources that a program has opened in the real world, bypassing the virtual one. Reading files is allowed, and
// time waits for it; anything else that stays open would make the program nondeterministic.

import { createHook } from 'node:async_hooks'

/** File system requests, which end by themselves. */
const READING = /^(FSReq|FileHandle|CloseReq)/
/** Node keeps it for reuse after a blob of a file has been read. */
const KEPT = 'FileHandleReadWrap'
/** A thread's output goes through one of these. */
const PRINTING = 'MessagePort'

/** Node reads or writes a whole file in one job, which it does not list among the active resources. */
const fileJobs = new Set<number>()
const fileJobHooks = {
  trackPromises: false,
  init(id: number, type: string, _: number, resource: object): void {
    if (type === 'FSREQCALLBACK' && resource.constructor.name.endsWith('FileJob')) fileJobs.add(id)
  },
  after: (id: number): void => void fileJobs.delete(id),
  // A request that Node refuses at once has no callback.
  destroy: (id: number): void => void fileJobs.delete(id),
}
const fileJobHook = createHook(fileJobHooks)

/** Compares the open resources with those at the start. */
export class RealHandles {
  readonly #known = countsOf(process.getActiveResourcesInfo())

  constructor() {
    fileJobHook.enable()
  }

  /** True while a file is being read or written. */
  get areReading(): boolean {
    return (
      fileJobs.size > 0 ||
      process.getActiveResourcesInfo().some((name) => READING.test(name) && name !== KEPT)
    )
  }

  /** Node's names of the resources opened since. */
  strangers(): readonly string[] {
    const counts = countsOf(process.getActiveResourcesInfo())
    return [...counts]
      .filter(([name, count]) => count > (this.#known.get(name) ?? 0))
      .filter(([name]) => !READING.test(name) && name !== PRINTING)
      .map(([name]) => name)
  }
}

function countsOf(names: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1)
  return counts
}
