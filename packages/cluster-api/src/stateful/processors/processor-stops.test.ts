// What a processor says when it, or the one before it, stops with work left. In virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import t from 'tap'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const shape = { key: codec.string, value: codec.json<number>(), partitions: 1 }
const [input, middle] = [topic('input', shape), topic('middle', shape)]
const warnings: string[] = []
process.on('warning', ({ name, message }) => name === 'ActorWarning' && warnings.push(message))

t.test('a function that outlasts the stop causes a warning', async (t) => {
  const slow = processor('slow', { input, process: () => sleep(20_000) })
  await withSystem({}, async ({ system, cluster }) => {
    await cluster.admin.createTopics([input])
    const job = await system.run(slow)
    await using producer = cluster.producer()
    await producer.send(input, { key: 'a', value: 0 })
    await sleep(2000)
    await job.close({ timeout: '1s' })
    await sleep(20_000)
  })()
  t.match(warnings.splice(0), [/'slow' has stopped before its running handlers had finished/])
})

t.test("windows do not wait for the former name of a processor in 'noWaitFor'", async (t) => {
  const copying = (name: string) =>
    processor(name, {
      input,
      process(_, { key, value }) {
        this.send(middle, { key, value })
      },
    })
  const closed = new Set<number>()
  const windows = processor('windows', {
    input: { topic: middle, filledBy: 'after', noWaitFor: 'before' },
    window: { size: '1s', grace: '1s' },
    state: () => ({ value: 0 }),
    process: (state, { value }) => Object.assign(state, { value }),
    closed: ({ value }) => closed.add(value),
  })
  await withSystem({}, async ({ system, cluster }) => {
    await cluster.admin.createTopics([input, middle])
    await using producer = cluster.producer()
    const send = (value: number) =>
      producer.send(input, { key: 'a', value }).then(() => sleep(4000))
    const first = await system.run(copying('before'))
    await system.run(windows)
    await send(1)
    await first.close()
    await system.run(copying('after'))
    for (let value = 2; value < 25; value++) await send(value)
  })()
  t.same([closed.has(20), warnings], [true, []])
})
