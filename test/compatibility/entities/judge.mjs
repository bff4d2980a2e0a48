// Compares what the callers were told with the ledger and the balances. Pure.
import { OPENING_BALANCE } from './bank.mjs'

/** How often an order with that outcome may be in the ledger. */
const ALLOWED = { acknowledged: [1], refused: [0], unknown: [0, 1] }

/** What is wrong, by check; `orders` and `balances` are Maps by id, `ledger` is a list. */
export function judge({ orders, ledger, balances }) {
  const wrong = { money: [], transfers: [], timers: [], balances: [] }
  const total = [...balances.values()].reduce((sum, balance) => sum + balance, 0)
  if (total !== balances.size * OPENING_BALANCE) wrong.money.push(`the bank has ${total}`)
  const counts = new Map()
  const expected = new Map([...balances.keys()].map((id) => [id, OPENING_BALANCE]))
  for (const { id, from, to, amount } of ledger) {
    counts.set(id, (counts.get(id) ?? 0) + 1)
    expected.set(from, expected.get(from) - amount)
    expected.set(to, expected.get(to) + amount)
    if (!orders.has(id)) wrong.transfers.push(`nobody has ordered ${id}`)
  }
  for (const [id, { how, outcome }] of orders) {
    const count = counts.get(id) ?? 0
    const list = how === 'transferLater' ? wrong.timers : wrong.transfers
    if (!ALLOWED[outcome].includes(count))
      list.push(`${how} ${id} was ${outcome}, and happened ${count} times`)
  }
  for (const [id, balance] of balances)
    if (balance !== expected.get(id))
      wrong.balances.push(`${id} has ${balance}, not ${expected.get(id)}`)
  return {
    'money is conserved': wrong.money,
    'each acknowledged transfer happened once, and no refused one': wrong.transfers,
    'each timer fired once': wrong.timers,
    'each balance is that of the ledger': wrong.balances,
  }
}
