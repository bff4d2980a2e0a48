// What only a thread needs that starts a system. Each worker imports the user's definitions, and with them `System`. In
// the bundle, this module and its imports are loaded when one of these names is first used (.ci/bundle-plugin.mjs).

export { CallerThreadRules } from './caller-thread.ts'
export { Closing } from './closing/closing.ts'
export { Directory } from './directory.ts'
export { Pools } from './pools/pools.ts'
export { RecentFailures } from './view/recent-failures.ts'
export { Warnings } from './warnings.ts'
export { startInline, WorkerThreads } from './workers.ts'
