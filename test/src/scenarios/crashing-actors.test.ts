// A partition, a coordinator and a controller throw in the middle of their work while records flow with acks=all.
// Brokers have three nodes each on this thread, so every message that may cross threads also passes its codec.
import { kinds } from '@actorlog/actors'
import { eventually } from '@actorlog/assert/eventually'
import { startLocal } from '@actorlog/broker'
import t from 'tap'
import { playRounds } from '../rounds/rounds.ts'
import { killsOnly, ROUNDS_TOPIC } from '../rounds/world.ts'
import { temporaryFolder } from './temporary-folder.ts'

t.setTimeout(180_000)

/** Each throws after it has handled such a message: its write is done, and its client has no answer yet. */
const VICTIMS = [
  { kind: 'partition', type: 'append', mishap: 'kill leader' },
  { kind: 'group-shard', type: 'call', mishap: 'kill leader' },
  { kind: 'controller', type: 'quorum', mishap: 'kill controller' },
] as const

/** The next actor to throw; `node` is the beginning of its thread's name. */
let armed: { readonly kind: string; readonly type: string; readonly node: string } | undefined

for (const kind of kinds.filter(({ name }) => VICTIMS.some((it) => it.kind === name))) {
  const { create } = kind
  const crashing: typeof create = (props, thread) => {
    const actor = create(props, thread)
    const receive = actor.receive.bind(actor)
    actor.receive = (message, context) => {
      receive(message, context)
      if (armed?.kind !== kind.name || armed.type !== message.type) return
      if (!thread.node.startsWith(armed.node)) return
      armed = undefined
      throw new Error(`the ${kind.name} crashes`)
    }
    return actor
  }
  Object.assign(kind, { create: crashing })
}

t.test('nothing that was acknowledged is lost or doubled', async (t) => {
  const folder = temporaryFolder(t)
  const { cluster } = await startLocal({
    ...{ brokers: 3, host: '127.0.0.1', ports: [], folder, isInternal: false },
    threadsPerBroker: Number(process.env['ACTORLOG_THREADS_PER_BROKER'] ?? 3),
    properties: { 'offsets.topic.num.partitions': '3' },
  })
  t.teardown(() => cluster.close())
  const failures: string[] = []
  cluster.onEvent((event) =>
    failures.push(...(/the \S+ crashes/.exec(JSON.stringify(event)) ?? [])),
  )
  t.same(await cluster.createTopics([ROUNDS_TOPIC]), [])
  const victims = [...VICTIMS]
  const kill = async (broker: number) => {
    const { kind, type } = victims.shift() ?? VICTIMS[0]
    armed = { kind, type, node: kind === 'group-shard' ? '' : `broker-${broker}` }
    await eventually(() => failures.includes(`the ${kind} crashes`), { what: `a ${kind} crashes` })
  }
  // The supervision restarts the coordinator, and the cluster the broker of the others.
  const world = killsOnly({
    bootstrapServers: cluster.bootstrapServers,
    statuses: () => cluster.statuses(),
    kill,
    restart: async () => {},
    close: () => cluster.close(),
  })
  const mishaps = VICTIMS.map(({ mishap }) => mishap)
  const options = { folder, mishaps, seed: 7, pauseMs: 0, cutMs: 0 }
  const { rounds, history } = await playRounds(world, options)
  t.same(history.faults, [])
  t.equal(history.unknown, 0)
  t.ok(rounds.every(({ acknowledged }) => acknowledged > 0))
  t.same(
    failures,
    VICTIMS.map(({ kind }) => `the ${kind} crashes`),
  )
})
