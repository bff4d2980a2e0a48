// Finds entities, processors and workflows, and shows their values and figures.

export {
  callText,
  cutOff,
  ownersOf,
  plainOf,
  scheduleText,
  timeText,
  valueText,
} from './entity-values.ts'
export { knownEntity, knownKey } from './known-entity.ts'
export { describeWhole, type WholeProcessor } from './processor-figures.ts'
export { ENTITIES, ofKnown, PROCESSORS, type ProgramType } from './program-types.ts'
export { runsWithCounts } from './run-counts.ts'
export {
  RUN_STATUSES,
  type RunAction,
  runRefusal,
  stepName,
  waitingText,
} from './workflow-values.ts'
