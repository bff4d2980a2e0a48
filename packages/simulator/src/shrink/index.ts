// Makes the plan of a failed simulation smaller, for as long as the simulation still fails.
export { shrink } from './shrink.ts'
export type { Replay } from './shrinking.ts'
