// Runs many plans in parallel, one per worker.
export { RUN_CHECKER } from '../run/error-finding.ts'
export type { RunRequest } from './pooled-run.ts'
export { type PooledRun, SAME_RUN_CHECKER } from './pooled-run.ts'
export { runInOrder } from './run-in-order.ts'
export { type PooledRunOptions, type PoolOptions, SimulationPool } from './simulation-pool.ts'
