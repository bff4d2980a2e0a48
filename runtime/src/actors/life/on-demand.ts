// What only an actor with children or watches needs. In the bundle, this module and its imports are loaded when one of
// these names is first used (.ci/bundle-plugin.mjs). Supervision, stops and timers are loaded with the thread, since a
// failure must be handled, and its work retried, also when no file descriptor is left.
export { ChildTurns } from '../scheduling/child-turns.ts'
export { FirstTurns } from '../scheduling/first-turns.ts'
export { ActorWatches } from './actor-watches.ts'
export { spawnChild } from './children.ts'
