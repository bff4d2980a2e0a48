// What the state of a generated program may hold, and what its handler does with that.

/** How much of a constant is frozen. */
export type Freezing = 'none' | 'top' | 'deep'

/** One field of a state, with the constants that its module would have. */
export interface Feature<Value = unknown> {
  initial(): Value
  /** What `initial` means where each key must have a value of its own. */
  own?(): Value
  /** Handles a key's message number `round`, from 0, and returns what it has seen. */
  step(field: { value: Value }, amount: number, round: number): number
  /** Changes the constant outside all calls. Returns a function that undoes the change. */
  reload?(): () => void
}

/** The draws of a feature. */
export interface FeatureOptions {
  readonly freezing: Freezing
  /** Chooses among the types of a constant. */
  readonly variant: number
  /** The round of the first change. */
  readonly from: number
  readonly rows: number
  /** Whether a plain object takes the place of a Date or a Map, which cannot be frozen. */
  readonly isPlain?: boolean
}

/** The names of the features. */
export type FeatureName =
  | 'marker'
  | 'enum'
  | 'named enum'
  | 'template'
  | 'reset template'
  | 'cache'
  | 'table'
  | 'changed table'
  | 'wrapped list'
  | 'locked defaults'
  | 'reloaded limits'

export const FEATURES: Record<FeatureName, (options: FeatureOptions) => Feature> = {
  marker,
  enum: (options) => enumeration(options, (one, other) => one === other),
  'named enum': (options) => enumeration(options, (one, other) => one.name === other.name),
  template,
  'reset template': resetTemplate,
  cache,
  table,
  'changed table': changedTable,
  'wrapped list': wrappedList,
  'locked defaults': lockedDefaults,
  'reloaded limits': reloadedLimits,
}

function frozen<Value extends object>(value: Value, freezing: Freezing): Value {
  if (freezing === 'deep')
    for (const part of Object.values(value)) if (typeof part === 'object') frozen(part, freezing)
  return freezing === 'none' ? value : Object.freeze(value)
}

/** The first message replaces the marker, so it is never stored. */
function marker({ freezing, variant, isPlain }: FeatureOptions): Feature<object> {
  const builtIns = isPlain ? [{}, {}] : [new Date(0), new Map()]
  const markers = [{ name: 'nobody' }, [], ...builtIns, { tags: [] }]
  const NOBODY = frozen(markers[variant % markers.length] ?? {}, freezing)
  return {
    initial: () => NOBODY,
    step(field, amount) {
      if (field.value !== NOBODY) return 0
      field.value = { amount }
      return amount
    },
  }
}

interface Status {
  readonly name: string
}

function enumeration(
  { freezing, from }: FeatureOptions,
  is: (one: Status, other: Status) => boolean,
): Feature<Status> {
  const { OPEN, PAID } = frozen({ OPEN: { name: 'open' }, PAID: { name: 'paid' } }, freezing)
  return {
    initial: () => OPEN,
    step(field, amount, round) {
      if (!is(field.value, OPEN)) return is(field.value, PAID) ? 1 : 0
      if (round > from) field.value = PAID
      return amount
    },
  }
}

function changing<Value>(
  constant: Value,
  from: number,
  change: (value: Value, amount: number) => number,
): Feature<Value> {
  return {
    initial: () => constant,
    own: () => structuredClone(constant),
    step: ({ value }, amount, round) => (round < from ? 0 : change(value, amount)),
  }
}

function template({ freezing, variant, from }: FeatureOptions): Feature {
  const top = freezing === 'none' ? 'none' : 'top'
  const basket = changing(frozen({ items: [0] }, top), from, (it, amount) => it.items.push(amount))
  const templates: Feature[] = [
    changing<number[]>([], from, (it, amount) => it.push(amount)),
    changing(new Map(), from, (it, amount) => it.set(amount, { amount }).size),
    changing(new Set(), from, (it, amount) => it.add(amount).size),
    changing(new Date(0), from, (it, amount) => it.setTime(it.getTime() + amount)),
    changing(new Uint8Array(4), from, (it, amount) => Atomics.add(it, 1, amount)),
    changing({ count: 0 }, from, (it) => ++it.count),
  ]
  return templates[variant % (templates.length + 1)] ?? basket
}

/** Only a copy of such a constant takes the change. */
function lockedDefaults({ variant, from }: FeatureOptions): Feature {
  const settings = (): { level: number; tags: number[]; last?: number } => ({ level: 0, tags: [] })
  const assigned = changing(
    frozen(settings(), 'top'),
    from,
    (it, amount) => it.tags.push(amount) + ++it.level,
  )
  const others: Feature[] = [
    changing(
      { inner: frozen(settings(), 'top'), uses: 0 },
      from,
      (it) => ++it.uses + ++it.inner.level,
    ),
    changing(frozen([{}], 'top'), from, (it, amount) => it.push({ amount })),
    changing(
      Object.seal(settings()),
      from,
      (it, last) => ++it.level + Object.assign(it, { last }).last,
    ),
    changing(Object.seal([1, 2]), from, (it, amount) => (it.pop() ?? 0) + it.push(amount)),
  ]
  return others[variant % (others.length + 1)] ?? assigned
}

/** A state keeps the limits that it began with. */
function reloadedLimits({ variant }: FeatureOptions): Feature {
  const LIMITS = { daily: 100, card: { daily: 10 } }
  const changed = variant % 2 === 0 ? LIMITS : LIMITS.card
  return {
    ...changing(LIMITS, 0, ({ daily, card }) => daily + card.daily),
    reload() {
      changed.daily++
      return () => void changed.daily--
    },
  }
}

function resetTemplate(): Feature<number[]> {
  const EMPTY: number[] = []
  return {
    initial: () => EMPTY,
    own: () => [],
    step(field, amount, round) {
      if (round % 3 === 2) field.value = [...EMPTY]
      return field.value.push(amount)
    },
  }
}

/** It gives the same results whether the states share it or not. */
function cache(): Feature<Map<number, number>> {
  const SQUARES = new Map<number, number>()
  return {
    initial: () => SQUARES,
    step: ({ value }, amount) =>
      value.get(amount) ?? value.set(amount, amount ** 2).get(amount) ?? 0,
  }
}

class Basket {
  readonly #items: number[]

  constructor(items: number[]) {
    this.#items = items
  }

  add(amount: number): number {
    return this.#items.push(amount)
  }
}

/** A list that is new in each state, and that the module knows through an instance of a class. */
function wrappedList(): Feature<number[]> {
  const baskets = new WeakMap<object, Basket>()
  return {
    initial: () => [],
    step(field, amount) {
      const basket = baskets.get(field) ?? new Basket(field.value)
      baskets.set(field, basket)
      return basket.add(amount) + field.value.length
    },
  }
}

function ratesOf(rows: number): { zip: number; rate: number }[] {
  return Array.from({ length: rows }, (_, zip) => ({ zip, rate: zip % 20 }))
}

function table({ freezing, rows }: FeatureOptions): Feature<{ rate: number }[]> {
  const RATES = frozen(ratesOf(rows), freezing)
  return { initial: () => RATES, step: ({ value }, amount) => value[amount % rows]?.rate ?? 0 }
}

function changedTable({ rows, from }: FeatureOptions): Feature {
  return changing(ratesOf(rows), from, (rates, amount) => {
    const row = rates[amount % 7] ?? { rate: 0 }
    return ++row.rate
  })
}
