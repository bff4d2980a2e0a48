// A processor's options after validation, as its tasks use them.

import type { AnyTopic } from '@actorlog/client'
import type { DateOrInstant } from '@actorlog/io-interfaces'
import type { TopicOptions } from '@actorlog/stateful-engine/cluster'
import type { Retry } from '@actorlog/stateful-engine/handlers'
import type { Versioning } from '@actorlog/stateful-engine/state'
import type { Declaration } from './records/declaration.ts'
import type { Windowing } from './records/windows.ts'
import type { TopicWriters } from './records/writers.ts'

/** The user's functions. Methods rather than functions, so that those of any types fit. */
export interface Steps {
  timestamp?(record: unknown): number | bigint | DateOrInstant
  keyBy?(record: unknown): unknown
  state?(): unknown
  process?(state: unknown, record: unknown): unknown
  join?(left: unknown, right: unknown): unknown
  unmatched?(record: unknown): unknown
  merge?(earlier: unknown, later: unknown): unknown
  closed?(state: unknown, window: unknown): unknown
  late?(record: unknown, windows: unknown): unknown
  invalid?(record: unknown, error: unknown): unknown
}

/** A topic to look values up in. */
export interface TableSettings {
  /** Its name in `this.tables`. */
  readonly name: string
  readonly topic: AnyTopic
  timestamp?(record: unknown): number | bigint | DateOrInstant
  /** Whether its option `timestamp` is `'carried'`. */
  readonly takesAnyCarriedTime: boolean
  /** How far back lookups go by their record's own time; undefined if they go by the stream time. */
  readonly historyMs: number | undefined
  /** How long a record waits for the fillers; infinite without `maxWait`. */
  readonly maxWaitMs: number
  /** From the option `filledBy`, and from that of their inputs. One that is known only by its name has no inputs. */
  readonly fillers: readonly KnownProcessor[]
  readonly writers: TopicWriters | undefined
}

/** A processor whose inputs are known before its group has any offset. */
export interface KnownProcessor {
  readonly name: string
  readonly inputs: readonly string[]
  /** The kinds that those inputs name. */
  readonly entities?: readonly string[]
}

/** What the tasks of one processor share. */
export interface ProcessorSettings {
  readonly name: string
  /** For errors: "the processor 'counts'". */
  readonly owner: string
  readonly inputs: readonly [AnyTopic, ...AnyTopic[]]
  /** By the name of each input that has `filledBy` or `noWaitFor`: the processors and entities before it. */
  readonly writers: ReadonlyMap<string, TopicWriters>
  /** Whether its results depend on waiting for its writers, as with windows, timers or tables. */
  readonly mustNameWriters: boolean
  readonly declaration: Declaration
  /** The processors before it whose definitions it was given, directly or through those definitions. */
  readonly definedBefore: ReadonlyMap<string, Declaration>
  readonly tables: readonly TableSettings[]
  readonly changelog: string
  /** Undefined without `keyBy`. */
  readonly repartition: string | undefined
  readonly windowing: Windowing | undefined
  readonly idleMs: number
  /** A jump to further ahead of the clock does not count. */
  readonly clockSkewMs: number
  /** How far a record may move stream time past the clock: not at all, or with `maxClockSkew` without a limit. */
  readonly leadMsMax: number
  readonly versioning: Versioning
  readonly steps: Steps
  /** Whether the option `timestamp` is `'carried'`. */
  readonly takesAnyCarriedTime: boolean
  /** Those of timers, by name. */
  readonly handlers: ReadonlyMap<string, (state: unknown, ...args: unknown[]) => unknown>
  readonly expireMs: number | undefined
  readonly retry: Retry
  readonly topics: TopicOptions
  /** Whether anything is stored for a key: a state, timers, or the records of a join. */
  readonly isStateful: boolean
  /** Whether it needs event time for itself, and not only for those that read its outputs. */
  readonly usesTime: boolean
}
