// What only an actor with interceptors needs. In the bundle, this module and its imports are loaded when its name is
// first used (.ci/bundle-plugin.mjs).
export { handlersOn } from './intercepted-handlers.ts'
