// Lets a workflow or a simulation put its own clocks and random numbers in place of the global ones.

export { timedUuid } from './chance.ts'
export { dateWith } from './clocks.ts'
export { current, type Reading, type ReplayedSources } from './current.ts'
export { type Override, overriding } from './overrides.ts'
export { callWithSources, replacingSources } from './swapped.ts'
export { unwrapped, wrapSources } from './wrapped.ts'
