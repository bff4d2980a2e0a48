// `actorlog/test`: a cluster for each test file or test, and entities and processors in virtual time, under vitest,
// Jest and node:test.
export type { SystemTestOptions, TestFault, TestSystem } from '@actorlog/with-system'
export type { TestHooks } from './hooks.ts'
export { type TestClusterOptions, withCluster } from './test-cluster.ts'
export { type UseClusterOptions, useCluster } from './use-cluster.ts'
export { withSystem } from './with-system.ts'
