// What only a thread needs that starts a system. Each worker imports the user's definitions, and with them `System`. In
// the bundle, this module and its imports are loaded when one of these names is first used (.ci/bundle-plugin.mjs).
export { LocalSystem } from '../../local-system.ts'
export { ThreadSystem } from '../../threads/thread-system.ts'
export { DeathRecord } from '../fatal-calls.ts'
