// `actorlog/test`: a cluster for each test file or test, and entities and processors in virtual time, under vitest,
// Jest and node:test.

export type { TestHooks } from '@actorlog/library/test/hooks'
export { type TestClusterOptions, withCluster } from '@actorlog/library/test/test-cluster'
export { type UseClusterOptions, useCluster } from '@actorlog/library/test/use-cluster'
export { withSystem } from '@actorlog/library/test/with-system'
export type { SystemTestOptions, TestFault, TestSystem } from '@actorlog/with-system'
