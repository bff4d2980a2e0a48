// What only the threads of a pool, and their peers, need. In the bundle, this module and its imports are loaded when
// one of these names is first used (.ci/bundle-plugin.mjs).
export { GatedWriter } from './thread-gate.ts'
