// The stages of a generated chain, and the topics between them.
//
// Only chains whose results the manual decides are drawn. A table is filled by maps from a topic of their own, since a
// lookup does not wait for open windows, nor for the record that it shares with the filler. A table has no `history`
// only where both the table and the input of the lookup are in order within each key and partition.
import { type Stage, type Work, writersOf } from './chain.ts'
import type { Draws } from './draws.ts'

/** Each seed is drawn until it has one of these, and may have others too. */
export const FEATURES = [
  'line',
  'diamond',
  'two writers',
  'shared topic',
  'table',
  'circle',
  'slow first output',
  'diamond in a circle',
] as const

export type Feature = (typeof FEATURES)[number]

/** The measures of the input, which windows and filters are fitted to. */
export interface Scale {
  readonly count: number
  /** The mean event time from one record to the next. */
  readonly stepMs: number
}

/** Stages and their topics. */
export interface Topology {
  readonly stages: readonly Stage[]
  readonly partitions: Readonly<Record<string, number>>
  /** The topics that are written from outside. */
  readonly sources: readonly string[]
}

const NAMES = ['a', 'b', 'c', 'd', 'e']
const [ORDERS, PAYMENTS, SIGNUPS] = ['orders', 'payments', 'signups']

export function drawTopology(draws: Draws, scale: Scale, feature: Feature): Topology {
  for (;;) {
    const topology = new TopologyDraft(draws, scale, feature).drawn()
    if (isSound(topology) && featuresOf(topology).includes(feature)) return topology
  }
}

export function featuresOf({ stages, sources }: Omit<Topology, 'partitions'>): readonly Feature[] {
  const read = stages.flatMap(({ inputs }) => inputs)
  const isMadeTwice = (stage: Stage): boolean => {
    const origins = originsOf(stages, stage)
    return new Set(origins).size < origins.length
  }
  const closer = stages.find(({ output }) => output === ORDERS)
  const has: Record<Feature, boolean> = {
    line: stages.every(({ inputs }, at) => inputs.join() === (stages[at - 1]?.output ?? ORDERS)),
    diamond: stages.some(isMadeTwice),
    'two writers': read.some((topic) => writersOf(stages, topic).length > 1),
    'shared topic': sources.some(
      (it) => it !== ORDERS && read.includes(it) && writersOf(stages, it).length > 0,
    ),
    table: stages.some(({ table }) => table !== undefined),
    circle: closer !== undefined,
    'slow first output': stages.some(
      ({ work, slow, inputs, output }) =>
        work.kind === 'map' &&
        work.silent?.from === 0 &&
        slow !== undefined &&
        stages.some(
          (it) =>
            it.work.kind !== 'map' &&
            it.inputs.includes(output) &&
            it.inputs.some((topic) => inputs.includes(topic)),
        ),
    ),
    'diamond in a circle':
      closer !== undefined && closer.work.kind !== 'map' && isMadeTwice(closer),
  }
  return FEATURES.filter((it) => has[it])
}

/** The topics at which the paths to a stage begin, once for each path. */
function originsOf(stages: readonly Stage[], stage: Stage): string[] {
  const earlier = stages.slice(0, stages.indexOf(stage))
  return stage.inputs.flatMap((topic) => {
    const writers = writersOf(earlier, topic)
    return writers.length === 0 ? topic : writers.flatMap((it) => originsOf(stages, it))
  })
}

/** Every stage is part of one chain, some stage depends on the time of another, and a circle is closed. */
function isSound({ stages }: Topology): boolean {
  const used = (stage: Stage): string[] => [...stage.inputs, stage.table?.topic ?? '']
  const isBehind = (stage: Stage, at: number): boolean =>
    stages.slice(0, at).some(({ output }) => used(stage).includes(output))
  const isRead = ({ output }: Stage): boolean => stages.some((it) => used(it).includes(output))
  const closer = stages.find(({ output }) => output === ORDERS)
  return (
    stages.every((stage, at) => isBehind(stage, at) || isRead(stage)) &&
    stages.some((it, at) => isBehind(it, at) && (it.work.kind !== 'map' || it.table)) &&
    (closer === undefined ||
      (originsOf(stages, closer).includes(ORDERS) && !closer.inputs.includes(ORDERS)))
  )
}

class TopologyDraft {
  readonly #draws: Draws
  readonly #scale: Scale
  readonly #feature: Feature
  readonly #stages: Stage[] = []
  readonly #partitions: Record<string, number> = {}
  readonly #shared: string[] = []
  readonly #usualPartitions: number

  constructor(draws: Draws, scale: Scale, feature: Feature) {
    this.#draws = draws
    this.#scale = scale
    this.#feature = feature
    this.#usualPartitions = draws.oneOf([1, 1, 2, 2, 3, 4])
  }

  drawn(): Topology {
    const [draws, stages] = [this.#draws, this.#stages]
    const count = draws.between(2, NAMES.length)
    const hasTable = this.#feature === 'table' || draws.chance(0.1)
    const fillers = hasTable ? draws.between(1, Math.min(2, count - 1)) : 0
    const isCircle = this.#feature === 'circle' || this.#feature === 'diamond in a circle'
    const closer = isCircle ? draws.between(fillers, count - 1) : -1
    while (stages.length < fillers) {
      const inputs = [stages.at(-1)?.output ?? SIGNUPS]
      stages.push(this.#stage(inputs, this.#map(), this.#newTopic()))
    }
    const table = stages.at(-1)?.output
    while (stages.length < count) {
      const made = stages.slice(fillers).map(({ output }) => output)
      const first = draws.chance(0.65) ? (made.at(-1) ?? ORDERS) : draws.oneOf([ORDERS, ...made])
      const second = draws.oneOf([ORDERS, PAYMENTS, ...made, ...made])
      const inputs = second !== first && draws.chance(0.45) ? [first, second] : [first]
      if (draws.chance(0.5)) inputs.reverse()
      const isInCircle = stages.length <= closer && inputs.includes(ORDERS)
      const work = isInCircle ? this.#map() : this.#work(inputs)
      const output = stages.length === closer ? ORDERS : this.#output(made, inputs)
      const stage = this.#stage(inputs, work, output)
      const looksUp = table !== undefined && work.kind !== 'join' && draws.chance(0.6)
      stages.push(looksUp ? this.#withTable(stage, table, fillers, isCircle) : stage)
    }
    const outside = [ORDERS, PAYMENTS, SIGNUPS].filter((it) => it in this.#partitions)
    return { stages, partitions: this.#partitions, sources: [...outside, ...this.#shared] }
  }

  #output(made: readonly string[], inputs: readonly string[]): string {
    const read = [ORDERS, ...inputs, ...this.#stages.flatMap((it) => it.inputs)]
    const unread = made.filter((topic) => !read.includes(topic))
    if (unread.length > 0 && this.#draws.chance(0.6)) return this.#draws.oneOf(unread)
    const topic = this.#newTopic()
    if (this.#draws.chance(0.1)) this.#shared.push(topic)
    return topic
  }

  #newTopic(): string {
    return `from-${NAMES[this.#stages.length]}`
  }

  #withTable(stage: Stage, topic: string, fillers: number, isCircle: boolean): Stage {
    const isInOrder =
      !isCircle &&
      this.#stages.slice(0, fillers).every((it) => it.keyBy !== 'new' && !it.sendsNewKeys) &&
      stage.inputs.every((it) => it === ORDERS || it === PAYMENTS)
    return { ...stage, table: { topic, hasHistory: !isInOrder || this.#draws.chance(0.3) } }
  }

  #stage(inputs: readonly string[], work: Work, output: string): Stage {
    const [draws, { count, stepMs }] = [this.#draws, this.#scale]
    for (const topic of [...inputs, output])
      this.#partitions[topic] ??= draws.chance(0.75) ? this.#usualPartitions : draws.between(1, 4)
    const isMap = work.kind === 'map'
    const mustMove = !isMap && new Set(inputs.map((it) => this.#partitions[it])).size > 1
    const moves = mustMove || draws.chance(isMap ? 0.1 : 0.3)
    return {
      ...{ name: NAMES[this.#stages.length] ?? '', inputs, output, work, table: undefined },
      graceMs: draws.oneOf([0, 0, 0, 3]) * stepMs,
      idleTimeoutMs: draws.oneOf([undefined, undefined, undefined, 1_000]),
      keyBy: moves ? draws.oneOf(['same', 'new', 'new']) : undefined,
      sendsNewKeys: isMap && draws.chance(0.3),
      slow: draws.chance(0.4) ? this.#slow(work, count) : undefined,
    }
  }

  /** From half a minute to a minute and a half in all, either spread over many records or for a single record. */
  #slow(work: Work, count: number): Stage['slow'] {
    const totalMs = this.#draws.between(30, 90) * 1000
    const { from, to } = (work.kind === 'map' && work.silent) || this.#draws.span(count)
    if (this.#draws.chance(0.2)) return { from, to: from + 1, ms: Math.round(totalMs / 3) }
    return { from, to, ms: Math.ceil(totalMs / (to - from)) }
  }

  #map(): Work {
    const silent = this.#draws.chance(0.5) ? this.#draws.span(this.#scale.count) : undefined
    return { kind: 'map', keepsOneIn: this.#draws.oneOf([1, 1, 2, 5]), silent }
  }

  #work(inputs: readonly string[]): Work {
    const draws = this.#draws
    const steps = (min: number, max: number): number => draws.between(min, max) * this.#scale.stepMs
    if (inputs.length === 2 && draws.chance(0.7))
      return { kind: 'join', within: steps(1, 6), keeps: draws.oneOf(['inner', 'left', 'outer']) }
    if (draws.chance(inputs.includes(ORDERS) ? 0.65 : 0.25)) return this.#map()
    const sends = draws.oneOf(['closed', 'closed', 'process'])
    if (draws.chance(0.35)) return { kind: 'session', gap: steps(2, 8), sends }
    const advance = steps(3, 15)
    return { kind: 'fixed', size: advance * draws.oneOf([1, 1, 1, 2, 3]), advance, sends }
  }
}
