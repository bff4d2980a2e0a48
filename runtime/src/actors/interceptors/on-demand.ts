// What only the threads of a system with interceptors need. In the bundle, this module and its imports are loaded when
// a name is first used (.ci/bundle-plugin.mjs).
export { interceptorAmong } from './sources.ts'
