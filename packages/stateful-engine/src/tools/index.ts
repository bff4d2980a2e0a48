// What the commands and the console share for each kind of program.

export { availablePartitions, lookUpOptions } from './availability.ts'
export {
  type BlockedMessage,
  type FailureChoice,
  type FailureSource,
  type Failures,
  FailureTools,
  type SettledFailures,
} from './failures.ts'
export { withinLimits } from './limits.ts'
export { describeGroup, ownerOf, type PartitionOwner } from './owners.ts'
export {
  firstProgress,
  type LookUp,
  readProgresses,
  sumOf,
  unlessForeign,
} from './stored-progress.ts'
export type { TimerDescription } from './timers.ts'
