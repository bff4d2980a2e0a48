// What only broadcasts need. In the bundle, this module and its imports are loaded when one of these names is first
// used (.ci/bundle-plugin.mjs).
export { Publishers } from './publishers.ts'
export { Subscriptions } from './subscriptions.ts'
