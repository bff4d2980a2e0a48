// `actorlog/test`: a cluster for each test file or test, and entities and processors in virtual time, under vitest,
// Jest and node:test.

export type { TestHooks } from '@actorlog/cluster-api/test'
export {
  type TestClusterOptions,
  type UseClusterOptions,
  useCluster,
  withCluster,
  withSystem,
} from '@actorlog/cluster-api/test'
export type { SystemTestOptions, TestFault, TestSystem } from '@actorlog/with-system'
