// Faults that show only in a deployment, after a downtime or with a bad record are found.
import { LONG } from '@actorlog/assert/long-tests'
import type { Scenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { bank, type Cases, findingsWithout } from './library.test.kit.ts'

t.setTimeout(1_200_000)

function service(kind: string, params: Record<string, string | number | boolean>): Scenario {
  return { ...bank(), workloads: [{ kind, params: { rate: 10, ...params } }] }
}

const cases: Cases = {
  L17: ['C95', service('entities', { downtime: true })],
  L18: ['C95', service('processor', { chain: 'plain', partitions: 3, downtime: true })],
  L19: ['C96', service('entities', { deploys: 'restarts' })],
  L20: ['C97', service('entities', { deploys: 'versions' })],
  L21: ['C97', service('processor', { chain: 'held' })],
  L44: ['C100', service('entities', { outage: 'short' })],
  L45: ['C100', service('entities', { downtime: true, skips: true })],
}

for (const [mutant, its] of Object.entries(cases))
  t.test(`${its[0]} finds ${mutant}`, LONG, async (t) =>
    t.same(await findingsWithout(mutant, its), []),
  )
