// The model service: one program whose shape says how it is built, with at most one planted bug. It exits at an error
// that outlasts its retries, and relies on being started again.

import { type ModelBackend, Transaction } from './model-backend.ts'
import { type Fetched, ModelClient, type Order } from './model-client.ts'
import type { Ask, ModelConnections } from './model-connections.ts'
import { ModelConsumer } from './model-consumer.ts'
import { failureRowOf, hasFailureTable, letterOf, noticeOf } from './model-letters.ts'
import { ModelPace } from './model-pace.ts'
import type { ModelProcess } from './model-process.ts'
import { ModelTables } from './model-tables.ts'
import { StatementError } from './model-wire.ts'
import type { Bug, Shape } from './shape.ts'
import { retryTopicOf, topicsOf } from './topic-names.ts'

const RETRY_MS = 1_000
const LAST_RESPONSES_MS = 100
const IDLE_LOOK_MS = 50
const SHUTDOWN_MS = 600_000
/** The key of the highest counter that the relay has sent. */
const CURSOR = 'cursor'
/** What the last kind of record reads before it writes. */
const FURTHER_CALLS = 2

/** What one process has around it. */
export interface Surroundings {
  readonly process: ModelProcess
  readonly backend: ModelBackend
  readonly connections: ModelConnections
  /** Of a chain or a pipeline. */
  readonly role: string | undefined
  readonly port: number
  /** An id that no other call has. */
  newKey(): string
  coordinatorFound(group: string, broker: number): void
  /** The process has stopped working for good. */
  standsStill(): void
  readonly isFirstStart: boolean
  /** Its program has had an earlier process in this slot. */
  readonly isRestart: boolean
}

/** An order, and the value by which the database knows that it has had it. */
interface Input {
  readonly order: Order
  readonly mark: readonly [key: string, value: number]
}

/** Work on some inputs. `has` tells whether a bug applies to them. */
type Work = (inputs: readonly Input[], has: (bug: Bug) => boolean) => Promise<void>

/** Where some inputs have come from. */
interface Source {
  readonly hasBug: boolean
  /** The topic that gets them if their work fails for good. */
  readonly fallback?: string | undefined
}

/** The name of a kind of record, counted from 0. */
export function kindName(at: number): string {
  return ['created', 'paid', 'packed', 'shipped', 'delivered', 'refunded'][at] ?? `kind-${at}`
}

/** Whether records pass a topic between the input and the work. */
export function hasTopicBetween({ input, output, layout, library }: Shape): boolean {
  if (library !== 'none') return false
  return output !== 'outbox' && (layout === 'chain' || (input === 'http' && output !== 'topic'))
}

/** The topics that a run feeds. */
export function inputTopicsOf(shape: Shape): string[] {
  return shape.input === 'topic' ? topicsOf(shape).inputs.slice(0, shape.topics) : []
}

/** The topic whose consumer has the bug. */
export function bugTopicOf(shape: Shape): string | undefined {
  return hasTopicBetween(shape) ? topicsOf(shape).between : inputTopicsOf(shape)[shape.bugTopic]
}

function ignoreStatementError(error: unknown): void {
  if (!(error instanceof StatementError)) throw error
}

/** One process. */
export class ModelService {
  readonly #shape: Shape
  readonly #around: Surroundings
  readonly #producer: ModelClient
  readonly #tables: ModelTables
  readonly #pace: ModelPace
  readonly #topics: ReturnType<typeof topicsOf>
  #isDisconnected = false
  /** How many pieces of work it has in hand, and when it last finished one. */
  readonly #inHand = { count: 0, finishedMs: 0 }

  constructor(shape: Shape, around: Surroundings) {
    this.#shape = shape
    this.#around = around
    this.#topics = topicsOf(shape)
    this.#producer = new ModelClient(around.process)
    this.#tables = new ModelTables(shape, around.backend.database, around.connections)
    this.#pace = new ModelPace(shape, around.process, around.backend.leases, around.isRestart)
  }

  async start(): Promise<void> {
    const [shape, { process, role }] = [this.#shape, this.#around]
    const plays = (name: string): boolean => (role ?? name) === name
    const [isFront, isBack] = [plays('front'), plays('back')]
    const take = (work: Work, isLast: boolean): void => {
      if (shape.input === 'http') this.#serve(work, isLast)
      for (const topic of inputTopicsOf(shape)) {
        this.#consume(topic, work, isLast)
        if (shape.onFailure === 'retry-topic')
          this.#consume(retryTopicOf(this.#shape, topic), work, isLast)
      }
    }
    await process.sleep(shape.startMs)
    if (isBack && shape.bug === 'wipes' && this.#around.isRestart)
      await this.#retried(() => this.#tables.wipe())
    if (shape.preloadMs > 0) process.run(() => this.#preload())
    if (shape.idleExitMs > 0) process.run(() => this.#exitWhenIdle())
    if (isFront && shape.extra === 'greeting')
      await this.#producer.send(this.#topics.extra, { id: 'started', amount: 0 })
    if (isFront && shape.extra === 'idle-consumer')
      this.#consume(this.#topics.extra, async () => {}, false)
    if (!hasTopicBetween(shape)) {
      if (isFront) take(this.#last, true)
    } else {
      if (isFront) take(this.#sending(this.#topics.between), false)
      if (isBack) this.#consume(this.#topics.between, this.#last, true)
    }
    const isDual = shape.bug === 'dual-write'
    if (isBack && shape.output === 'outbox' && !isDual)
      process.run(() => (shape.tables === 'none' ? this.#relay() : this.#relayTable()))
    if (isBack && shape.tables === 'inbox') process.run(() => this.#workOffInbox())
    if (isBack && (shape.listens || (isDual && role !== undefined)))
      this.#consume(this.#topics.output, async () => {}, false)
    if (shape.layout === 'pipeline' && plays('billing'))
      this.#consume(this.#topics.output, (inputs) => this.#bill(inputs), false)
  }

  async #exitWhenIdle(): Promise<void> {
    const { process, isRestart } = this.#around
    // A run ends if its application exits before it has done anything.
    while (!isRestart && this.#inHand.finishedMs === 0) await process.sleep(IDLE_LOOK_MS)
    let busyMs = process.nowMs
    while (process.nowMs < Math.max(busyMs, this.#inHand.finishedMs) + this.#shape.idleExitMs) {
      await process.sleep(IDLE_LOOK_MS)
      if (process.joining + this.#inHand.count > 0) busyMs = process.nowMs
    }
    await process.stop(SHUTDOWN_MS)
  }

  async #preload(): Promise<void> {
    const [{ preloadMs, pollMs }, { process, connections }] = [this.#shape, this.#around]
    const endMs = process.nowMs + preloadMs
    for (; process.nowMs < endMs; await process.sleep(pollMs))
      await this.#retried(() => connections.use((ask) => ask(() => {}, 'select from tariffs')))
  }

  async #bill(inputs: readonly Input[]): Promise<void> {
    const { backend, connections } = this.#around
    const written = connections.use(async (ask) => {
      for (const { order } of inputs) await ask(() => backend.invoices.set(order.id, order))
    })
    await (this.#shape.bug === 'skips-invoice' ? written.catch(() => {}) : written)
  }

  get #last(): Work {
    const work = this.#effect
    if (!this.#pace.delaysHandler) return work
    return async (inputs, has) => {
      await this.#pace.workOn(inputs.length)
      await work(inputs, has)
    }
  }

  get #effect(): Work {
    const { output } = this.#shape
    if (output === 'topic') return this.#sending(this.#topics.output)
    if (output === 'none')
      return async (inputs) =>
        void this.#around.backend.effects.push(...inputs.map((it) => it.order))
    if (this.#shape.tables !== 'none') return (inputs, has) => this.#storeInTables(inputs, has)
    return (inputs, has) => (output === 'api' ? this.#call(inputs, has) : this.#store(inputs, has))
  }

  #sending(topic: string): Work {
    return async (inputs) => {
      for (const { order } of inputs) {
        if (this.#shape.insertsFirst) await this.#tables.insertNew(order)
        const key = this.#shape.sharesKeys ? 'customer' : order.id
        await this.#producer.send(topic, order, { key, value: order })
      }
    }
  }

  async #call(inputs: readonly Input[], has: (bug: Bug) => boolean): Promise<void> {
    const { backend, connections, process, newKey } = this.#around
    for (const { order } of inputs) {
      const key = has('repeats') ? newKey() : order.id
      await connections.use(async (ask) => {
        await this.#readFurther(ask, [order])
        await ask(() => backend.called(order, key, process.nowMs))
      })
    }
  }

  async #store(inputs: readonly Input[], has: (bug: Bug) => boolean): Promise<void> {
    const { backend, connections } = this.#around
    const hasOutbox = this.#shape.output === 'outbox'
    const fresh: Order[] = []
    await connections.use(async (ask) => {
      const begin = (): Promise<Transaction> => ask(() => new Transaction(backend.values))
      let open = await begin()
      const commit = async (): Promise<void> => {
        if (!(await ask(() => open.commit()))) throw new Error('could not serialize access')
      }
      await this.#readFurther(
        ask,
        inputs.map(({ order }) => order),
      )
      for (const { order, mark } of inputs)
        if (has('repeats') || (await ask(() => open.raise(...mark)))) fresh.push(order)
      if (has('marks-first')) open = await commit().then(begin)
      for (const order of fresh) {
        await ask(() => open.atCommit(() => backend.effects.push(order)))
        if (hasOutbox && this.#shape.bug !== 'dual-write')
          await ask(() => {
            backend.counters.set(order, backend.counters.size + 1)
            open.atCommit(() => backend.outbox.add(order))
          })
      }
      await commit()
    })
    if (this.#shape.bug === 'dual-write')
      for (const order of fresh) await this.#producer.send(this.#topics.output, order)
  }

  async #storeInTables(inputs: readonly Input[], has: (bug: Bug) => boolean): Promise<void> {
    const [{ tables, workMs, offsets }, { backend, connections }] = [this.#shape, this.#around]
    for (const { order, mark } of inputs) {
      if (workMs > 0 && tables !== 'inbox') await this.#around.process.sleep(workMs)
      const isNew = await this.#tables.store(order, has)
      if (isNew && has('dual-write')) await this.#producer.send(this.#topics.output, order)
      if (offsets === 'stored')
        await connections.use((ask) => ask(() => backend.values.set(...mark)))
    }
  }

  #workOffInbox(): Promise<void> {
    return this.#poll(async (orders) => {
      if (this.#shape.bug === 'job-first') await this.#retried(() => this.#tables.markDone(orders))
      for (const order of orders) {
        await this.#around.process.sleep(this.#shape.workMs)
        if (this.#pace.isSlow) await this.#pace.workOn(1)
        await this.#retried(() => this.#tables.complete(order))
      }
    })
  }

  #relayTable(): Promise<void> {
    const isEarly = this.#shape.bug === 'marks-before-send'
    return this.#poll(async (orders) => {
      const mark = (): Promise<void> => this.#retried(() => this.#tables.markDone(orders))
      if (isEarly) await mark()
      await this.#publish(orders)
      if (!isEarly) await mark()
    })
  }

  async #publish(orders: readonly Order[]): Promise<void> {
    for (const order of orders) {
      if (this.#pace.isSlow) await this.#pace.workOn(1)
      await this.#producer.send(this.#topics.output, order)
    }
  }

  /** Works on the jobs of the inbox or the outbox for ever. */
  async #poll(work: (orders: readonly Order[]) => Promise<void>): Promise<void> {
    for (;;) {
      const orders = await this.#retried(() => this.#tables.jobs((it) => this.#pace.isFree(it)))
      this.#pace.lease(orders)
      await (orders.length > 0 ? work(orders) : this.#around.process.sleep(this.#shape.pollMs))
    }
  }

  async #readFurther(ask: Ask, orders: readonly Order[]): Promise<void> {
    if (this.#shape.kinds === 1 || !orders.some((each) => this.#isOfLastKind(each))) return
    for (let call = 0; call < FURTHER_CALLS; call++) await ask(() => {})
  }

  async #relay(): Promise<void> {
    const { backend, connections, process } = this.#around
    const isEarly = this.#shape.bug === 'marks-before-send'
    const query = <Result>(execute: () => Result, text?: string): Promise<Result> =>
      this.#retried(() => connections.use((ask) => ask(execute, text)))
    const counterOf = (order: Order): number => backend.counters.get(order) ?? 0
    const isDue = (order: Order): boolean =>
      this.#shape.bug !== 'reads-by-counter' || counterOf(order) > (backend.values.get(CURSOR) ?? 0)
    for (; ; await process.sleep(this.#shape.pollMs)) {
      const due = await query(() => [...backend.outbox].filter(isDue), 'select from outbox')
      const orders = due.filter((each) => this.#pace.isFree(each))
      if (orders.length === 0) continue
      this.#pace.lease(orders)
      const mark = (): Promise<unknown> =>
        query(() => {
          for (const order of orders) backend.outbox.delete(order)
          backend.values.set(CURSOR, Math.max(...orders.map(counterOf)))
        })
      if (isEarly) await mark()
      await this.#publish(orders)
      if (!isEarly) await mark()
    }
  }

  #isOfLastKind({ type }: Order): boolean {
    return this.#shape.kinds === 1 || type === kindName(this.#shape.kinds - 1)
  }

  /** `finish` commits or responds. */
  async #handle(
    inputs: readonly Input[],
    work: Work,
    { hasBug, fallback }: Source,
    finish: () => Promise<void> | void,
  ): Promise<void> {
    const isBuggy = hasBug && inputs.some(({ order }) => this.#isOfLastKind(order))
    const has = (bug: Bug): boolean => isBuggy && this.#shape.bug === bug
    if (has('early')) await finish()
    const once = (): Promise<void> =>
      has('swallows-sql-error') ? work(inputs, has).catch(ignoreStatementError) : work(inputs, has)
    const divert = (topic: string): Promise<void> =>
      topic === this.#topics.deadLetters
        ? this.#writeFailures(inputs, false)
        : this.#sending(topic)(inputs, has)
    if (has('swallows')) await once().catch(() => {})
    else if (has('hangs')) await once().catch(() => this.#standStill())
    else if (has('gives-up')) await this.#retried(once).catch(() => {})
    else if (has('logs-id'))
      await this.#retried(once).catch(() => this.#writeFailures(inputs, true))
    else if (has('rejects-topic')) await divert(this.#topics.deadLetters)
    else if (fallback === undefined) await this.#retried(once)
    else if (has('unawaited-letter'))
      await this.#retried(once).catch(() => void divert(fallback).catch(() => {}))
    else if (has('never-reconnects'))
      await this.#whileConnected(once).catch(() => divert(this.#topics.deadLetters))
    else await this.#retried(once).catch(() => divert(fallback))
    if (this.#shape.extra === 'tally')
      await this.#producer.send(this.#topics.extra, { id: 'tally', amount: inputs.length })
    if (!has('early')) await finish()
  }

  async #writeFailures(inputs: readonly Input[], isNotice: boolean): Promise<void> {
    const shape = this.#shape
    for (const { order } of inputs) {
      if (hasFailureTable(shape)) await this.#tables.write(failureRowOf(shape, order, isNotice))
      else if (isNotice) await this.#producer.send(this.#topics.log, order, noticeOf(shape, order))
      else await this.#producer.send(this.#topics.deadLetters, order, letterOf(shape, order))
    }
  }

  async #whileConnected(work: () => Promise<void>): Promise<void> {
    if (this.#isDisconnected) {
      this.#around.backend.untriedInputs += 1
      throw new Error('the connection is closed')
    }
    try {
      await work()
    } catch (error) {
      this.#isDisconnected = true
      throw error
    }
  }

  #fallbackOf(topic: string): string | undefined {
    const { onFailure } = this.#shape
    if (onFailure === 'exit') return undefined
    const isRetried = onFailure === 'retry-topic' && inputTopicsOf(this.#shape).includes(topic)
    return isRetried ? retryTopicOf(this.#shape, topic) : this.#topics.deadLetters
  }

  async #retried<Result>(work: () => Promise<Result>): Promise<Result> {
    for (let retries = 0; ; retries++) {
      try {
        return await work()
      } catch (error) {
        if (retries === this.#shape.retries) throw error
      }
      await this.#around.process.sleep(RETRY_MS)
    }
  }

  #standStill(): Promise<never> {
    this.#around.standsStill()
    return new Promise(() => {})
  }

  #consume(topic: string, work: Work, isLast: boolean): void {
    const [shape, { process, backend, connections, coordinatorFound }] = [this.#shape, this.#around]
    const offsets = isLast ? shape.offsets : 'committed'
    const keyOf = (partition: number): string => `${topic} ${partition}`
    const stored = (partition: number): Promise<number> =>
      connections.use((ask) => ask(() => backend.values.get(keyOf(partition)) ?? 0))
    const keepsOffsets = offsets === 'stored' && shape.output !== 'none'
    const hasBug = isLast && topic === bugTopicOf(shape)
    const isAtFetch = hasBug && shape.bug === 'commits-buffered'
    const consumer = new ModelConsumer(process, {
      ...{
        topic,
        work: shape.work,
        dropsBatch: hasBug && shape.bug === 'drops-batch',
        commitsAll: hasBug && shape.bug === 'commits-all',
        isConcurrent: shape.connections === 'pooled',
      },
      prefetches: shape.prefetches,
      commits: isAtFetch ? 'fetch' : offsets === 'timed' ? 'timer' : 'handler',
      flushMs: isLast ? shape.flushMs : 0,
      offsetOf: keepsOffsets ? (partition) => this.#retried(() => stored(partition)) : undefined,
      moved: hasBug && shape.bug === 'stops' ? () => this.#standStill() : undefined,
      found: (broker) => coordinatorFound(topic, broker),
      handle: (partition, records, commit) => {
        const isDuplicate = ({ order, offset }: Fetched): boolean => {
          if (!backend.firstOffsets.has(order.id)) backend.firstOffsets.set(order.id, offset)
          return backend.firstOffsets.get(order.id) !== offset
        }
        if (shape.onDuplicate !== 'work' && records.some(isDuplicate))
          return Promise.reject(new Error('duplicate key'))
        const inputs = records.map(
          ({ order, offset }): Input => ({
            order,
            mark: offsets === 'stored' ? [keyOf(partition), offset + 1] : [order.id, 1],
          }),
        )
        const handle = async (): Promise<void> => {
          this.#inHand.count += 1
          await this.#handle(
            inputs,
            work,
            { hasBug, fallback: this.#fallbackOf(topic) },
            offsets === 'committed' && !isAtFetch ? commit : () => {},
          )
          this.#inHand.count -= 1
          this.#inHand.finishedMs = process.nowMs
        }
        if (!hasBug || shape.bug !== 'commits-past') return handle()
        return Promise.resolve(process.run(handle))
      },
    })
    process.run(() =>
      isLast && !shape.hasGroup
        ? consumer.runAlone(shape.bug === 'starts-at-end', shape.readsOne)
        : consumer.run(),
    )
  }

  #serve(work: Work, isLast: boolean): void {
    const { process, backend, port, isFirstStart } = this.#around
    const warm = isFirstStart && this.#shape.warmUpMs > 0 ? this.#warmUp() : undefined
    backend.listeners.set(port, {
      process,
      serve: (order, respond) =>
        process.run(async () => {
          const { overlapMs } = this.#shape
          if (overlapMs > 0) await process.sleep(order.amount % overlapMs)
          await this.#handle([{ order, mark: [order.id, 1] }], work, { hasBug: isLast }, () =>
            warm ? warm.then(respond) : respond(),
          )
        }),
    })
  }

  #warmUp(): Promise<void> {
    const { process } = this.#around
    return new Promise((resolve) => {
      void process.sleep(this.#shape.warmUpMs).then(resolve)
      process.beforeExit.push(() => {
        resolve()
        return process.sleep(LAST_RESPONSES_MS)
      })
    })
  }
}
