// What a kind of program gives the engine, and what it gets from it.

export type {
  BlockedKey,
  FetchedPlace,
  Input,
  Logic,
  Program,
  Reply,
  Store,
  Stored,
  Task,
} from './program.ts'
export {
  HEARTBEAT_MS_MAX,
  PROGRAM_OPTIONS,
  type ProgramOptions,
  programSettings,
} from './program-options.ts'
