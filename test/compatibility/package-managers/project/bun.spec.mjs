// `actorlog/test` under `bun test`.
import { expect, test } from 'bun:test'
import { useCluster, withSystem } from 'actorlog/test'

const cluster = useCluster({ topics: [{ name: 'orders', partitions: 1 }], reset: true })

for (const name of ['first', 'second'])
  test(`the ${name} test finds the topic empty`, async () => {
    expect((await cluster.producer().send('orders', { value: name })).offset).toBe(0n)
  }, 60_000)

test('withSystem names Node', async () => {
  await expect(withSystem({}, () => {})()).rejects.toThrow('needs Node')
}, 60_000)
