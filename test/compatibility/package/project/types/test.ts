// `actorlog/test` takes a runner's whole module as its hooks.
import * as hooks from 'node:test'
import { useCluster } from 'actorlog/test'

export const servers: string = useCluster({
  per: 'test',
  topics: ['orders'],
  hooks,
}).bootstrapServers
// @ts-expect-error: a cluster is per file or per test
useCluster({ per: 'suite' })
