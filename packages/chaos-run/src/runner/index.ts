// Runs the user's application under faults, live and in a simulation.
export { aimOf, OPERATIONS } from '../run/faults/aim.ts'
export { isApplicationFault } from '../run/faults/application-faults.ts'
export {
  entryOf,
  FaultSchedule,
  type InjectedFault,
} from '../run/faults/fault-schedule.ts'
export { FaultTriggers, type Occurrence } from '../run/faults/fault-triggers.ts'
export { search } from '../run/faults/search.ts'
export type { MadeRecord } from '../run/inputs/feeds.ts'
export type {
  ApplicationProcess,
  ApplicationWorld,
  ProcessEvents,
  ProcessExit,
} from '../run/runner/application-world.ts'
export { ApplicationRunner } from '../run/runner/runner.ts'
export { Waits } from '../run/runner/waits.ts'
export { serviceConnection } from '../run/services/service-connection.ts'
export { RoundTrips } from '../run/services/services.ts'
