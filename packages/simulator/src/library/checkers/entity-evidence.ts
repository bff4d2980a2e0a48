// What the checkers of entities compare: the calls to a bank, and the traces that each has left in its accounts.
import type { FaultSpan } from '@actorlog/simulator-checkers/checkers'
import type { StoredRecord } from '../logs/committed-log.ts'

/** How often a repeated timer rings before it cancels itself. */
export const TICKS = 3
/** Begins the argument of a tell that always throws; the order's number and a dot follow. */
export const POISON = 'poison-'

/** One operation; with an idempotency key, several calls may carry it. */
export interface Order {
  readonly number: number
  readonly account: string
  readonly kind: 'transfer' | 'after' | 'every' | 'cancel' | 'poison' | 'ask'
  /** The account that is told or asked. */
  readonly to: string
  readonly amount: number
  /** The delay of its timer. */
  readonly ms: number
  readonly sleepMs: number
  /** Its handler throws, after it has done everything else. */
  readonly throws: boolean
  /** Its handler sends no record, so its commit may do without a transaction. */
  readonly hasNoOutput?: boolean
}

/** A call, and what its caller was told. */
export interface Call {
  readonly order: Order
  readonly isTell: boolean
  readonly hasKey: boolean
  readonly calledAtUs: number
  /** The same moment by the caller's wall clock, in ms. */
  readonly calledAt: number
  endedAtUs?: number
  /** 'refused': it never reached the entity. */
  outcome: 'done' | 'threw' | 'refused' | 'unknown'
  /** The account's traces after the order. */
  reply?: readonly string[]
}

/** What a handler has done for an order. */
export type Trace = 'call' | 'credit' | 'note' | 'ring' | 'early' | 'cancelled' | 'poison'

/** The state of an account. */
export interface Account {
  balance: number
  traces: string[]
  /** When each timer that is set is first due, by its order. */
  dueAt: Record<string, number>
  /** The same for every timer that was ever set. */
  firstDueAt: Record<string, number>
}

/** All accounts at one moment, read from processes that have recovered them. */
export interface Audit {
  readonly accounts: ReadonlyMap<string, Account>
  readonly atUs: number
}

/** All that is known of a bank. Records are the committed ones. */
export interface EntityEvidence {
  readonly calls: readonly Call[]
  readonly audit: Audit
  readonly inbox: readonly StoredRecord[]
  /** After this time without a write, both the brokers and the entities forget a producer. */
  readonly expiryMs: number
  readonly outputs: readonly StoredRecord[]
  readonly deadLetters: readonly StoredRecord[]
  /** The errors of the reported dead letters; undefined if a process has ended, perhaps before a report. */
  readonly reported: readonly string[] | undefined
  readonly faultSpans: readonly FaultSpan[]
}

/** An order with its calls and what it has left. */
export interface OrderHistory {
  readonly order: Order
  readonly calls: readonly Call[]
  /** For a sentence: `order 7 (transfer, a1)`. */
  readonly name: string
  readonly atUs: number
  readonly outputs: readonly StoredRecord[]
  /** How often the trace stands in an account; by default the order's own. */
  count(what: Trace, account?: string): number
}

/** The records that hold a message with this order. */
export function carrying(order: Order, records: readonly StoredRecord[]): readonly StoredRecord[] {
  return records.filter(({ value }) => value.includes(`"number":${order.number},`))
}

/** The text of a trace. */
export function traceOf(what: Trace, order: number): string {
  return `${what}:${order}`
}

/** In the order of their first calls. */
export function historiesOf({ calls, audit, outputs }: EntityEvidence): readonly OrderHistory[] {
  return [...new Set(calls.map(({ order }) => order))].map((order) => {
    const own = calls.filter((call) => call.order === order)
    return {
      order,
      calls: own,
      name: `order ${order.number} (${order.kind}, ${order.account})`,
      atUs: Math.max(...own.map((call) => call.endedAtUs ?? call.calledAtUs)),
      outputs: outputs.filter(({ value }) => value === traceOf('call', order.number)),
      count: (what, account = order.account) =>
        audit.accounts.get(account)?.traces.filter((it) => it === traceOf(what, order.number))
          .length ?? 0,
    }
  })
}

/** `once`, `3 times`. */
export function times(count: number): string {
  return count === 1 ? 'once' : `${count} times`
}
