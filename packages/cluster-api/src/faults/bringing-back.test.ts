// A broker that is restarted or resumed is free of the faults that stopped it, however they were written.

import { eventually } from '@actorlog/assert/eventually'
import type { FaultSpec } from '@actorlog/fault-injector'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'

const cluster = await Cluster.start({ brokers: 3, http: true })
const { chaos } = cluster
t.teardown(() => cluster.close())
t.afterEach(() => chaos.healAll())

async function call(path: string, body?: object) {
  const { url, token } = cluster.http
  const response = await fetch(`${url}/v1/${path}`, {
    method: body === undefined ? 'GET' : 'POST',
    headers: { authorization: `Bearer ${token}` },
    body: JSON.stringify(body),
  })
  t.equal(response.status, 200)
  return (await response.json()) as { brokers: { state: string }[] }
}
const verb = (verb: string, ...brokers: number[]) => call('chaos', { verb, brokers })
const states = async () => (await call('status')).brokers.map(({ state }) => state)
const listed = () => chaos.list().map(({ kind, target }) => `${kind} ${target}`)
const at2 = (kind: string, more?: Partial<FaultSpec>) =>
  chaos.inject({ kind, target: 'broker-2', ...more })

t.test('a restart heals what kept the broker down or paused', async (t) => {
  const ways = [
    () => verb('kill', 2),
    () => chaos.kill(2),
    () => chaos.pause(2),
    () => at2('kill', { for: '1h' }),
    () => at2('stop'),
    () => at2('power-failure', { params: { keeps: 'prefix' } }),
    () => at2('correlated-crash', { params: { spreadMs: 1 } }),
    async () => {
      await chaos.disk(2).tear()
      await cluster.admin.createTopics({ name: 'written', partitions: 1 }).catch(() => {
        // The request may have gone to the broker that dies.
      })
    },
  ]
  for (const [at, stop] of ways.entries()) {
    await stop()
    const [fault] = chaos.list()
    t.ok(await eventually(() => fault?.fired === 1), String(stop))
    await (at % 2 === 0 ? verb('restart', 2) : chaos.restart(2))
    t.same([listed(), fault?.isActive, (await states())[1]], [[], false, 'running'])
  }
})

t.test('a resume heals pauses, and nothing else', async (t) => {
  await at2('skew')
  for (const pause of [() => verb('pause', 2), () => at2('pause', { for: '1h' })]) {
    for (const resume of [() => verb('resume', 2), () => chaos.resume(2)]) {
      await pause()
      await resume()
      t.same([listed(), (await states())[1]], [['skew broker-2'], 'running'])
    }
  }
  await chaos.kill(2)
  await chaos.resume(2)
  t.same(listed(), ['skew broker-2', 'kill broker-2'])
})

t.test('a fault of several brokers keeps those that were not brought back', async (t) => {
  const both = await chaos.inject({ kind: 'pause', target: { several: ['broker-2', 'broker-3'] } })
  await chaos.resume(2)
  t.ok(both.isActive)
  await chaos.pause(2)
  await both.heal()
  t.same(await states(), ['running', 'paused', 'running'])
})

t.test('a plain heal starts a killed broker, whatever had stopped it before', async (t) => {
  await at2('pause')
  await at2('kill', { for: '1h' })
  t.same(listed(), ['kill broker-2'])
  await verb('kill', 2)
  await verb('cut', 1, 3)
  await verb('cut', 1, 3)
  t.same(listed(), ['kill broker-2', 'cut broker-1 <> broker-3'])
  await verb('heal')
  t.same([listed(), await states()], [[], ['running', 'running', 'running']])
})

t.test('healing a disk fault does not start a broker that a plain kill took down', async (t) => {
  const ways = [
    () => at2('torn-write', { target: { disk: { broker: 2 } }, params: { nth: 1_000 } }),
    () => chaos.disk(2).full(),
  ]
  for (const arm of ways) {
    const fault = await arm()
    await verb('kill', 2)
    await fault.heal()
    t.same([listed(), (await states())[1]], [['kill broker-2'], 'killed'], String(arm))
    await verb('restart', 2)
  }
  await (await at2('kill')).heal()
  t.same(await states(), ['running', 'running', 'running'])
})

t.test('a link stays cut until the last of its faults is healed', async (t) => {
  const events = cluster.events({ types: ['fault'] })
  const [wide, narrow] = [await chaos.partition([1], [2, 3]), await chaos.partition([2], [1])]
  await wide.heal()
  await narrow.heal()
  const texts: string[] = []
  for await (const { text } of events) if (texts.push(text) === 4) break
  t.same(texts, ['link 1 ↮ 2 cut', 'link 1 ↮ 3 cut', 'link 1 ↔ 3 restored', 'link 2 ↔ 1 restored'])
})
