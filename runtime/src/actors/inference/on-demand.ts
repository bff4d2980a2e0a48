// A pool of plain functions has no definition and stores nothing, so its threads need none of these. In the bundle,
// this module and its imports are loaded when a name is first used (.ci/bundle-plugin.mjs).
export { checkedSend, checkNoHiddenData } from './hidden-data.ts'
export { forgetLoads, nextOrigin } from './origin.ts'
export { askUnlessAwaited } from './self-ask.ts'
