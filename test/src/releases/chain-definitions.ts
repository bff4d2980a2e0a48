// The chain of processors that a release has left in the middle, and that today's code continues.
//
//   sales ──▶ tidy ──▶ tidied ──▶ pass ──▶ passed ──▶ hours ──▶ totals
import type { Cluster } from 'actorlog'
import type { ProcessorDefinition } from 'actorlog/actors'

type Library = Pick<typeof import('actorlog'), 'codec' | 'topic'> &
  Pick<typeof import('actorlog/actors'), 'processor'>

/** The first processor takes `at` as its event time. */
interface Sale {
  readonly id: number
  readonly at: number
}

export const CHAIN_TOPICS: readonly string[] = ['sales', 'tidied', 'passed']
const DAY = Date.UTC(2024, 4, 1)
const MINUTE = 60_000

/** `suffix` and `options` are for the later two processors and their outputs. Release 0.4.0 had no `filledBy`. */
export function chainOf(
  { processor, topic, codec }: Library,
  isDeclared = false,
  suffix = '',
  options: { readonly timestamp?: 'carried' } = {},
): ProcessorDefinition[] {
  const salesIn = (name: string) => topic(name, { key: codec.string, value: codec.json<Sale>() })
  const [sales, tidied, passed] = [salesIn('sales'), salesIn('tidied'), salesIn(`passed${suffix}`)]
  const from = <T>(topic: T, filledBy: string): T =>
    isDeclared ? ({ topic, filledBy } as T) : topic
  return [
    processor('tidy', {
      input: sales,
      timestamp: ({ value }) => value.at,
      process(_, { key, value, partition }) {
        this.send(tidied, { key, value, partition })
      },
    }),
    processor(`pass${suffix}`, {
      ...options,
      input: from(tidied, 'tidy'),
      process(_, { key, value, partition }) {
        this.send(passed, { key, value, partition })
      },
    }),
    processor(`hours${suffix}`, {
      input: from(passed, `pass${suffix}`),
      idleTimeout: 500,
      window: { size: '1h' },
      state: (): { ids: number[] } => ({ ids: [] }),
      process: ({ ids }, { value }) => ids.push(value.id),
      closed({ ids }, { key, start }) {
        this.send(`totals${suffix}`, { value: `${key} ${(start - DAY) / 60 / MINUTE}: ${ids}` })
      },
      late({ value }) {
        this.send(`totals${suffix}`, { value: `late ${value.id}` })
      },
    }),
  ]
}

/** Sale `id` is made `20 * id` minutes after 9:00, and written six hours later. */
export async function sell(cluster: Cluster, ids: number[], partitions: number[]): Promise<void> {
  const records = ids.flatMap((id) =>
    partitions.map((partition) => {
      const at = DAY + (540 + 20 * id) * MINUTE
      const value = JSON.stringify({ id, at })
      return { key: `till-${partition}`, value, partition, timestamp: new Date(at + 360 * MINUTE) }
    }),
  )
  await cluster.producer().sendAll('sales', records)
}

/** Sells the rest, now in both partitions, and resolves with the first totals. */
export async function finish(cluster: Cluster, topic: string, count: number): Promise<string[]> {
  await sell(cluster, [8, 9, 10, 11, 12], [0, 1])
  return await totalsIn(cluster, topic, count)
}

export async function totalsIn(cluster: Cluster, topics: string, count: number): Promise<string[]> {
  const totals: string[] = []
  await using consumer = cluster.consumer({ topics, from: 'earliest', isolation: 'read_committed' })
  for await (const { value } of consumer) if (totals.push(`${value}`) === count) break
  return totals.sort()
}
