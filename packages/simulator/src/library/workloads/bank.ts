// The entity of the workload `entities`: an account whose state is the history of all that has happened to it.
import { type EntityDefinition, entity } from '@actorlog/stateful-system'
import {
  type Account,
  type Order,
  POISON,
  TICKS,
  type Trace,
  traceOf,
} from '../checkers/entity-evidence.ts'
import { NEW, type Release, STOP_MS } from './deployment.ts'

const SESSION_MS = 6_000
/** Longer than any fault moves a clock. */
const KEEP_KEYS = '36500d'
const OUTGROWN_LENGTH = 1_100_000
const CENTS = 100
export const THROWN = 'the handler refuses'

/** What the account understands. */
export interface Bank {
  /** Gives the account's traces. */
  perform(order: Order): string[]
  credit(order: number, amount: number): void
  /** The name of `credit` in the new version. */
  deposit(order: number, amount: number): void
  note(order: number): void
  ring(order: number, times: number): void
  poison(marker: string): void
  /** Calls a service that may be down. */
  charge(number: number): void
  /** Makes a state that no record can hold. */
  outgrow(): void
  read(): Account
}

/**
 * The kind `name`, which sends a record to `<name>-output` for an order. Its new version keeps the balance in cents,
 * and tells a handler that the old one lacks.
 */
export function bank(
  name: string,
  partitions: number,
  concurrency: number,
  { version, padding, outsideCall }: Release,
  callService: (number: number) => void,
): EntityDefinition<Bank> {
  const isNew = version === NEW
  const unit = isNew ? CENTS : 1
  const add = (state: Account, what: Trace, order: number): void => {
    state.traces.push(traceOf(what, order))
  }
  const credit = (state: Account, order: number, amount: number): void => {
    state.balance += amount * unit
    add(state, 'credit', order)
  }
  const migrate = (state: Account): Account => ({ ...state, balance: state.balance * CENTS })
  const account: EntityDefinition<Bank> = entity(name, {
    partitions,
    concurrency,
    sessionTimeout: SESSION_MS,
    stopTimeout: STOP_MS,
    keepIdempotencyKeys: KEEP_KEYS,
    state: (): Account => ({ balance: 0, traces: [], dueAt: {}, firstDueAt: {} }),
    ...(isNew && { version, migrate }),
    // They throw for good, and a run does not wait an hour for their dead letters.
    handlers: { perform: { retry: { attempts: 3 } }, poison: { retry: { attempts: 3 } } },
    on: {
      perform(state: Account, order: Order): string[] | Promise<string[]> {
        const { number, kind, to, amount, ms } = order
        const other = this.entity(account, to)
        const calling = order.throws ? undefined : outsideCall(`order ${number}`)
        add(state, 'call', number)
        if (order.hasNoOutput !== true)
          this.send(`${name}-output`, { key: this.id, value: traceOf('call', number) + padding })
        if (kind === 'transfer') {
          state.balance -= amount * unit
          other.tell[isNew ? 'deposit' : 'credit'](number, amount)
        }
        if (kind === 'poison') other.tell.poison(`${POISON}${number}.`)
        if (kind === 'after' || kind === 'every') {
          state.dueAt[number] = this.now + ms
          state.firstDueAt[number] ??= state.dueAt[number]
          this.timer(`t${number}`)[kind](ms, 'ring', number, kind === 'after' ? 1 : TICKS)
        }
        const latest = Object.keys(state.dueAt).at(-1)
        if (kind === 'cancel' && latest !== undefined) {
          this.timer(`t${latest}`).cancel()
          delete state.dueAt[latest]
          add(state, 'cancelled', Number(latest))
        }
        const end = (): string[] => {
          if (order.throws) throw new Error(THROWN)
          return [...state.traces]
        }
        // After the outside call, so that a stop finds an ask that is yet to leave.
        if (kind === 'ask' && calling) return calling.then(() => other.ask.note(number)).then(end)
        if (kind === 'ask') return other.ask.note(number).then(end)
        if (calling !== undefined) return calling.then(end)
        if (order.sleepMs === 0) return end()
        return new Promise((resolve) => setTimeout(resolve, order.sleepMs)).then(end)
      },
      credit,
      // Both versions have the type of the new one.
      ...((isNew ? { deposit: credit } : {}) as { deposit: typeof credit }),
      note: (state: Account, order: number): void => add(state, 'note', order),
      ring(state: Account, order: number, times: number): void {
        if (this.now < (state.dueAt[order] ?? 0)) add(state, 'early', order)
        add(state, 'ring', order)
        // A second copy of the order sets the timer again, after it has rung often enough.
        if (state.traces.filter((it) => it === traceOf('ring', order)).length < times) return
        delete state.dueAt[order]
        if (times > 1) this.timer(`t${order}`).cancel()
      },
      poison(state: Account, marker: string): void {
        add(state, 'poison', Number.parseInt(marker.slice(POISON.length), 10))
        throw new Error(`${THROWN} ${marker}`)
      },
      charge(state: Account, number: number): void {
        add(state, 'call', number)
        callService(number)
      },
      outgrow: (state: Account): void => void state.traces.push('x'.repeat(OUTGROWN_LENGTH)),
      read: (state: Account): Account => ({ ...state, balance: state.balance / unit }),
    },
  })
  return account
}
