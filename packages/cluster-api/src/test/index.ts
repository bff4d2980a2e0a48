// A cluster or a system for each test.
export type { TestHooks } from './hooks.ts'
export { type TestClusterOptions, withCluster } from './test-cluster.ts'
export { type UseClusterOptions, useCluster } from './use-cluster.ts'
export { withSystem } from './with-system.ts'
