// In the bundle, this module is loaded when a worker first starts an actor on the main thread (.ci/bundle-plugin.mjs).
export { importOnMain } from './import-on-main.ts'
