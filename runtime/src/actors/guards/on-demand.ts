// A pool of plain functions has no state, so its threads need no guard. In the bundle, this module and its imports are
// loaded when the name is first used (.ci/bundle-plugin.mjs).
export { StateGuard } from './state-guard.ts'
