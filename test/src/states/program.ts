// Generates a right program from a seed, and works out its results with a plain loop.
import { Random } from '../messages/random.ts'
import { FEATURES, type Feature, type FeatureName, type FeatureOptions } from './features.ts'

/** 'durable' stores whole states, and 'events' is a durable actor with `apply`. */
export type Kind = 'durable' | 'events' | 'entity' | 'processor'

/** A program, as data. It runs twice, with a restart between the two runs. */
export interface Program {
  readonly seed: number
  readonly kind: Kind
  readonly features: readonly (FeatureOptions & { readonly name: FeatureName })[]
  /** Whether the handler awaits before or after its work. */
  readonly awaits: 'never' | 'before' | 'after'
  /** The keys of each run. The second run has a new key. */
  readonly keys: readonly (readonly string[])[]
  /** The messages for each key in a run. */
  readonly rounds: number
  /** 'in turn' spawns an actor only when the actor before it has had all its messages. */
  readonly order: 'in turn' | 'alternating' | 'at once'
  readonly snapshotEvery: number
  readonly constants?: 'copy'
  /** Whether a durable actor of another definition uses the same constants first. */
  readonly hasNeighbor?: boolean
  /** Whether the calls that may make the first change await for so long that they overlap. */
  readonly isSlow?: boolean
}

/** `sum` is a checksum of all that the handler has seen. */
export interface State {
  sum: number
  round: number
  readonly fields: { value: unknown }[]
}

/** A program's functions, over one set of its constants. */
export interface Module {
  state(): State
  handle(state: State, amount: number): number
  readonly reload: Feature['reload']
}

/** By key: the sum at the beginning of a run, and after each message. */
export type Sums = Record<string, number[]>

const READ: FeatureName[] = ['named enum', 'cache', 'table', 'wrapped list']
const STORED: FeatureName[] = [...READ, 'template', 'template', 'reset template', 'changed table']

/** No release keeps an identity in a state that it has decoded. */
const FEATURES_OF: Record<Kind, FeatureName[]> = {
  durable: [...STORED, 'marker', 'marker'],
  events: [...STORED, 'marker', 'enum', 'enum', 'enum'],
  entity: STORED,
  processor: [...STORED, 'marker', 'marker'],
}
/** The stored data fixes these draws, of which three give no program. */
const KINDS: (Kind | undefined)[] = [undefined, undefined, undefined, 'entity', 'events']
const KEPT: Kind[] = ['durable', 'events', 'processor']

export function programOf(seed: number): Program | undefined {
  const random = new Random(seed)
  const kind = random.pick([...KINDS, ...KEPT, ...KEPT])
  if (kind === undefined) return undefined
  const features = Array.from({ length: random.integer(1, 2) }, () => ({
    name: random.pick(FEATURES_OF[kind]),
    freezing: random.pick(['none', 'top', 'deep'] as const),
    variant: random.integer(0, 34),
    from: random.pick([0, 0, 2]),
    rows: 100,
  }))
  const keys = ['ada', 'bob', 'eve'].slice(0, random.integer(1, 3))
  const program: Program = {
    seed,
    kind,
    features,
    awaits: random.pick(['never', 'never', 'before', 'after'] as const),
    keys: [keys, [...keys, 'new']],
    rounds: random.integer(3, 7),
    order: random.pick(['in turn', 'alternating', 'at once'] as const),
    snapshotEvery: random.pick([2, 5, 100]),
  }
  // The stored data was made with this draw.
  random.chance(0.5)
  return { ...program, ...complicationOf(program, random) }
}

/** The changelog's step: what is compared with === becomes a deeply frozen plain object. The rest is copied. */
export function withStep(program: Program): Program {
  const isCompared = ({ name }: { name: FeatureName }): boolean =>
    name === 'marker' || name === 'enum'
  const features = program.features.map((feature) =>
    isCompared(feature) ? ({ ...feature, freezing: 'deep', isPlain: true } as const) : feature,
  )
  return { ...program, features, ...(!features.every(isCompared) && { constants: 'copy' }) }
}

/** What is right only if each stored state has a copy of its constants. */
function complicationOf({ features }: Program, random: Random): Partial<Program> {
  const draws = { variant: random.integer(0, 34), from: random.pick([0, 2]), rows: 0 }
  const plus = (name: FeatureName): Program['features'] => [
    ...features,
    { ...draws, name, freezing: 'top' },
  ]
  const keys = [
    ['ada', 'bob'],
    ['ada', 'bob', 'new'],
  ]
  if (random.chance(0.4)) return {}
  return random.pick<Partial<Program>>([
    { features: plus('locked defaults') },
    { features: plus('template'), hasNeighbor: true },
    { features: plus('reloaded limits'), keys, order: 'alternating' },
    { features: plus('template'), keys, order: 'at once', isSlow: true },
  ])
}

export function amountOf(key: string, round: number): number {
  return 1 + ((key.charCodeAt(0) * 7 + round * 3) % 50)
}

/** With 'own', each state copies its templates itself. */
export function moduleOf(program: Program, templates: 'constant' | 'own'): Module {
  const features = program.features.map((options) => FEATURES[options.name](options))
  return {
    state: () => ({
      sum: 0,
      round: 0,
      fields: features.map((feature) => ({
        value: templates === 'own' && feature.own ? feature.own() : feature.initial(),
      })),
    }),
    reload: features.find(({ reload }) => reload !== undefined)?.reload,
    handle(state, amount) {
      for (const [at, field] of state.fields.entries()) {
        const seen = features[at]?.step(field, amount, state.round) ?? 0
        state.sum = (state.sum * 31 + seen + 1) % 1_000_003
      }
      state.round++
      return state.sum
    },
  }
}

/** The right sums of each run. */
export function rightSums(program: Program): Sums[] {
  const { state: initial, handle } = moduleOf(program, 'own')
  const states = new Map<string, State>()
  return program.keys.map((keys) => {
    const sums: Sums = {}
    for (const key of keys) {
      const state = states.get(key) ?? initial()
      states.set(key, state)
      const seen = [state.sum]
      for (let round = 0; round < program.rounds; round++)
        seen.push(handle(state, amountOf(key, round)))
      sums[key] = seen
    }
    return sums
  })
}
