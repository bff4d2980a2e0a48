// Whatever happens to one thread of a broker happens to all of them, and to no other broker's.
import { actorKind, LocalSystem, type SystemEvent } from '@actorlog/runtime'
import t from 'tap'
import { groupedHost } from './grouped-host.ts'
import { processTime } from './host.ts'

const threadsOf = (node: string) => [node, `${node}.1`]
const failing = actorKind<object>({
  name: 'failing',
  create: () => {
    throw new Error('a bug')
  },
  supervision: { onFailure: 'escalate' },
})

async function brokers(t: { teardown(end: () => Promise<void>): void }) {
  const inner = await LocalSystem.start({ kinds: [failing], nodes: ['a', 'b'].flatMap(threadsOf) })
  const calls: string[] = []
  const host = groupedHost(
    {
      ...processTime,
      system: inner,
      links: { set: async (from, to) => void calls.push(`${from}>${to}`) },
      pause: async (thread) => void calls.push(`pause ${thread}`),
      resume: (thread) => void calls.push(`resume ${thread}`),
    },
    { threadsOf, starting: (node) => void calls.push(`starting ${node} beside ${inner.nodes}`) },
  )
  t.teardown(() => host.system.close())
  return { inner, host, calls }
}

t.test(
  'a failed thread ends its broker, which is reported once all its threads are gone',
  async (t) => {
    const { inner, host } = await brokers(t)
    const stopped = new Promise<[SystemEvent, readonly string[]]>((resolve) => {
      host.system.watch((event) => event.type === 'nodeStopped' && resolve([event, inner.nodes]))
    })
    await host.system.spawn(failing, undefined, { on: 'a.1' })
    const [event, left] = await stopped
    t.match(event, { node: 'a', error: /a bug/ })
    t.same([left, host.system.nodes], [['b', 'b.1'], ['b']])
  },
)

t.test('kill and restart take all threads', async (t) => {
  const { inner, host, calls } = await brokers(t)
  const events: SystemEvent[] = []
  host.system.watch((event) => events.push(event))
  await host.system.killNode('a')
  await host.system.startNode('a')
  t.same(calls, ['starting a beside b,b.1'])
  t.same(inner.nodes, ['b', 'b.1', 'a', 'a.1'])
  t.same(events, [
    { type: 'nodeStopped', node: 'a' },
    { type: 'nodeStarted', node: 'a' },
  ])
})

t.test('pauses and cuts take all threads', async (t) => {
  const { host, calls } = await brokers(t)
  await host.pause?.('a', () => {})
  host.resume?.('a')
  t.same(calls.splice(0), ['pause a', 'pause a.1', 'resume a', 'resume a.1'])
  await host.links?.set('a', 'b', { cut: true })
  t.same(calls, ['a>b', 'a>b.1', 'a.1>b', 'a.1>b.1'])
})
