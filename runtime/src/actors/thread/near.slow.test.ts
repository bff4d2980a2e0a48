// The option `near`: an actor starts on the thread of another one.
import t from 'tap'
import { node } from '../fixtures/family.ts'
import { room } from '../fixtures/keyed.ts'
import { startWatched } from '../fixtures/watched-system.ts'
import type { Ref } from '../index.ts'

const threadOf = async (ref: Ref) => (await ref.ask.where())[0]

t.test('an actor and a child start on the thread of their partner', async (t) => {
  await using it = await startWatched({ workers: 3 })
  const { system, log } = it
  const spawn = (id: string, options: object) => system.spawn(node, id, { input: log, ...options })
  const parent = await spawn('parent', { worker: 1 })
  const pool = await system.pool(node, 'pool', { input: log, size: 3 })
  const partners = [
    ...(await Promise.all([0, 1, 2, 3].map((worker) => spawn(`on ${worker}`, { worker })))),
    await parent.ask.spawn('placed', { worker: 3 }),
    pool.route('key'),
  ]
  for (const [at, near] of partners.entries()) {
    const both = [await spawn(`${at}`, { near }), await parent.ask.spawn(`${at}`, { near })]
    const thread = await threadOf(near)
    t.same(await Promise.all(both.map(threadOf)), [thread, thread], `near ${near}`)
  }
  const keyed = system.actor(room, 'lobby')
  const guest = await spawn('guest', { near: keyed })
  t.equal(await threadOf(guest), await keyed.ask.where(), 'also before a key has started its actor')
  const stopped = await spawn('stopped', { worker: 2 })
  await system.stop(stopped)
  t.equal(await threadOf(await spawn('late', { near: stopped })), 2, 'and after a stop')
})

for (const workers of [0, 2])
  t.test(`with ${workers} workers, near takes only the ref of one actor`, async (t) => {
    await using it = await startWatched({ workers })
    await using other = await startWatched({ workers: 0 })
    const { system, log } = it
    const parent = await system.spawn(node, 'parent', { input: log })
    const pool = await system.pool(node, 'pool', { input: log })
    const spawn = (options: object) => system.spawn(node, 'new', { input: log, ...options })
    for (const [options, message] of [
      [{ near: parent, worker: 1 }, /either 'near' or 'worker'/],
      [{ near: pool }, /node\/pool is a pool/],
      [{ near: 'parent' }, /'near' takes the ref of an actor/],
      [{ near: null }, /'near' takes the ref of an actor/],
    ] as const) {
      await t.rejects(spawn(options), message)
      await t.rejects(parent.ask.spawn('new', options), message)
    }
    await t.rejects(spawn({ near: other.log }), /of this system/)
    t.equal(await threadOf(await spawn({ near: parent })), await threadOf(parent))
  })

t.test("no actor joins a pool's own thread", async (t) => {
  await using it = await startWatched({ workers: 1 })
  const { system, log } = it
  const pool = await system.pool(node, 'pool', { input: log, threads: 1 })
  const spawned = system.spawn(node, 'new', { input: log, near: pool.route('key') })
  await t.rejects(spawned, /is on a pool's own thread/)
})
