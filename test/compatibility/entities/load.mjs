// Orders transfers without a pause, and keeps what it was told about each.
import { setTimeout } from 'node:timers/promises'
import { eventually } from '@actorlog/assert/eventually'
import { repeatUntilStopped } from '../../src/driver/driver.ts'
import { readToEnd } from '../../src/driver/read-back.ts'
import { account, LEDGER } from './bank.mjs'

const CALLERS = 100
const PAUSE_MS = 100
const WAIT_MS = 180_000

const below = (bound) => Math.floor(Math.random() * bound)

export class Load {
  orders = new Map()
  retries = 0
  #answered = 0
  #system
  #client
  #ids
  #callers
  #options

  /** `describe` gives the figures of the kind. Loads with different prefixes share no account and no order. */
  constructor(system, client, options) {
    const { accounts, prefix = '', callers = CALLERS, asks = true } = options
    this.#options = { ...options, prefix, asks }
    this.#system = system
    this.#client = client
    this.#ids = Array.from({ length: accounts }, (_, at) => `${prefix}account-${at}`)
    this.#callers = Array.from({ length: callers }, () =>
      repeatUntilStopped(PAUSE_MS, () => this.#call()),
    )
  }

  /** Waits until the callers have got further. All of them soon wait for any partition that is stuck. */
  async progress() {
    const wanted = this.#answered + 3 * this.#callers.length
    await eventually(() => this.#answered >= wanted, {
      what: 'calls are answered',
      timeoutMs: WAIT_MS,
    })
  }

  async stop() {
    await Promise.all(this.#callers.map((stop) => stop()))
  }

  /** Once nothing is left to do: what `judge` takes, and the figures of the kind. */
  async evidence() {
    let kind
    let handled
    const isSettled = async () => {
      kind = await this.#options.describe()
      const isSame = kind.handled === handled
      handled = kind.handled
      if (isSame && kind.backlog + kind.waiting + kind.timers === 0) return true
      return setTimeout(500, false)
    }
    await eventually(isSettled, {
      what: 'all messages and timers are done',
      timeoutMs: WAIT_MS,
      seen: () => kind,
    })
    const balances = await this.balances()
    const records = await readToEnd(this.#client, LEDGER, 1)
    const ledger = records.map(({ key, value }) => ({ id: key, ...JSON.parse(value) }))
    return { orders: this.orders, balances, ledger, kind }
  }

  async balances() {
    const balanceOf = async (id) => [id, await this.#system.entity(account, id).ask.balance()]
    return new Map(await Promise.all(this.#ids.map(balanceOf)))
  }

  async #call() {
    const { length } = this.#ids
    // Half of the orders are among a few accounts, so that their messages meet.
    const among = below(2) === 0 ? 50 : length
    const at = below(among)
    const [from, to] = [this.#ids[at], this.#ids[(at + 1 + below(among - 1)) % among]]
    // Asks go one way only: tells that ask in a circle hold each other up for all of their attempts.
    const byAsk = from < to && this.#options.asks ? 'transferByAsk' : 'transfer'
    const how = ['transfer', 'transfer', 'transferLater', byAsk][below(4)]
    const order = {
      id: `${this.#options.prefix}order-${this.orders.size}`,
      from,
      to,
      amount: 1 + below(60),
      how,
    }
    this.orders.set(order.id, order)
    order.outcome = await this.#outcomeOf(order, below(4) > 0)
    if (order.outcome !== 'unknown') this.#answered++
  }

  /** With a key it tries until it knows. */
  async #outcomeOf({ id, from, to, amount, how }, hasKey) {
    const delay = below(8000)
    let mayBeApplied = false
    // Short at first, so that faults cause retries; then longer, so that a busy machine still gets through.
    for (let timeout = 3000; ; timeout *= 2) {
      const options = { timeout, idempotencyKey: hasKey ? id : undefined }
      const ref = this.#system.entity(account, from).with(options)
      try {
        if (how === 'transferByAsk') await ref.tell[how]({ id, to, amount })
        else await ref.ask[how]({ id, to, amount }, delay)
        return 'acknowledged'
      } catch (error) {
        if (error.cause?.message === 'no funds') return 'refused'
        if (error.outcome === undefined) throw error
        mayBeApplied ||= error.outcome === 'unknown'
        if (mayBeApplied && !hasKey) return 'unknown'
        this.retries++
        await setTimeout(PAUSE_MS)
      }
    }
  }
}
