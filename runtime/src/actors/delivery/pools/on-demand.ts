// What only a sender needs that chooses a pool's members itself, or whose pool has threads of its own. In the bundle,
// this module and its imports are loaded when one of these names is first used (.ci/bundle-plugin.mjs).
export { PoolMembers } from './pool-members.ts'
export { ThreadRequests } from './thread-requests.ts'
