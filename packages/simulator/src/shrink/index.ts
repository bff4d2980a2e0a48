// Shrinks a failing run.
export { shrink } from './shrink.ts'
export type { Replay } from './shrinking.ts'
