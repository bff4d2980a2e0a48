// The faults of a seed. A test takes milliseconds of virtual time between its skips, so faults at random times would
// miss it: each one waits for one of the writes that the run without faults has counted.
import { type PlannedFault, pick } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import { RandomKey } from '@actorlog/runtime'
import type { TestFault } from './system-test.ts'

/** The operation that faults wait for: a Produce or EndTxn request reaches a broker. */
export const WRITE = 'write'

const FAULTS_MAX = 4
/** Some faults end before anyone notices, and some outlast a session of 10 s. */
const DURATIONS_MS = [200, 2_000, 12_000]

type Drawn = Omit<PlannedFault, 'id' | 'when'>

const lost =
  (kind: string) =>
  (forMs: number, random: Random): Drawn => {
    const api = pick(['Produce', 'EndTxn', 'EndTxn', 'Fetch'], random)
    return { kind, target: { calls: { api, plane: 'client', nth: 1 } }, params: {}, forMs }
  }

const DRAW: Readonly<Record<TestFault, (ms: number, random: Random) => Drawn>> = {
  'crash-client': (downMs) => ({ kind: 'U01', target: { client: 'any' }, params: { downMs } }),
  'pause-client': (ms) => ({ kind: 'U02', target: { client: 'any' }, params: { ms } }),
  kill: (forMs) => ({ kind: 'P01', target: { any: 'broker' }, params: {}, forMs }),
  pause: (forMs) => ({ kind: 'P07', target: { any: 'broker' }, params: {}, forMs }),
  'lost-answer': lost('K03'),
  'lost-request': lost('K04'),
}

/** The names of all kinds. */
export const TEST_FAULTS: readonly string[] = Object.keys(DRAW)

/** One to four faults of these kinds, among the first `writes` writes. */
export function drawFaults(seed: number, kinds: readonly string[], writes: number): PlannedFault[] {
  const random = RandomKey.ofSeed(seed).child('test-faults').stream()
  const draws = Object.entries(DRAW).flatMap(([name, draw]) =>
    // Only a crash makes a handler run again for sure, which is what most tests are there to meet.
    kinds.includes(name) ? (name === 'crash-client' ? [draw, draw, draw] : [draw]) : [],
  )
  return Array.from({ length: 1 + random.below(FAULTS_MAX) }, (_, at) => ({
    id: `F${at + 1}`,
    ...pick(draws, random)(pick(DURATIONS_MS, random), random),
    when: { operation: WRITE, outcome: 'ok', nth: 1 + random.below(writes) },
  }))
}
