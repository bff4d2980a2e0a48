import assert from 'node:assert/strict'
import { test } from 'node:test' // or vitest's
import { type TestSystem, withSystem } from 'actorlog/test'
import { account, Transfers, Turnover, turnover } from './bank.ts'

const bank = { run: [account, turnover], topics: [Transfers, Turnover] }

async function paysTheRent({ system, advance, records }: TestSystem) {
  const [ada, bob] = [system.entity(account, 'ada'), system.entity(account, 'bob')]
  await ada.ask.credit(100)
  await ada.ask.payWeekly('bob', 20)
  await advance('30d')
  assert.deepEqual([await ada.ask.balance(), await bob.ask.balance()], [20, 80])
  assert.deepEqual(
    (await records(Turnover)).map(({ value }) => value),
    [20, 40, 60, 80],
  )
}

async function skipsAWeek({ system, advance, events }: TestSystem) {
  const ada = system.entity(account, 'ada')
  await ada.ask.payWeekly('bob', 20)
  await advance('8d')
  assert.deepEqual(
    events.map((event) => event.type === 'deadLetter' && event.reason),
    ['refused'],
  )
  await ada.ask.credit(50)
  await advance('7d')
  assert.equal(await ada.ask.balance(), 30)
}

test('a week without funds is refused, and not retried', withSystem(bank, skipsAWeek))
test('ada pays the rent', withSystem(bank, paysTheRent))
test('whatever fails', withSystem({ ...bank, faults: true, seeds: 2 }, paysTheRent))
