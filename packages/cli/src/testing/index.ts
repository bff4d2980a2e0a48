// Test support: runs commands, also on a broken cluster.

export { traceIn } from '../exec/fixtures/trace-json.ts'
export {
  type BrokenCluster,
  brokenCluster,
  STATES,
  type State,
} from '../fixtures/broken-cluster.ts'
export { COMMAND_ROWS, WITHOUT_CLUSTER } from '../fixtures/command-rows.ts'
export type { Expected, Row } from '../fixtures/outage-rows.ts'
export { NOT_CALLED, ROUTE_ROWS } from '../fixtures/route-rows.ts'
export { runAttended, runCommand } from './command-in-process.ts'
export { CommandHome, WITH_SIGNALS } from './command-line.ts'
export { startHeld } from './held-writes.ts'
