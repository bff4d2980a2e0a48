// Runs the user's application under faults, live and in a simulation.
export { aimOf, isApplicationFault, OPERATIONS } from '../application/run/application-faults.ts'
export type {
  ApplicationProcess,
  ApplicationWorld,
  ProcessEvents,
  ProcessExit,
} from '../application/run/application-world.ts'
export { entryOf, FaultSchedule, type InjectedFault } from '../application/run/fault-schedule.ts'
export { FaultTriggers, type Occurrence } from '../application/run/fault-triggers.ts'
export type { MadeRecord } from '../application/run/feeds.ts'
export { ApplicationRunner } from '../application/run/runner.ts'
export { search } from '../application/run/search.ts'
export { serviceConnection } from '../application/run/service-connection.ts'
export { RoundTrips } from '../application/run/services.ts'
export { Waits } from '../application/run/waits.ts'
