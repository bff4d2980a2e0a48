// A user's test of entities and processors, in virtual time.
export type { RunGlobals } from './guarded-turns.ts'
export { runSystemTest } from './seeds.ts'
export type { SystemTest, SystemTestOptions, TestFault, TestSystem } from './system-test.ts'
