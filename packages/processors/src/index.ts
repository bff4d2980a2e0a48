// Defines processors, and reads their states.
export { type ProcessorDefinition, processor } from './definition.ts'
export type {
  ClosedWindow,
  KeyedContext,
  ProcessorContext,
  ProcessorOptions,
  ToldEntity,
  WindowState,
} from './options.ts'
export {
  type ProcessorReader,
  type ProcessorState,
  type ProcessorStatesOptions,
  StateReader,
} from './reading/state-reader.ts'
export type { Table } from './tables/table-reader.ts'
