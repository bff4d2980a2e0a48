// The types of a processor's options, and what they infer.

import type {
  AnyTopic,
  ConsumedRecord,
  Duration,
  KeyOf,
  ProducerRecord,
  RawRecord,
  Topic,
  ValueOf,
} from '@actorlog/client'
import type { DateOrInstant } from '@actorlog/io-interfaces'
import type { Handlers, KeyContext, ServiceContext } from '@actorlog/runtime/actors'
import type {
  AnyHandlers,
  EntityRetryOptions,
  EntityTimer,
  EntityTimers,
} from '@actorlog/stateful-engine/handlers'
import type {
  EntityDefinition,
  EntityRef,
  ToldWorkflow,
  WorkflowDefinition,
} from '@actorlog/stateful-engine/messages'
import type { ProgramOptions } from '@actorlog/stateful-engine/program'
import type { VersionOptions } from '@actorlog/stateful-engine/state'
import type { RepartitionKey } from './records/repartition-record.ts'
import type { TimeWindow } from './records/windows.ts'
import type { Table } from './tables/table-reader.ts'

type Named = AnyTopic | string

type Writers = NamedProcessor | string | readonly (NamedProcessor | string)[]

/** An input that other processors write to. It needs `filledBy`, `noWaitFor`, or both. */
export interface FilledInput {
  /** The topic to read. */
  readonly topic: Named
  /** The processors that write to the topic, or their names, and the entities between. Windows and timers wait. */
  readonly filledBy?: Writers
  /** The processors or entities whose records are taken without waiting for them, such as one that was renamed. */
  readonly noWaitFor?: Writers
}

/** One topic or several, each as a value, by its name, or with the processors that write to it. */
export type Inputs = Named | FilledInput | readonly (Named | FilledInput)[]

/** Tumbling windows; with `advance`, hopping ones; with `gap`, sessions; with `within`, those of a join. */
export type WindowOptions = {
  /** How long after its end, in event time, a window still takes late records. The default is 0. */
  readonly grace?: Duration
} & (
  | ({
      /** The length of each window. */
      readonly size: Duration
      /** The time from the start of one window to that of the next. The default is `size`, so that none overlap. */
      readonly advance?: Duration
    } & Without<'gap' | 'within'>)
  | ({
      /** The longest time between two records of one session. */
      readonly gap: Duration
    } & Without<'size' | 'advance' | 'within'>)
  | ({
      /** The longest time between two records that are joined. */
      readonly within: Duration
    } & Without<'size' | 'advance' | 'gap'>)
)

type Without<Names extends string> = { readonly [Name in Names]?: undefined }

/** A topic to look values up in, alone or with options. */
export type TableOptions<T> =
  | T
  | {
      /** The topic that holds the values. */
      readonly topic: T
      /** Returns the time from which a value holds. The default, and `'carried'`, are as for the processor's input. */
      readonly timestamp?: ((record: RecordOf<T>) => number | bigint | DateOrInstant) | 'carried'
      /**
       * Makes a lookup go by its record's own event time, even if the record is out of order by up to this long. By
       * default a lookup goes by the highest event time that the record's partition has had.
       */
      readonly history?: Duration
      /** The processors that write to the topic, or their names, and the entities between. Lookups wait for them. */
      readonly filledBy?: Writers
      /** The processors or entities whose records are taken without waiting for them, such as one that was renamed. */
      readonly noWaitFor?: Writers
      /**
       * How long a record waits for the processors that fill the table; 0 for not at all. Its lookups then find what
       * the table has, with the event 'lookupsIncomplete'. By default there is no limit.
       */
      readonly maxWait?: Duration
    }

/** What `processor` or `entity` returns. */
interface NamedProcessor {
  /** The name of the processor, or of the kind of entity. */
  readonly name: string
}

/** The type of the keys that are sent to a topic. */
type SentKey<T> = T extends string
  ? string | Uint8Array | null
  : T extends Topic<infer Key, never, unknown, unknown>
    ? Key
    : never

type TopicIn<Input> = Input extends { readonly topic: infer T } ? T : Input
type TopicsOf<Input> = TopicIn<Input extends readonly (infer Each)[] ? Each : Input>
/** So that comparing `topic` tells the records of several inputs apart. */
type From<T> = {
  /** The name of the topic that the record came from. */
  readonly topic: T extends { readonly name: infer Name } ? Name : T
}
type RecordOf<T> = T extends unknown ? ConsumedRecord<KeyOf<T>, ValueOf<T>> & From<T> : never
type Rekeyed<T, Key> = T extends unknown
  ? ConsumedRecord<Key, ValueOf<T>> & From<T> & { readonly inputKey: KeyOf<T> }
  : never
/** `Key` is never without `keyBy`. */
type Unless<Key, Without, With> = [Key] extends [never] ? Without : With
type KeyedRecord<Input, Key> = Unless<Key, RecordOf<TopicsOf<Input>>, Rekeyed<TopicsOf<Input>, Key>>
type InputAt<Input, At extends number> = Input extends readonly unknown[] ? Input[At] : Input
export type ReceivedKey<Input, Key> = Unless<Key, KeyOf<TopicsOf<Input>>, Key>

/** What `get` of a processor takes. */
export type StateKey<Input, Key> = Unless<Key, SentKey<TopicsOf<Input>>, Key>

/** What `get` of a processor gives. */
export type StateResult<State, Window> = undefined extends Window
  ? State | undefined
  : WindowState<State>[]

/** An open window of a key. */
export interface WindowState<State> extends TimeWindow {
  /** The state of the key in this window. */
  readonly state: State
}

/** `this` in the functions of a processor. */
export interface ProcessorContext<Tables = unknown> extends ServiceContext, KeyContext {
  /** The partition of the input; after `keyBy`, that of the new key. */
  readonly partition: number
  /** The window of the current record; undefined without windows. */
  readonly window: TimeWindow | undefined
  /** The number of this attempt, counted from 1. It begins again when the partition moves. */
  readonly attempt: number
  /** The tables of the option `tables`, by name. */
  readonly tables: {
    readonly [Name in keyof Tables]: Table<
      SentKey<Tables[Name]>,
      NonNullable<ValueOf<Tables[Name]>>
    >
  }
  /**
   * Sends a record in the transaction that commits the state and the input's offset. Its default timestamp is that of
   * the current input record, and later processors go by that record's event time.
   */
  send<K, V>(topic: Topic<K, V, unknown, unknown>, record: ProducerRecord<K, V>): void
  send(topic: string, record: RawRecord): void
  /** An entity, whose `tell` is part of the commit. */
  entity<Messages>(definition: EntityDefinition<Messages>, id: string): ToldEntity<Messages>
  /** A run of a workflow, to start, signal or cancel it with the commit. */
  workflow<Input, Signals>(
    definition: WorkflowDefinition<Input, unknown, Signals>,
    id: string,
  ): ToldWorkflow<Input, Signals>
  /** In `process` and for a timer: deletes the state of the current key, and cancels the timers set so far. */
  delete(): void
}

/** An entity as a processor sees it: an ask could not be part of the commit. */
export interface ToldEntity<Messages> extends Pick<EntityRef<Messages>, 'name' | 'id' | 'tell'> {
  /** The same entity, whose tells have this key. */
  with(options: {
    /** A key by which the entity recognizes a message that is sent again. */
    readonly idempotencyKey?: string | undefined
  }): ToldEntity<Messages>
}

/** `this` in `process` and in the handlers of timers. `On` is the type of those handlers. */
export interface KeyedContext<Tables = unknown, Key = unknown, On = AnyHandlers>
  extends ProcessorContext<Tables>,
    EntityTimers<On> {
  /** The current key. */
  readonly key: Key
  /**
   * What timers count from, in ms since 1970: the record's timestamp, or a later one that its partition has had before.
   * In a timer's handler, when that was due.
   */
  readonly now: number
  /** This key's timer of that name. Setting it replaces the one that was set before. */
  timer(name: string): EntityTimer & EntityTimers<On>
}

/** As a conditional type it counts only once the handlers are inferred, wherever they are written. */
type CheckedThis<Tables, Key, On> = [On] extends [never]
  ? unknown
  : ThisType<KeyedContext<Tables, Key, On>>

/** A window of one key, after its grace period. */
export interface ClosedWindow<Key> extends TimeWindow {
  /** The key that the window belongs to. */
  readonly key: Key
}

/** All options but `process`. */
interface OtherOptions<
  Input,
  State,
  Key extends RepartitionKey = never,
  Tables = unknown,
  Window = WindowOptions,
  On = unknown,
> extends VersionOptions<State>,
    ProgramOptions<'changelog' | 'repartition' | 'deadLetters'> {
  /** The file that exports the definition, as `import.meta.url` or `__filename`. Worker threads import it. */
  readonly module?: string | URL
  /**
   * The topic to read, from its earliest record. Several are read in the order of their event times. Give a topic that
   * other processors write to as `{ topic, filledBy }`. With windows, timers or tables, an unnamed writer is an error.
   */
  readonly input: Input
  /** Topics whose values the functions look up by key, as `this.tables.name.get(key)`. */
  readonly tables?: { readonly [Name in keyof Tables]: TableOptions<Tables[Name]> }
  /** Gives a record a new key, and moves it to that key's partition. Write it above the functions that use the key. */
  readonly keyBy?: (
    this: ProcessorContext<Tables>,
    record: RecordOf<TopicsOf<Input>>,
  ) => Key | Promise<Key>
  /** Windows of event time. One closes when every source of its records is `grace` (default 0) past its end. */
  readonly window?: Window
  /**
   * The event time of a record. Default: the event time that an earlier processor has given it, or else its timestamp.
   * `'carried'` gives that default also in a chain that a release before 0.5.0 has begun.
   */
  readonly timestamp?:
    | ((record: RecordOf<TopicsOf<Input>>) => number | bigint | DateOrInstant)
    | 'carried'
  /** Creates the state of a key, in each window: an object that structuredClone copies without loss. */
  readonly state?: () => State
  /** The handlers of timers. Each takes the state of its key, and then the arguments that the timer was set with. */
  readonly on?: On & Handlers<NoInfer<State>>
  /** The state of a key is deleted when it has had no record for this long. */
  readonly expireAfter?: Duration
  /** With two inputs and `window: { within }`: takes each pair of records of one key that are so close in time. */
  readonly join?: (
    this: ProcessorContext<Tables>,
    left: KeyedRecord<InputAt<Input, 0>, NoInfer<Key>>,
    right: KeyedRecord<InputAt<Input, 1>, NoInfer<Key>>,
  ) => unknown
  /** With `join`: takes a record of either input that has had no partner when its window closes. */
  readonly unmatched?: (
    this: ProcessorContext<Tables>,
    record: KeyedRecord<Input, NoInfer<Key>>,
  ) => unknown
  /** A key whose function throws is tried again, by default for ever. After `attempts` its record is a dead letter. */
  readonly retry?: EntityRetryOptions
  /** When a record joins two sessions: adds the state of the later one to that of the earlier, in place. */
  readonly merge?: (
    this: ProcessorContext<Tables>,
    earlier: NoInfer<State>,
    later: NoInfer<State>,
  ) => unknown
  /** Called once for each key of a window that has closed; its state is then deleted. */
  readonly closed?: (
    this: ProcessorContext<Tables>,
    state: NoInfer<State>,
    window: ClosedWindow<ReceivedKey<Input, NoInfer<Key>>>,
  ) => unknown
  /** Takes a record, and those of its windows that have closed. Default: a dead letter, and the event 'recordsLate'. */
  readonly late?: (
    this: ProcessorContext<Tables>,
    record: KeyedRecord<Input, NoInfer<Key>>,
    windows: readonly TimeWindow[],
  ) => unknown
  /** Takes a record that cannot be decoded, or has no valid event time or key. Default: as for a throw. */
  readonly invalid?: (
    this: ProcessorContext<Tables>,
    record: RecordOf<string>,
    error: unknown,
  ) => unknown
  /** A partition without new records stops holding windows open after this time. Default 5 s. */
  readonly idleTimeout?: Duration
  /**
   * Lets records in the future close windows, except by a jump to further than this ahead of the clock. By default no
   * record moves stream time past the clock.
   */
  readonly maxClockSkew?: Duration
}

/** The parts of a processor. Its functions may be async; a partition's records are handled one at a time. */
export interface ProcessorOptions<
  Input,
  State,
  Key extends RepartitionKey = never,
  Tables = unknown,
  Window = WindowOptions,
  On = unknown,
> extends OtherOptions<Input, State, Key, Tables, Window, On> {
  /** Handles a record, once for each of its windows, and changes the state of its key in place. Not with `join`. */
  readonly process?: (
    this: KeyedContext<Tables, ReceivedKey<Input, Key>>,
    state: NoInfer<State>,
    record: KeyedRecord<Input, NoInfer<Key>>,
  ) => unknown
}

/** `ProcessorOptions` as `processor` takes them: with a `this` whose timers are checked against `on`. */
export type GivenOptions<
  Input,
  State,
  Key extends RepartitionKey,
  Tables,
  Window,
  On,
> = OtherOptions<Input, State, Key, Tables, Window, On> & {
  /** Handles a record, once for each of its windows, and changes the state of its key in place. Not with `join`. */
  readonly process?: (state: NoInfer<State>, record: KeyedRecord<Input, NoInfer<Key>>) => unknown
} & CheckedThis<NoInfer<Tables>, ReceivedKey<NoInfer<Input>, NoInfer<Key>>, NoInfer<On>> &
  ThisType<KeyedContext<NoInfer<Tables>, ReceivedKey<NoInfer<Input>, NoInfer<Key>>>>
