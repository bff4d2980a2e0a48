// What only a pool with threads of its own needs. In the bundle, this module and its imports are loaded when one of
// these names is first used (.ci/bundle-plugin.mjs).
export { PoolThreads } from './pool-threads.ts'
export { servePoolThread } from './thread-end.ts'
