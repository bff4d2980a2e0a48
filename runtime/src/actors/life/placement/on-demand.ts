// What only children on other threads need. In the bundle, this module and its imports are loaded when one of these
// names is first used (.ci/bundle-plugin.mjs).
export { RemoteChildren } from './remote-children.ts'
export { RemoteParents } from './remote-parents.ts'
