// The registry's state in a Kafka topic. A write is decided on the replayed state, one at a time, and answered when
// its records have come back from the log and count there. The topic is created by the first write.

import {
  ActorlogError,
  type CallOptions,
  type Client,
  Deadline,
  EventReporter,
  type Producer,
  retrying,
} from '@actorlog/client'
import type { CompatibilityLevel } from '@actorlog/record-schemas'
import { RegistryError, SCHEMAS_TOPIC } from '../api.ts'
import { SchemasLog, STAMP_HEADER, type StampedWrite } from '../decisions/log.ts'
import { NOOP_RECORD } from '../decisions/records.ts'
import { type Decision, RegistryState, raise } from '../decisions/state.ts'
import { checkTopic, findTopic } from './topic.ts'
import { TopicReader } from './topic-reader.ts'

/** Long enough for the election of a new leader. */
const REQUEST_MS = 30_000
/** How long a read waits for the brokers before it is answered from memory, and how long they are then left alone. */
const REFRESH_MS = 1_000
/** After this, a silent broker is given up and the question asked again. */
const ATTEMPT_MS = 3_000
const WAITING_WRITES_MAX = 1_000
const TOO_LARGE = new Set(['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE'])

/** Gets the state, and the time of day. */
type Decide<Reply> = (state: RegistryState, timestamp: number) => Decision<Reply>

/** Reads and changes the state. */
export class SchemaStore {
  readonly #client: Client
  readonly #producer: Producer
  readonly #warn: (message: string) => void
  readonly #defaultCompatibility: CompatibilityLevel | undefined
  readonly #closed = new AbortController()
  /** The last state that was complete; undefined while there is no topic. */
  #reader: TopicReader | undefined
  /** Survives the topic's replacement, since clients remember ids. */
  readonly #maxIds = new Map<string, number>()
  #syncing: Promise<unknown> = Promise.resolve()
  #nextSync: Promise<RegistryState> | undefined
  #unreachableUntil = 0
  #writing: Promise<unknown> = Promise.resolve()
  #waitingWrites = 0
  /** The write in progress, and its keys that the log has not accepted yet. */
  #pending: { readonly stamp: string; readonly keys: Set<string> } | undefined
  #cancelRepair: (() => void) | undefined

  constructor(
    client: Client,
    warn: (message: string) => void,
    defaultCompatibility?: CompatibilityLevel,
  ) {
    this.#defaultCompatibility = defaultCompatibility
    this.#client = client
    this.#warn = warn
    this.#producer = client.producer({
      // A repeated write has the same stamp and does no harm, so no producer id is needed.
      idempotent: false,
      inFlight: 1,
      allowAutoTopicCreation: false,
      deliveryTimeout: REQUEST_MS,
    })
  }

  /**
   * Answers from a state that has every write committed so far. While the brokers cannot confirm that, what is found
   * in memory is answered; what is not found there is unknown.
   */
  async read<Reply>(query: (state: RegistryState) => Reply): Promise<Reply> {
    const known = this.#reader?.log.state
    if (known === undefined) return query(await this.#sync().catch(throwStoreError))
    const current = this.#now < this.#unreachableUntil ? undefined : await this.#refreshed()
    if (current !== undefined) return query(current)
    try {
      return query(known)
    } catch (error) {
      if (!(error instanceof RegistryError && error.status === 404)) throw error
      return query(await this.#sync().catch(throwStoreError))
    }
  }

  /** `decide` may be called again, if another registry has written meanwhile. */
  async write<Reply>(decide: Decide<Reply>): Promise<Reply> {
    if (this.#waitingWrites >= WAITING_WRITES_MAX)
      throw new RegistryError(
        'TOO_MANY_REQUESTS',
        `${WAITING_WRITES_MAX} changes are waiting already`,
      )
    this.#waitingWrites += 1
    const deadline = this.#deadline()
    const turn = this.#writing.then(() => this.#write(decide, deadline))
    this.#writing = Promise.allSettled([turn])
    return await turn.finally(() => {
      this.#waitingWrites -= 1
    })
  }

  /** Creates the topic, and reads it. */
  async open(): Promise<void> {
    const deadline = this.#deadline()
    await this.#retrying(deadline, () => findTopic(this.#client.admin, true, this.#call(deadline)))
    await this.#sync()
  }

  /** Runs what may delete the topic. If ids were given, a new topic then tells later registries of the highest. */
  async keepingIds(remove: () => Promise<void>): Promise<void> {
    // A topic that no registry would use has given no ids.
    const known = await this.#sync().catch((error: unknown) => {
      if (!(error instanceof RegistryError)) throw error
    })
    try {
      await remove()
    } finally {
      if (known !== undefined && known.maxIds.size > 0) {
        await this.open()
        await this.write(() => ({ records: [], reply: undefined }))
      }
    }
  }

  async clusterId(): Promise<string | null> {
    const call = this.#call(this.#deadline())
    return (await this.#client.admin.describeCluster(call).catch(throwStoreError)).clusterId
  }

  async close(): Promise<void> {
    this.#cancelRepair?.()
    this.#closed.abort(new ActorlogError('CLOSED', 'the registry is stopping'))
    await this.#reader?.close()
    // Not awaited: its sends were just aborted, and their callers have been told.
    this.#producer.close().catch(() => {})
  }

  async #write<Reply>(decide: Decide<Reply>, deadline: Deadline): Promise<Reply> {
    const { clock, random } = this.#client.doors
    for (let attempt = 1; ; attempt += 1) {
      if (deadline.isOver) throwStoreError(`no answer within ${REQUEST_MS} ms`)
      const state = await this.#sync().catch(throwStoreError)
      const reader = this.#reader
      if (reader?.log.isMidWrite) {
        await this.#append(reader, reader.log.fence(), deadline).catch(throwStoreError)
        continue
      }
      const { records, reply } = decide(reader?.log.state ?? state, clock.timestamp())
      const isDue = reader?.log.needsRepair || reader?.log.needsCounters
      if (records.length === 0 && !isDue) return reply
      if (reader === undefined) await this.open().catch(throwStoreError)
      else if (
        await this.#append(reader, reader.log.stamped(records), deadline).catch(throwUnknownOutcome)
      )
        return reply
      // Another registry has written first. A random pause keeps the two from colliding again.
      else await deadline.wait(random.next() * Math.min(5 * attempt, 100)).catch(throwStoreError)
    }
  }

  /** Resolves to whether the write counts. */
  async #append(
    reader: TopicReader,
    { stamp, records }: StampedWrite,
    deadline: Deadline,
  ): Promise<boolean> {
    const pending = { stamp, keys: new Set(records.map(({ key }) => key)) }
    const { position } = reader
    this.#pending = pending
    const headers = { [STAMP_HEADER]: stamp }
    const stamped = records.map((record) => ({ ...record, partition: 0, headers }))
    const sent = await this.#producer.sendBatch(SCHEMAS_TOPIC, stamped, this.#call(deadline))
    const end = (sent.at(-1)?.offset ?? 0n) + 1n
    // The topic was replaced or truncated since the decision.
    if (end <= position) await reader.close()
    await this.#reach(reader, end, deadline)
    return pending.keys.size === 0
  }

  async #refreshed(): Promise<RegistryState | undefined> {
    try {
      return await this.#deadline(REFRESH_MS).race(() => this.#sync())
    } catch {
      // The failure is reported by the requests that memory cannot answer.
      this.#unreachableUntil = this.#now + REFRESH_MS
      return undefined
    }
  }

  /** Catches up with the log as it is after this call; concurrent callers share the work. */
  #sync(): Promise<RegistryState> {
    if (this.#nextSync !== undefined) return this.#nextSync
    const deadline = this.#deadline()
    const next = this.#syncing.then(() => {
      this.#nextSync = undefined
      return this.#retrying(deadline, () => this.#catchUp(deadline))
    })
    this.#nextSync = next
    this.#syncing = Promise.allSettled([next])
    return next
  }

  async #catchUp(deadline: Deadline): Promise<RegistryState> {
    const topicId = await findTopic(this.#client.admin, false, this.#call(deadline, ATTEMPT_MS))
    const old = this.#reader
    if (old !== undefined && old.topicId === topicId && old.failure === undefined) {
      const end = await this.#end(deadline)
      if (end !== old.position) await this.#readTo(old, end, deadline)
      return old.log.state
    }
    raise(this.#maxIds, old?.log.state.maxIds ?? [])
    if (old?.topicId !== topicId) this.#reader = undefined
    await old?.close()
    if (topicId === undefined) return new RegistryState(this.#maxIds, this.#defaultCompatibility)
    this.#reader = await this.#load(topicId, deadline)
    return this.#reader.log.state
  }

  async #load(topicId: string, deadline: Deadline): Promise<TopicReader> {
    await checkTopic(this.#client.admin, this.#call(deadline))
    const log = new SchemasLog(this.#maxIds, this.#defaultCompatibility)
    const reader = new TopicReader(this.#client, topicId, log, {
      warn: this.#warn,
      replayed: (key, stamp, counts) => {
        if (counts && stamp === this.#pending?.stamp) this.#pending.keys.delete(key)
        if (!counts) this.#repairSoon()
      },
    })
    try {
      // A deposed leader reports an old end, but cannot commit a record.
      await this.#readToOwnRecord(reader, deadline)
      return reader
    } catch (error) {
      await reader.close()
      throw error
    }
  }

  async #end(deadline: Deadline): Promise<bigint> {
    const partitions = [{ topic: SCHEMAS_TOPIC, partition: 0 }]
    const call = { ...this.#call(deadline, ATTEMPT_MS), confirmLeaders: true }
    const [end] = await this.#client.admin.listOffsets(partitions, 'latest', call)
    return end?.offset ?? 0n
  }

  async #readTo(reader: TopicReader, end: bigint, deadline: Deadline): Promise<void> {
    try {
      await this.#reach(reader, end, this.#deadline(REFRESH_MS))
    } catch (error) {
      if (deadline.isOver || reader.failure !== undefined) throw error
      await this.#readToOwnRecord(reader, deadline)
    }
  }

  async #readToOwnRecord(reader: TopicReader, deadline: Deadline): Promise<void> {
    const record = { ...NOOP_RECORD, partition: 0 }
    const { offset } = await this.#producer.send(SCHEMAS_TOPIC, record, this.#call(deadline))
    await this.#reach(reader, offset + 1n, deadline)
  }

  async #reach(reader: TopicReader, end: bigint, deadline: Deadline): Promise<void> {
    const ended = new AbortController()
    await deadline.race(() => reader.reach(end, ended.signal)).finally(() => ended.abort())
  }

  /** After a random time, so that two registries rarely repair at once. */
  #repairSoon(): void {
    if (this.#cancelRepair !== undefined || this.#closed.signal.aborted) return
    const { doors } = this.#client
    this.#cancelRepair = doors.timer(50 + doors.random.next() * 200, () => {
      this.#cancelRepair = undefined
      this.write(() => ({ records: [], reply: undefined })).catch((error: Error) => {
        if (!this.#closed.signal.aborted)
          this.#warn(`the next change repairs ${SCHEMAS_TOPIC}: ${error.message}`)
      })
    })
  }

  /** The topic may be replaced at any time, so only a refusal by the brokers or by us is final. */
  #retrying<T>(deadline: Deadline, attempt: () => Promise<T>): Promise<T> {
    const { doors } = this.#client
    // The request that fails reports it.
    const events = new EventReporter(doors, () => {})
    return retrying(deadline, { doors, events }, () =>
      attempt().catch((cause: unknown) => {
        if (!(cause instanceof ActorlogError) || /AUTH/.test(cause.code)) throw cause
        throw new ActorlogError('STORE_ERROR', cause.message, { cause, retriable: true })
      }),
    )
  }

  get #now(): number {
    return this.#client.doors.clock.now()
  }

  #deadline(ms = REQUEST_MS): Deadline {
    return new Deadline(this.#client.doors, { signal: this.#closed.signal }, ms)
  }

  #call(deadline: Deadline, ms = REQUEST_MS): CallOptions {
    return { signal: this.#closed.signal, timeout: Math.min(ms, deadline.remainingMs) }
  }
}

function throwStoreError(error: unknown): never {
  if (error instanceof RegistryError) throw error
  throw new RegistryError(
    'STORE_ERROR',
    `${SCHEMAS_TOPIC} cannot be read, and nothing was changed: ${reasonOf(error)}`,
  )
}

function throwUnknownOutcome(error: unknown): never {
  if (error instanceof ActorlogError && TOO_LARGE.has(error.code))
    throw new RegistryError(
      'SCHEMA_TOO_LARGE',
      `The schema is too large for ${SCHEMAS_TOPIC}: ${error.message}`,
    )
  throw new RegistryError(
    'OPERATION_TIMED_OUT',
    `The change was not confirmed and may still take effect; it is safe to repeat: ${reasonOf(error)}`,
  )
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
