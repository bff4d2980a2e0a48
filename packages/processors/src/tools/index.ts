// Reads and repairs stored processors, for the commands and the console.

export { decodeFrontier } from '../records/origin.ts'
export { BLOCKED, TIMERS, type TimeWindow } from '../records/windows.ts'
export { blockedRecordIn } from '../store/blocked-records.ts'
export { singleTimerArgs } from '../store/key-timers.ts'
export { processorFailures } from './failures.ts'
export { type ProcessorKeyDescription, readProcessorKey } from './keys.ts'
export {
  describeProcessor,
  listProcessors,
  type ProcessorDescription,
  type ProcessorFigures,
} from './reading.ts'
