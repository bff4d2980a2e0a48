// A generated chain of processors as plain data: its topics, its stages, its input, and the life of its processes.

/** The `by` of a record that no processor has written. */
export const OUTSIDE = -1

/** The value of every record in a chain. */
export interface Value {
  /** Differs between any two results, since it is made from `what`. */
  readonly id: string
  /** What the record was made from, in words. */
  readonly what: string
  /** The index of the stage that has written it, or `OUTSIDE`. */
  readonly by: number
  /** The position in the input of the newest record that it was made from. */
  readonly ordinal: number
  /** The event time, only in the records of the input. */
  readonly time?: number
}

/** A record with its event time. */
export interface ChainRecord {
  readonly topic: string
  readonly key: string
  readonly value: Value
  readonly time: number
}

/** The ordinals from `from` up to but excluding `to`. */
export interface Span {
  readonly from: number
  readonly to: number
}

/** What a stage does with its records. Times are in ms. */
export type Work =
  | { readonly kind: 'map'; readonly keepsOneIn: number; readonly silent: Span | undefined }
  | {
      readonly kind: 'fixed'
      readonly size: number
      readonly advance: number
      readonly sends: Sends
    }
  | { readonly kind: 'session'; readonly gap: number; readonly sends: Sends }
  | { readonly kind: 'join'; readonly within: number; readonly keeps: 'inner' | 'left' | 'outer' }

/** The function of a windowed stage that sends its results. */
export type Sends = 'closed' | 'process'

/** One processor. */
export interface Stage {
  readonly name: string
  readonly inputs: readonly string[]
  readonly output: string
  readonly work: Work
  readonly graceMs: number
  readonly idleTimeoutMs: number | undefined
  /** `same` keeps each key, and `new` draws another from the record's id. */
  readonly keyBy: 'same' | 'new' | undefined
  /** A map gives its outputs other keys. */
  readonly sendsNewKeys: boolean
  readonly table: { readonly topic: string; readonly hasHistory: boolean } | undefined
  /** Its function takes `ms` for each of these records. */
  readonly slow: (Span & { readonly ms: number }) | undefined
  readonly relay?: Relay
}

/** The stage tells its results to an entity, and the last entity on their way sends them. */
export interface Relay {
  /** The kinds on that way, numbered from 0. */
  readonly hops: readonly number[]
  /** Whether an entity asks the next one, in place of a tell. */
  readonly asks: boolean
  readonly partitions: number
  /** Each handler takes `ms` for the results of this record, which those of other keys then overtake. */
  readonly slow: { readonly ordinal: number; readonly ms: number } | undefined
}

/** A process ends `afterMs` after its start, and the next one starts `downMs` after that end. */
export interface Outage {
  readonly how: 'kill' | 'stop'
  readonly afterMs: number
  readonly downMs: number
}

/** A program that runs some stages, over all its processes. */
export interface Host {
  readonly stages: readonly number[]
  /** It runs the entities of those stages, and not their processors. */
  readonly runsEntities?: boolean
  readonly startMs: number
  /** Added to each direction of its links. */
  readonly delayMs: number
  readonly outages: readonly Outage[]
}

/** The input, in the order of its event times over all topics. */
export interface Input {
  /** Their times count from the start of the processes. */
  readonly records: readonly ChainRecord[]
  /** So many of the records are written before any process starts. */
  readonly backlog: number
  /** Between two of the other records. */
  readonly pauseMs: number
  readonly timeIn: 'timestamp' | 'payload'
}

/** The live records of some partitions are written later than the others, by less than any `idleTimeout`. */
export interface Lag {
  /** Such as `orders-2`. */
  readonly partitions: readonly string[]
  readonly ms: number
}

/** Everything that a run depends on. */
export interface Chain {
  readonly seed: number
  readonly brokers: number
  readonly keys: readonly string[]
  /** By the name of each topic. */
  readonly partitions: Readonly<Record<string, number>>
  /** A stage reads only what earlier stages write. In a circle, it drops what comes back to it from a later stage. */
  readonly stages: readonly Stage[]
  readonly input: Input
  readonly lag: Lag | undefined
  readonly hosts: readonly Host[]
  /** What the `filledBy` of an input holds for an earlier stage. That of a table takes only definitions. */
  readonly writersAs: 'definitions' | 'names'
}

export function writersOf(stages: readonly Stage[], topic: string): readonly Stage[] {
  return stages.filter(({ output }) => output === topic)
}

/** Whether the stage reads a topic that it writes itself, or that a later stage writes. */
function readsBack(stages: readonly Stage[], stage: Stage): boolean {
  return stages.slice(stages.indexOf(stage)).some(({ output }) => stage.inputs.includes(output))
}

export function isCircle(stages: readonly Stage[]): boolean {
  return stages.some((stage) => readsBack(stages, stage))
}

export function isIn(span: Span | undefined, ordinal: number): boolean {
  return span !== undefined && ordinal >= span.from && ordinal < span.to
}
