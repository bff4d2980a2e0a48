// What the tests of the library's planted bugs share. Each bug takes many seconds, so they are in several files.
import { compileScenario, type Scenario } from '@actorlog/chaos/scenario'
import { simCatalogue } from '@actorlog/simulator/library'
import { SimulationPool } from '@actorlog/simulator/pool'

const SEEDS_MAX = 20
/**
 * For all files of a process, as a new thread spends most of a run on loading and compiling. An idle one ends with it.
 */
const well = new SimulationPool({ workers: 1 })
/** Several bugs are found by the same plan. */
const findingsByPlan = new Map<string, readonly unknown[]>()

/** By planted bug. */
export type Cases = Record<string, [checker: string, Scenario]>

/** A bank; with `aborts`, its process is killed while a transaction is open. */
export function bank({
  aborts = false,
  concurrency = 4,
  onlyTransactions = false,
}: {
  aborts?: boolean
  concurrency?: number
  /** Every commit is a transaction, so the one that is aborted is likely to hold a reply. */
  onlyTransactions?: boolean
} = {}): Scenario {
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
    ...(onlyTransactions && { 'transactional.id.expiration.ms': 3_000_000 }),
  }
  const faults: Scenario['faults'] = [
    // A lost request would also hold up what a planted bug sends behind it.
    {
      at: '1500ms',
      for: '1s',
      kind: 'refusal',
      target: { calls: { api: 'EndTxn' } },
      params: { error: 'CONCURRENT_TRANSACTIONS' },
    },
    // The first two clients are the run's own.
    { at: '2400ms', kind: 'crash-client', target: { client: 3 }, params: { downMs: 100 } },
  ]
  return {
    time: '6s',
    cluster: { brokers: 1, properties },
    workloads: [
      { kind: 'entities', params: { rate: 10, isAsync: !onlyTransactions, concurrency } },
    ],
    faults: aborts ? faults : [],
  }
}

/** The findings without the bug, at the first seed at which the checker finds it. Throws if there is none. */
export async function findingsWithout(
  mutant: string,
  [checker, scenario]: Cases[string],
): Promise<readonly unknown[]> {
  const program = new URL('./mutant-thread.ts', import.meta.url)
  await using ill = new SimulationPool({ workers: 1, program, programInput: mutant })
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    const options = { seed: String(seed), catalogue: simCatalogue }
    const plan = compileScenario({ time: '20s', ...scenario }, options)
    const { findings } = (await ill.run(plan)).verdict
    if (!findings.some((finding) => finding.checker === checker)) continue
    const key = JSON.stringify(plan)
    const without = findingsByPlan.get(key) ?? (await well.run(plan)).verdict.findings
    findingsByPlan.set(key, without)
    return without
  }
  throw new Error(`${checker} has not found ${mutant} in ${SEEDS_MAX} seeds`)
}
