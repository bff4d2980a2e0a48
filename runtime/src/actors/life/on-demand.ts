// What only an actor with children, timers or watches needs. In the bundle, this module and its imports are loaded when
// one of these names is first used (.ci/bundle-plugin.mjs). Supervision and stops are loaded with the thread, which
// must still handle a failure when no file descriptor is left.
export { ChildTurns } from '../scheduling/child-turns.ts'
export { FirstTurns } from '../scheduling/first-turns.ts'
export { ActorWatches } from './actor-watches.ts'
export { spawnChild } from './children.ts'
export { MessageTimer } from './message-timer.ts'
