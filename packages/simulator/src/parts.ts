// The parts of a simulation, for a package that runs its own programs in one.

export { leaderLogs } from './application/leader-logs.ts'
export { RealHandles } from './hosted/inside/real-handles.ts'
export { virtualDate } from './hosted/inside/virtual-clock.ts'
export {
  type PromisedTimers,
  promisedTimers,
  timeoutSignal,
} from './hosted/inside/virtual-timers.ts'
export { unexpectedError } from './library/checkers/c87-own-errors.ts'
export { type CommittedLog, isVisible } from './library/logs/committed-log.ts'
export { LogRecorder } from './library/logs/log-recorder.ts'
export { Service } from './library/process/service.ts'
export { type ProcessStage, SimProcess } from './library/process/sim-process.ts'
export { socketsInTurns } from './library/process/sockets-in-turns.ts'
export {
  applyOverrides,
  type Override,
  overridesOf,
  scheduleTurn,
  timersOf,
} from './library/process/turns.ts'
export { FaultInjector } from './run/fault-injector.ts'
export { Observer } from './run/observer.ts'
export { pass, passFor, passUntil } from './run/time.ts'
export type { Verdict } from './run/verdict.ts'
export { eachSegment } from './witness/written-log.ts'
export { SimWorld } from './world/sim-world.ts'
