// What the engine runs, and what it offers in return. Entities and processors are both written against this file.
//
//   inputs ──▶ Logic.step ──▶ store, outputs ──▶ Logic.flush ──▶ one commit ──▶ afterCommit
//
// Steps go on while a transaction commits. After any failure a new task starts from what is committed.
import type {
  Client,
  FetchedRecord,
  ProducerBatch,
  RawRecord as RawOutput,
  RecordWriter,
  Telemetry,
} from '@actorlog/client'
import type { Thread } from '@actorlog/runtime/actors'
import type { TopicIdentity } from '../../cluster/topics.ts'
import type { TransactionSize } from '../../cluster/transaction-size.ts'
import type { ProgramSettings } from './program-options.ts'

/** Work that a consumer group divides by partition. */
export interface Program extends ProgramSettings {
  /** Names the consumer group and the transactional ids. */
  readonly name: string
  /** For errors: "the processor 'counts'". */
  readonly owner: string
  /** The group divides the one with the most partitions. Where another lacks a partition, it has no records. */
  readonly inputs: readonly string[]
  /**
   * The inputs that nobody else reads: their records are deleted once they are processed. The brokers may then forget
   * a producer, and store its retry again; see `Input.producerBatch`.
   */
  readonly trimmed?: readonly string[]
  /** The inputs whose records must all be read: where some are gone, the task fails rather than going on. */
  readonly lossless?: readonly string[]
  readonly changelog: string
  /** Given to the group by each member, for other programs that describe the group. */
  readonly memberData?: Uint8Array
  /** While records wait, transactions begin at least this far apart, so that a key's changes add up. Default 0. */
  readonly backlogCommitMs?: number
  /** While no records wait, the group gets the offsets only this often. By default it gets them in every commit. */
  readonly offsetIntervalMs?: number
  /** An output whose records, each with a key and a value for the task's partition, do no harm if they are repeated. */
  readonly replies?: string
  /** With state, a changed number of partitions is refused. */
  readonly hasState: boolean
  /** Creates and checks its own topics. A resulting number is that of the partitions in use; others stay unused. */
  prepare(client: Client, topics: ProgramSettings['topics']): Promise<number | undefined>
  /** Called when the store is restored. */
  start(task: Task): Logic | Promise<Logic>
}

/** What a program does on one partition. A throw or rejection fails the task. */
export interface Logic {
  /**
   * Does one piece of work, such as a record, or several if `mayGoOn` allows. False: there is none until records
   * arrive or `wake` is called. It sets its own time limit.
   */
  step(): boolean | Promise<boolean>
  /** Called between steps, before each commit, for last changes. The result's fields are stored as `Task.progress`. */
  flush(): object
  /** Whether work is under way outside the steps, which the task's successor would have to begin again. */
  readonly isWaiting?: boolean
  /** For metrics and views: the keys that wait for other code, and those that wait for another attempt. */
  readonly blockedKeys?: { readonly held: number; readonly retrying: number }
  /** Up to `limit` of those keys. */
  listBlocked?(limit: number): BlockedKey[]
  /** Set while so much is blocked that it takes no further record. */
  readonly isFull?: boolean
  /** Read after `flush`, and committed with each offset of the group. */
  readonly offsetMetadata?: string | undefined
  /**
   * Called once, when a clean stop or a revocation begins. From then on `step` begins no new work, but goes on with
   * what is running, and with what other partitions of the same stop wait for.
   */
  drain(): void
  /**
   * Whether nothing is running. Steps and commits go on until it has held in every partition of the stop and holds
   * here, or the time is up. Call `wake` when it changes outside a step.
   */
  readonly isDrained: boolean
  /** Called once, when all partitions of the stop have drained: nobody waits for new work any more. */
  end?(): void
}

/** An entity, a run of a workflow or a key of a processor whose later work waits behind a failure. */
export interface BlockedKey {
  /** The id of the entity or run, or the processor's key. A key that is no text is shown as its codec reads it. */
  readonly key: string
  /** It waits for other code, or for its next attempt. */
  readonly status: 'held' | 'retrying'
  /** The name of the handler or function that has failed. */
  readonly handler: string
  /** The text of the last error. */
  readonly error: string
  /** When it first failed, in ms since 1970. */
  readonly since: number
}

/** One owner's time with a partition. */
export interface Task {
  readonly client: Client
  readonly thread: Thread
  readonly program: Pick<Program, 'name' | 'sessionTimeoutMs' | 'services' | 'interceptors'>
  /** Undefined without OpenTelemetry. */
  readonly telemetry: Telemetry | undefined
  readonly partition: number
  /** Aborted when the task ends. */
  readonly signal: AbortSignal
  /** In the order of `Program.inputs`. */
  readonly inputs: readonly Input[]
  readonly changelog: TopicIdentity
  readonly store: Store
  /** What `flush` returned for the last commit before this task; undefined if there was none. */
  readonly progress: Readonly<Record<string, unknown>> | undefined
  /** The `request` of each reply that the last owner has committed, but not sent. */
  readonly unanswered: readonly string[]
  /** How many more bytes the next transaction takes. A logic that keeps changes back passes them on before that. */
  readonly roomBytes: number
  /** Whether fetched records wait for their turn. */
  readonly hasBacklog: boolean
  readonly pace: Pick<TransactionSize, 'usualMs'>
  /** For a step that does many pieces of work: counts one as done, and returns whether it may begin another. */
  mayGoOn(): boolean
  /** The records of the next transaction. Each `flush` is followed by a new one. */
  readonly outputs: RecordWriter
  /** Adds a record to `outputs`, and returns its place there. */
  send(topic: string, record: RawOutput): number
  /**
   * Adds a record for `Program.replies`. The changelog may get a copy, unless the reply has changed nothing and comes
   * with `request`. That is called after `flush`, and gives what a next owner needs to make the reply again; or
   * undefined, and then the commit is a transaction.
   */
  reply(record: Reply['record'], request?: Reply['request']): void
  /** Has all that was done so far committed, and calls `done` unless that is known to have failed. */
  afterCommit(done: (outcome: 'committed' | 'unknown') => void): void
  /**
   * For a count that must be exact: finds out whether the transaction whose outcome `afterCommit` has called 'unknown'
   * was committed. It waits until the brokers have decided, also after the task's end, and rejects if it cannot tell.
   */
  wasCommitted(): Promise<boolean>
  /** Has all that was done so far committed, even if no step has done it. */
  requestCommit(): void
  /** Has `step` called again, at the latest after `afterMs` (default: now). */
  wake(afterMs?: number): void
  /** Fails the task from outside a step. */
  fail(error: unknown): void
}

/** The arguments of `Task.reply`. */
export interface Reply {
  readonly record: RawOutput & { readonly key: string }
  readonly request: (() => string | undefined) | undefined
}

/** One partition of an input. A record that is taken counts as processed in the next commit. */
export interface Input {
  readonly topic: TopicIdentity
  /** All records before this offset are taken. It passes transaction markers when `hasReached` looks for them. */
  readonly position: bigint
  /** The next record, if it has been fetched. An input that is not taken from is not fetched further. */
  peek(): FetchedRecord | undefined
  take(): FetchedRecord | undefined
  /** Where the next record can be read again, for a logic that may need it later but keeps no object for it. */
  readonly place: FetchedPlace
  /**
   * The batch of the next record, if an idempotent producer has written it to a trimmed input outside a
   * transaction.
   */
  readonly producerBatch: ProducerBatch | undefined
  /** Whether all records before this offset are taken. If not, the task is woken when that may have changed. */
  hasReached(offset: bigint): boolean
  /** Counts the transaction markers behind the last record as processed, and looks for more of them. */
  passMarkers(): void
  /**
   * Whether all records that were stored before this time (ms since 1970, by our clock) are taken. If not, the task is
   * woken when that may have changed. It can need records that were stored later, and the end of open transactions.
   */
  hasReachedTime(timestamp: number): boolean
}

/** A record in the bytes of its fetch. */
export interface FetchedPlace {
  /** Takes ascending offsets. */
  readonly fetch: { recordsAt(offsets: readonly number[]): FetchedRecord[] }
  readonly offset: number
}

/** A record of the changelog. Keys and values are byte strings (`byte-strings.ts`): a character per byte. */
export interface Stored {
  readonly value: string
  readonly headers?: Readonly<Record<string, string>> | undefined
}

/** The state of a partition, with its changes that are not committed yet. The key 'progress' is the engine's. */
export interface Store {
  get(key: string): Stored | undefined
  put(key: string, stored: Stored): void
  delete(key: string): void
  /** Up to `limit` entries whose keys begin with `prefix`, in the order of the keys, from the key `from` on. */
  range(prefix: string, limit: number, from?: string): [key: string, stored: Stored][]
}
