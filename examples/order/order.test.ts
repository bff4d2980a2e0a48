import assert from 'node:assert/strict'
import { test } from 'node:test' // or vitest's
import { type TestSystem, withSystem } from 'actorlog/test'
import { order } from './order.ts'
import { shop } from './shop.ts'

const cart = { id: 'cart-1', regretMs: 3_600_000 }

async function isShipped({ system, advance }: TestSystem) {
  shop.reset()
  const run = system.workflow(order, 'o-1')
  await run.start(cart)
  await run.signal('review', true)
  await advance('2h')
  assert.equal(await run.result(), 'shipped cart-1')
  assert.deepEqual(shop.history(), ['reserved', 'charged', 'shipped'])
}

async function isUndone({ system, restart }: TestSystem) {
  shop.reset()
  const run = system.workflow(order, 'o-1')
  await run.start(cart)
  await restart({ downFor: '4d' })
  await assert.rejects(run.result(), /not approved/)
  assert.deepEqual(shop.history(), ['reserved', 'charged', 'refunded', 'released'])
}

test('an order outlives crashes', withSystem({ run: [order], crashBetweenSteps: true }, isShipped))
test('an order without a review is undone', withSystem({ run: [order] }, isUndone))
