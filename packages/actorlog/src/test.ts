// `actorlog/test`: a cluster for each test file or test, and entities and processors in virtual time, under vitest,
// Jest and node:test.

export type { TestHooks } from '@actorlog/cluster-api/test/hooks'
export { type TestClusterOptions, withCluster } from '@actorlog/cluster-api/test/test-cluster'
export { type UseClusterOptions, useCluster } from '@actorlog/cluster-api/test/use-cluster'
export { withSystem } from '@actorlog/cluster-api/test/with-system'
export type { SystemTestOptions, TestFault, TestSystem } from '@actorlog/with-system'
