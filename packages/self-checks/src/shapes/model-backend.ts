// What lies outside the model's processes: its database, the API that it calls, and the ports of its own web API.
import type { HttpOutcome, Row } from '@actorlog/chaos-run'
import type { Order } from './model-client.ts'
import type { ModelDatabase } from './model-database.ts'
import type { ModelProcess } from './model-process.ts'

/** A process that takes requests. `respond` may come before its work has ended. */
export interface Listener {
  readonly process: ModelProcess
  serve(order: Order, respond: () => void): void
}

/** One open transaction. It fails at its commit if another has changed a value that it has read. */
export class Transaction {
  readonly #values: Map<string, number>
  readonly #read = new Map<string, number | undefined>()
  readonly #written = new Map<string, number>()
  readonly #effects: (() => void)[] = []

  constructor(values: Map<string, number>) {
    this.#values = values
  }

  /** Raises a value; false if it is as high already. */
  raise(key: string, value: number): boolean {
    if (!this.#read.has(key)) this.#read.set(key, this.#values.get(key))
    if ((this.#written.get(key) ?? this.#read.get(key) ?? 0) >= value) return false
    this.#written.set(key, value)
    return true
  }

  atCommit(effect: () => void): void {
    this.#effects.push(effect)
  }

  commit(): boolean {
    if ([...this.#read].some(([key, value]) => this.#values.get(key) !== value)) return false
    for (const [key, value] of this.#written) this.#values.set(key, value)
    for (const effect of this.#effects) effect()
    return true
  }
}

/** The backend of one run. */
export class ModelBackend {
  /** By id, the offset at which a consumer first got it. */
  readonly firstOffsets: Map<string, number> = new Map()
  /** The tables of a shape that has some. The other shapes use the fields below. */
  readonly database: ModelDatabase
  /** The marks of inputs, and offsets. */
  readonly values: Map<string, number> = new Map()
  /** The rows of the table, the additions to the total, or the calls of the API that had an effect. */
  readonly effects: Order[] = []
  /** The table of a pipeline's last program, by its unique id. */
  readonly invoices: Map<string, Order> = new Map()
  /** The rows whose record is still to be sent. */
  readonly outbox: Set<Order> = new Set()
  /** The counter of each row of the outbox, which it gets before its commit. */
  readonly counters: Map<Order, number> = new Map()
  /** By the id of a job, until when the process that has taken it keeps it. */
  readonly leases: Map<string, number> = new Map()
  /** What the receiver has got. */
  readonly calls: Row[] = []
  /** The ids of the requests that have had a 2xx. */
  readonly accepted: Set<string> = new Set()
  /** The ids whose call has failed in a handler of the library that may give up. */
  readonly failedWork: Set<string> = new Set()
  /** By port. */
  readonly listeners: Map<number, Listener> = new Map()
  /** How often work was dead-lettered without any call, because a connection had failed earlier. */
  untriedInputs = 0
  readonly #keys = new Set<string>()

  constructor(database: ModelDatabase) {
    this.database = database
  }

  /** A call of the API. One with the key of an earlier call has no effect. */
  called(order: Order, key: string, nowMs: number): void {
    if (this.#keys.has(key)) return
    this.#keys.add(key)
    this.effects.push(order)
    this.calls.push({
      ...{ key: Buffer.from('POST /'), value: Buffer.from(JSON.stringify(order)) },
      ...{ headers: [{ key: 'key', value: Buffer.from(key) }], absentMs: nowMs, seenMs: nowMs },
    })
  }

  /** A request to the model's web API; `ended` may be called again, with a later outcome that counts for nothing. */
  request(port: number, order: Order, ended: (outcome: HttpOutcome) => void): void {
    const listener = this.listeners.get(port)
    if (!listener?.process.isAlive) return ended({ type: 'refused', why: 'ECONNREFUSED' })
    const reset = (): void => ended({ type: 'unanswered', why: 'ECONNRESET' })
    listener.process.onEnd.add(reset)
    listener.serve(order, () => {
      listener.process.onEnd.delete(reset)
      this.accepted.add(order.id)
      ended({ type: 'response', status: 200, body: '' })
    })
  }
}
