// Turns the events of a cluster into a scenario file that repeats its faults.

import { printable, someOf } from '@actorlog/user-io/text'
import type { ConsoleEvent } from './event-history.ts'

/** Longer than a broker's session, so that a shortened fault still causes its election. */
const GAP_MS_MAX = 15_000
const FIRST_FAULT_MS = 2_000
const AFTER_LAST_MS = 5_000

/** The cluster to describe. */
export interface ScenarioCluster {
  readonly brokers: readonly number[]
  readonly topics: readonly {
    readonly name: string
    readonly partitions: number
    readonly replicas: number
    readonly config?: Readonly<Record<string, string>>
  }[]
  /** Those that the scenario has no room for. */
  readonly omittedTopics?: readonly string[]
  /** These get the generated records; if there are none, all topics do. */
  readonly consumedTopics: readonly string[]
  /** The kinds of actors that a scenario can crash. */
  readonly actorKinds: readonly string[]
}

interface Step {
  readonly kind: string
  /** One broker, or the two ends of a link. */
  readonly brokers: readonly number[]
  readonly params?: unknown
  /** Set for faults of the catalogue, whose end is reported under it. */
  readonly id?: unknown
  readonly start: number
  end?: number
}

/** The YAML text. Faults that are still active at `now` end there. */
export function scenarioText(
  events: readonly ConsoleEvent[],
  cluster: ScenarioCluster,
  now: number,
): string {
  const { steps, omitted } = stepsOf(events, cluster.actorKinds)
  if (cluster.omittedTopics?.length) omitted.push(`the topics ${someOf(cluster.omittedTopics)}`)
  // A scenario numbers its brokers from 1, while a cluster that lost some has gaps.
  const nameOf = (id: number): string => `broker-${cluster.brokers.indexOf(id) + 1}`
  const kept = steps.filter(({ kind, brokers }) => {
    const isKnown = brokers.every((id) => cluster.brokers.includes(id))
    if (!isKnown) omitted.push(`${kind} of node ${brokers.join(' and ')}, not a broker now`)
    return isKnown
  })
  const clock = shortened(kept.flatMap(({ start, end = now }) => [start, end]))
  const faults = kept.map(({ kind, brokers, params, start, end = now }) => {
    const [from, to] = brokers.map(nameOf)
    const at = clock.get(start) ?? 0
    const fields = [
      `at: ${at}ms`,
      `kind: ${kind}`,
      `target: ${to === undefined ? from : `{ links: { from: ${from}, to: ${to} } }`}`,
      ...(params === undefined ? [] : [`params: ${JSON.stringify(params)}`]),
      `for: ${Math.max(1, (clock.get(end) ?? 0) - at)}ms`,
    ]
    return `  - { ${fields.join(', ')} }`
  })
  const size = cluster.brokers.length
  const topics =
    cluster.topics.length > 0 ? cluster.topics : [{ name: 'orders', partitions: 3, replicas: 3 }]
  const read = topics.filter(({ name }) => cluster.consumedTopics.includes(name))
  return [
    '# Exported from the actorlog console.',
    '#   actorlog sim scenario.yaml --seeds 20',
    '#   actorlog chaos run scenario.yaml -- node app.js',
    ...omitted.map((text) => `# Left out: ${printable(text)}`),
    'name: exported from the console',
    `cluster: { brokers: ${size} }`,
    'topics:',
    ...topics.map(
      (it) => `  - ${JSON.stringify({ ...it, replicas: Math.min(it.replicas, size) })}`,
    ),
    'workloads:',
    '  # sim runs the queue, and chaos run the feeds.',
    '  - { kind: queue, params: { producers: 2, readers: 1, rate: 20 } }',
    ...(read.length > 0 ? read : topics).map(
      ({ name }) => `  - { kind: feed, params: { topic: ${JSON.stringify(name)}, rate: 10 } }`,
    ),
    faults.length === 0 ? 'faults: []' : 'faults:',
    ...faults,
    `time: ${Math.ceil((Math.max(0, ...clock.values()) + AFTER_LAST_MS) / 1000)}s`,
    '',
  ].join('\n')
}

/** The scenario's time for each moment: in the same order, without the minutes in which nothing happened. */
function shortened(moments: readonly number[]): Map<number, number> {
  const clock = new Map<number, number>()
  let [time, last]: [number, number | undefined] = [FIRST_FAULT_MS, undefined]
  for (const moment of moments.toSorted((a, b) => a - b)) {
    time += Math.min(GAP_MS_MAX, moment - (last ?? moment))
    last = moment
    clock.set(moment, time)
  }
  return clock
}

function stepsOf(
  events: readonly ConsoleEvent[],
  actorKinds: readonly string[],
): { steps: Step[]; omitted: string[] } {
  let steps: Step[] = []
  const down = new Set<number>()
  const omitted: string[] = []
  for (const { type, timestamp: start, text, detail } of events) {
    const { fault, state, id, between, target, kind, params } = detail
    const brokers = Array.isArray(between) ? between.map(Number) : [Number(detail['broker'])]
    const isHere = (step: Step): boolean =>
      step.id === undefined &&
      step.brokers.length === brokers.length &&
      brokers.every((each) => step.brokers.includes(each))
    const end = (isMeant: (step: Step) => boolean): void => {
      for (const step of steps) if (isMeant(step)) step.end ??= start
    }
    const begin = (kind: string): void => {
      end(isHere)
      steps.push({ kind, brokers, start })
    }
    if (type === 'broker') {
      const [broker = 0] = brokers
      if (state === 'killed') begin('kill')
      // A clean restart has no event but its end.
      if (state === 'running' && !down.has(broker)) {
        end(isHere)
        const params = { delayMs: 100, isGraceful: true }
        steps.push({ kind: 'restart', brokers, params, start, end: start + 1000 })
      } else if (state === 'running') end(isHere)
      // Nor is the first start of a new broker a restart.
      if (state === 'added') steps = steps.filter((step) => !isHere(step))
      if (state === 'killed' || state === 'failed') down.add(broker)
      if (state === 'running') down.delete(broker)
    } else if (type !== 'fault') continue
    else if (state === 'healed') end((step) => step.id === id)
    else if (state === 'injected') {
      const link = /^broker-(\d+) <> broker-(\d+)$/.exec(String(target))
      if (link !== null)
        steps.push({ kind: String(fault), brokers: link.slice(1).map(Number), params, id, start })
      // These are also reported by the brokers that they hit.
      else if (!['kill', 'pause', 'stop', 'restart'].includes(String(fault))) omitted.push(text)
    } else if (id !== undefined) continue
    else if (fault === 'pause') begin('pause')
    else if (fault === 'cut') begin('partition')
    else if (fault === 'resume') end((step) => isHere(step) && step.kind === 'pause')
    else if (fault === 'mend') end(isHere)
    else if (fault === 'heal') end((step) => step.kind === 'pause' || step.kind === 'partition')
    else if (fault === 'actorCrash' && actorKinds.includes(String(kind)))
      steps.push({
        kind: 'crash-actor',
        brokers,
        params: { actor: kind },
        start,
        end: start + 1000,
      })
    else omitted.push(text)
  }
  return { steps, omitted }
}
