// The lag, seeks and blocked work of groups.

export {
  blockedText,
  blockedWork,
  lastingBlockedWork,
  listingCommand,
  possibleGroups,
  workLeft,
} from './blocked-work.ts'
export { findGroup, groupLag, groupLagFields, lagOf, WHOLE_LAG } from './lag.ts'
export { expectOwnOffsets, positionText, programOf } from './program-group.ts'
export { type Chosen, expectStartOffsets, type Goal, type Seek, seekGroup } from './seek.ts'
export { readersOf } from './topic-readers.ts'
