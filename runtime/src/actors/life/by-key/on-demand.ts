// What only actors by key need. In the bundle, this module and its imports are loaded when one of these names is first
// used (.ci/bundle-plugin.mjs).
export { AttemptMessages } from './held-messages.ts'
export { KeyedActors } from './keyed-actors.ts'
export { KeyedRefs } from './keyed-refs.ts'
