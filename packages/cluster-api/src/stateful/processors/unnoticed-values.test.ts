// Values that a processor takes without an error, although they cannot be meant.

import { topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import t from 'tap'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'
import { warningsOf } from '../fixtures/workflows.ts'

const input = topic('times', { key: codec.string, value: codec.json<number>(), partitions: 1 })

t.test('an event time in seconds is named', async (t) => {
  const counted = (value: number) => {
    const job = processor('counts', {
      input,
      window: { size: '1m' },
      timestamp: (it) => it.value,
      process() {},
    })
    return withSystem({ topics: [input], run: [job] }, async ({ cluster, advance }) => {
      await cluster.producer().send(input, { key: 'a', value })
      await advance('1s')
    })
  }
  t.match(await warningsOf(counted(1_700_000_000)), [/1970-01-20.*multiply it by 1000/])
  t.same(await warningsOf(counted(60_000)), [])
})

t.test("a failed test shows its processor's error", async (t) => {
  const job = processor('prices', {
    input,
    process() {
      throw new Error('no price')
    },
  })
  const body = withSystem({ topics: [input], run: [job] }, async ({ cluster, advance }) => {
    await cluster.producer().send(input, { key: 'a', value: 1 })
    await advance('1s')
    throw new Error('no output')
  })
  await t.rejects(body(), /no output\n.*\n {2}prices\/.*no price/)
})
