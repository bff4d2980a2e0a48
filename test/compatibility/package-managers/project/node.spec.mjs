// `actorlog/test` with the node:test of Bun and Deno.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { useCluster, withSystem } from 'actorlog/test'
import { cart } from './cart.mjs'

const cluster = useCluster({ topics: [{ name: 'orders', partitions: 1 }], reset: true })

for (const name of ['first', 'second'])
  test(`the ${name} test finds the topic empty`, { timeout: 60_000 }, async () => {
    assert.equal((await cluster.producer().send('orders', { value: name })).offset, 0n)
  })

if (process.versions.deno !== undefined)
  test(
    'virtual time',
    withSystem({ run: [cart] }, async ({ system, advance }) => {
      await advance('1h')
      assert.equal(await system.entity(cart, 'a').ask.add(), 1)
    }),
  )
