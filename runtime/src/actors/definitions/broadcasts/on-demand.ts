// In the bundle, this module is loaded when a program first defines a broadcast (.ci/bundle-plugin.mjs).
export { broadcast } from './broadcast.ts'
