// The code of a service: the bank, and a chain of two processors. SERVICE_VERSION=2 has new shapes of all three states,
// and a new handler. Each outside call is a line in the file SERVICE_CALLS.
import { appendFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { codec, topic } from 'actorlog'
import { entity, processor } from 'actorlog/actors'
import { ACCOUNT, LEDGER, OPENING_BALANCE } from '../entities/bank.mjs'

const { SERVICE_VERSION, SERVICE_CALLS, SERVICE_TIMEOUT } = process.env
const isNew = SERVICE_VERSION === '2'
// A busy machine must not cost a process its session or a commit: that would be no clean stop.
const common = {
  module: import.meta.url,
  sessionTimeout: '30s',
  ...(SERVICE_TIMEOUT && { stopTimeout: SERVICE_TIMEOUT, transactionTimeout: SERVICE_TIMEOUT }),
}

export const WINDOW_MS = 10_000
const json = { key: codec.string, value: codec.json() }
export const Orders = topic('orders', { ...json, partitions: 3 })
export const Clean = topic('checked-orders', { ...json, partitions: 2 })
export const Totals = topic('totals', { ...json, partitions: 1 })

async function callOutside(name, ms) {
  appendFileSync(SERVICE_CALLS, `${name}\n`)
  await setTimeout(ms)
}

const oldHandlers = {
  ...ACCOUNT.on,
  async transfer(s, order) {
    ACCOUNT.on.transfer.call(this, s, order)
    await callOutside(`transfer ${order.id}`, 300)
  },
}

function pay(context, s, { id, to, amount }) {
  s.cents -= amount * 100
  context.send(LEDGER, { key: id, value: JSON.stringify({ from: context.id, to, amount }) })
  context.entity(account, to).tell.deposit(amount * 100)
}

const newHandlers = {
  ...ACCOUNT.on,
  credit: (s, amount) => (s.cents += amount * 100),
  deposit: (s, cents) => (s.cents += cents),
  balance: (s) => s.cents / 100,
  overdraw(s, order) {
    pay(this, s, order)
  },
  async transfer(s, order) {
    pay(this, s, order)
    if (s.cents < 0) throw new Error('no funds')
    await callOutside(`transfer ${order.id}`, 300)
  },
}

export const account = entity('account', {
  ...ACCOUNT,
  ...common,
  // The default, so that a message which fails shows as a dead letter.
  retry: { attempts: 3 },
  on: isNew ? newHandlers : oldHandlers,
  ...(isNew && {
    version: 2,
    state: () => ({ cents: OPENING_BALANCE * 100 }),
    migrate: ({ balance }) => ({ cents: balance * 100 }),
  }),
})

const field = isNew ? 'orders' : 'count'
const counting = {
  state: () => ({ [field]: 0, sum: 0 }),
  ...(isNew && { version: 2, migrate: ({ count, sum }) => ({ orders: count, sum }) }),
}

/** Numbers the orders of each shop, and passes them on by customer. */
export const clean = processor('clean', {
  ...common,
  ...counting,
  input: Orders,
  async process(s, { value }) {
    this.send(Clean, { key: value.customer, value: { ...value, number: ++s[field] } })
    await callOutside(`clean ${value.id}`, 50)
  },
})

export const count = processor('count', {
  ...common,
  ...counting,
  input: { topic: Clean, filledBy: clean },
  window: { size: WINDOW_MS, grace: 0 },
  async process(s, { value }) {
    s[field]++
    s.sum += value.number
    await callOutside(`count ${value.id}`, 20)
  },
  late({ key, value }) {
    this.send(Totals, { key, value: { late: value.id } })
  },
  closed(s, { key, start }) {
    this.send(Totals, { key, value: { start, count: s[field], sum: s.sum } })
  },
})
