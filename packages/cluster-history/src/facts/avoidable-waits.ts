// Adds up the waits that the brokers have seen, and that the timing 'fast', or a single broker, would have removed.

import type { SeenWait } from '@actorlog/broker'
import { groupBy } from './fact.ts'

type Span = Pick<SeenWait, 'from' | 'to'>

/**
 * The time in which at least one client was waiting for a timer that 'fast' shortens.
 *
 * A wait for a Fetch counts only while the client waits at every broker. For a broker from which it has nothing to
 * fetch, a client may sleep just as long by its own timer, as kafkajs does.
 */
export function avoidableWaitMs(waits: readonly SeenWait[], brokers: number): number {
  const all = waits.flatMap((it) => (it.of === 'fetch' ? [it] : []))
  const fetches = [...groupBy(all, (it) => [it.client]).values()].flatMap((own) => {
    const spans = [...groupBy(own, (it) => [it.broker]).values()].flatMap((it) => covered(it, 1))
    return covered(spans, brokers)
  })
  return totalMs([...fetches, ...waits.filter(({ of }) => of === 'group')])
}

/** The time in which at least one consumer slept for a broker that has none of its partitions. */
export function idleBrokerWaitMs(waits: readonly SeenWait[], brokers: number): number {
  return totalMs(waits.filter((it) => it.of === 'idle-broker' && it.fetchedBrokers < brokers))
}

function totalMs(spans: readonly Span[]): number {
  return Math.round(covered(spans, 1).reduce((sum, { from, to }) => sum + to - from, 0))
}

/** The times that at least `depth` of the spans cover. */
function covered(spans: readonly Span[], depth: number): Span[] {
  const edges = spans
    .flatMap(({ from, to }) => [
      { at: from, step: 1 },
      { at: to, step: -1 },
    ])
    .sort((a, b) => a.at - b.at || a.step - b.step)
  const found: Span[] = []
  let open = 0
  let from = 0
  for (const { at, step } of edges) {
    if (step < 0 && open === depth) found.push({ from, to: at })
    open += step
    if (step > 0 && open === depth) from = at
  }
  return found
}
