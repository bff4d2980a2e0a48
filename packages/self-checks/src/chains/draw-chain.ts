// A chain from a seed: its stages, an input that is in order, and the starts, stops and kills of its processes.
import { RandomKey } from '@actorlog/runtime'
import {
  type Chain,
  type ChainRecord,
  type Host,
  type Input,
  isCircle,
  isIn,
  type Lag,
  OUTSIDE,
  type Outage,
  type Relay,
  type Stage,
  writersOf,
} from './chain.ts'
import { drawTopology, FEATURES, type Scale, type Topology } from './draw-stages.ts'
import { Draws } from './draws.ts'
import { LAST } from './stage-functions.ts'

/** Event times are multiples of this, so none equals the last millisecond of a window. */
const TIME_UNIT_MS = 10
const DEFAULT_IDLE_TIMEOUT_MS = 5_000
/** Of the shortest `idleTimeout`. The rest is left for the time that a send takes. */
const LAG_SHARE = 0.7
/** Tests pin chains of processors alone by lower seeds. */
const FIRST_SEED_WITH_ENTITIES = 1000

export function drawChain(seed: number): Chain {
  const draws = new Draws(RandomKey.ofSeed(seed).child('chain').stream())
  const pauseMs = draws.oneOf([100, 300, 1_000])
  // With a step of one pause, the event times keep up with the clock. Otherwise they are those of a replay.
  const scale = { count: draws.between(60, 200), stepMs: draws.oneOf([pauseMs, 10_000, 60_000]) }
  const topology = drawTopology(draws, scale, FEATURES[seed % FEATURES.length] ?? 'line')
  const { stages, partitions } = topology
  const keys = Array.from({ length: draws.between(2, 7) }, (_, at) => `k${seed % 100}-${at}`)
  const chain: Chain = {
    ...{ seed, keys, partitions, stages },
    brokers: draws.oneOf([1, 1, 1, 3]),
    input: drawInput(draws, topology, { ...scale, keys, pauseMs }),
    hosts: drawHosts(draws, stages),
    writersAs: draws.oneOf(['definitions', 'names']),
    lag: drawLag(draws, topology),
  }
  const hasEntities = seed >= FIRST_SEED_WITH_ENTITIES && !isCircle(stages) && draws.chance(0.6)
  return hasEntities ? withEntities(draws, chain) : chain
}

/** One or two stages whose results are read get a relay. */
function withEntities(draws: Draws, chain: Chain): Chain {
  const read = chain.stages.flatMap(({ inputs, table }) => [...inputs, table?.topic])
  const writers = chain.stages.filter(({ output }) => read.includes(output))
  const chosen = [draws.oneOf(writers), draws.oneOf(writers)]
  const stages = chain.stages.map((it) =>
    chosen.includes(it) ? { ...it, relay: drawRelay(draws, chain.input.records.length) } : it,
  )
  const hosts = drawHosts(draws, stages)
    .filter((host) => host.stages.some((at) => stages[at]?.relay))
    .map((host) => ({ ...host, runsEntities: true }))
  return { ...chain, stages, hosts: [...chain.hosts, ...hosts] }
}

function drawRelay(draws: Draws, count: number): Relay {
  const hops = draws.oneOf([[0], [0], [0, 1], [0, 1], [0, 0, 0], [0, 1, 0, 1]])
  const asks = hops.length === 2 && draws.chance(0.5)
  // An ask has a timeout.
  const slow = { ordinal: draws.between(0, count - 1), ms: asks ? 2_000 : 15_000 }
  return { hops, asks, partitions: draws.between(1, 3), slow: draws.oneOf([slow, undefined]) }
}

function drawInput(
  draws: Draws,
  { stages, sources }: Topology,
  { count, stepMs, keys, pauseMs }: Scale & Pick<Chain, 'keys'> & Pick<Input, 'pauseMs'>,
): Input {
  const backlog = Math.round(count * draws.oneOf([0, 0.1, 0.5, 0.5, 0.9, 1]))
  const endMs = count * stepMs + stages.reduce((sum, it) => sum + reachMs(it), stepMs)
  const beginMs = stepMs === pauseMs ? -(backlog + 1) * stepMs : -endMs
  // A key or a topic that falls silent leaves its partitions idle.
  const silent = new Map([...keys, ...sources].map((it) => [it, draws.span(count)]))
  for (const name of silent.keys()) if (draws.chance(0.7)) silent.delete(name)
  const oneOf = (names: readonly string[], ordinal: number): string => {
    const active = names.filter((it) => !isIn(silent.get(it), ordinal))
    return draws.oneOf(active.length > 0 ? active : names)
  }
  const record = (topic: string, key: string, id: string, ordinal: number, atMs: number) => ({
    ...{ topic, key, time: beginMs + atMs },
    value: { id, what: id, by: OUTSIDE, ordinal },
  })
  const records: ChainRecord[] = Array.from({ length: count }, (_, at) => {
    const topic = oneOf(sources, at)
    // Many records lie exactly on the edge of a window.
    const offMs = draws.chance(0.5) ? 0 : draws.between(0, stepMs / TIME_UNIT_MS - 1) * TIME_UNIT_MS
    return record(topic, oneOf(keys, at), `${topic}-${at}`, at, at * stepMs + offMs)
  })
  for (const topic of sources)
    for (const key of keys) records.push(record(topic, key, LAST, count, endMs))
  // A stage with a `timestamp` function cannot go by the times of an earlier stage.
  const isMade = (topic: string): boolean => writersOf(stages, topic).length > 0
  const isMixed =
    sources.some(isMade) || stages.some(({ inputs }) => new Set(inputs.map(isMade)).size > 1)
  return {
    ...{ records, pauseMs },
    backlog: backlog === count ? records.length : backlog,
    timeIn: !isMixed && draws.chance(0.3) ? 'payload' : 'timestamp',
  }
}

/** How far past a record the time must be until the stage has closed its windows; twice that is on the safe side. */
function reachMs({ work, graceMs }: Stage): number {
  if (work.kind === 'map') return 0
  const spanMs = work.kind === 'fixed' ? work.size : work.kind === 'join' ? work.within : work.gap
  return 2 * (spanMs + graceMs)
}

function drawLag(draws: Draws, { stages, sources, partitions }: Topology): Lag | undefined {
  // A lookup waits only for what was written before its record.
  if (stages.some(({ table }) => table !== undefined) || draws.chance(0.5)) return undefined
  const all = sources.flatMap((it) =>
    Array.from({ length: partitions[it] ?? 0 }, (_, at) => `${it}-${at}`),
  )
  const timeouts = stages.map(({ idleTimeoutMs = DEFAULT_IDLE_TIMEOUT_MS }) => idleTimeoutMs)
  return { partitions: all.filter(() => draws.chance(0.5)), ms: LAG_SHARE * Math.min(...timeouts) }
}

function drawHosts(draws: Draws, stages: readonly Stage[]): Host[] {
  const all = stages.map((_, at) => at)
  const shares = draws.chance(0.2) ? [all] : all.map((at) => [at])
  if (draws.chance(0.3)) shares.push(draws.oneOf(shares))
  const [isCalm, startsTogether] = [draws.chance(0.3), draws.chance(0.3)]
  const outage = (): Outage => ({
    how: draws.oneOf(['kill', 'stop']),
    afterMs: draws.between(0, draws.oneOf([1_000, 10_000, 40_000])),
    downMs: draws.oneOf([100, 2_000, 15_000, 40_000, 80_000]),
  })
  return shares.map((share) => ({
    stages: share,
    startMs: startsTogether
      ? 0
      : draws.between(0, draws.oneOf([0, 2_000, 40_000, 40_000, 200_000])),
    delayMs: draws.oneOf([0, 0, 0, 5, 25, 50]),
    outages: Array.from({ length: isCalm ? 0 : draws.oneOf([0, 0, 1, 1, 2, 3]) }, outage),
  }))
}
