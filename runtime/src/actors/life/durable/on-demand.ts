// What only an actor with a journal needs. In the bundle, this module and its imports are loaded when one of these
// names is first used (.ci/bundle-plugin.mjs).
export { Commits } from './commits.ts'
export { checkState, stateAgain } from './second-state.ts'
