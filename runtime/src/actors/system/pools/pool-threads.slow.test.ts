// Pools with threads of their own. The jobs, hooks and services count their runs in shared memory.
import { once } from 'node:events'
import type { Worker } from 'node:worker_threads'
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { isAboutSpeed } from '../../api/events.ts'
import { jobs } from '../../fixtures/jobs.ts'
import { COUNT, Counts, refusing, sender, stateless } from '../../fixtures/own-threads.ts'
import {
  type ActorEvent,
  actor,
  PlainSystem,
  type PlainSystemOptions,
  type PoolOptions,
  type PoolRef,
  type Ref,
} from '../../index.ts'

t.setTimeout(600_000)

const MODULE = new URL('../../fixtures/own-threads.ts', import.meta.url)
const WAIT = { timeoutMs: 30_000, intervalMs: 1 }

async function start(options: PlainSystemOptions = {}) {
  const counts = new Int32Array(new SharedArrayBuffer(4 * 4096))
  const services = [Counts.withSettings(counts)]
  const system = await PlainSystem.start({ workers: 1, services, ...options })
  const events: ActorEvent[] = []
  system.watch((event) => isAboutSpeed(event) || events.push(event))
  const count = (name: keyof typeof COUNT): number => Atomics.load(counts, COUNT[name])
  const set = (name: keyof typeof COUNT, value: number): void => {
    Atomics.store(counts, COUNT[name], value)
    Atomics.notify(counts, COUNT[name])
  }
  const runs = (length: number): number[] => [...counts.slice(COUNT.firstJob).slice(0, length)]
  const statuses = async (): Promise<string> =>
    (await system.inspect()).threads
      .flatMap(({ pool, worker, status }) => (pool ? `${worker} ${status}` : []))
      .join(', ')
  const reach = (wanted: string) => eventually(async () => (await statuses()) === wanted, WAIT)
  const close = (): Promise<void> => {
    set('gate', 1)
    set('holdsClose', 0)
    return system.close()
  }
  return { system, events, count, set, runs, statuses, reach, [Symbol.asyncDispose]: close }
}

const range = (length: number): number[] => Array.from({ length }, (_, i) => i)
const workersOf = (places: { worker: number }[]): number[] => places.map(({ worker }) => worker)

t.test('the threads start with the first job, and host nothing else', async (t) => {
  await using it = await start({ workers: 2 })
  const { system } = it
  const pool = await system.pool(MODULE, { threads: 2, id: 'own' })
  const view = await system.inspect()
  const own = { status: 'stopped', actors: 0, pool: { name: 'own-threads', id: 'own' } }
  t.same(
    view.threads.slice(3),
    [3, 4].map((worker) => ({ worker, ...own })),
  )
  t.equal(view.isReady, true)
  t.same([it.count('opens'), it.count('closes')], [1, 1], 'one thread has read the exports')
  t.equal(await pool.ask.run(0), 0)
  await it.reach('3 running, 4 running')
  t.same(workersOf(await pool.broadcast.ask.where()), [3, 4])
  t.equal(it.count('opens'), 3, 'no general worker has loaded the module')
  t.equal(system.workers, 2)
  const others = await Promise.all(range(4).map((id) => system.spawn(sender, `${id}`)))
  const places = await Promise.all(others.map((other: Ref) => other.ask.where()))
  t.same(new Set(workersOf(places)), new Set([1, 2]))
  await t.rejects(system.spawn(sender, 'placed', { worker: 3 }), /from 0 to 2/)
  await system.close()
  t.equal(it.count('closes'), it.count('opens'))
  t.same(it.events, [])
})

t.test('a route, a broadcast and a job from another thread start them too', async (t) => {
  await using it = await start()
  const other: Ref = await it.system.spawn(sender, 'other')
  const pool = await it.system.pool(MODULE, { threads: 2, size: 4, idleTimeout: 20 })
  const stopped = '2 stopped, 3 stopped'
  t.equal(await pool.route('key').ask.run(0), 0)
  await it.reach(stopped)
  t.same(workersOf(await pool.broadcast.ask.where()), [2, 3, 2, 3])
  await it.reach(stopped)
  t.equal(await other.ask.forward(pool, 'run', 1), 1)
  await it.reach(stopped)
  t.equal(await other.ask.forward(pool.route('key'), 'run', 2), 2)
  await it.reach(stopped)
  t.same(it.runs(3), [1, 1, 1])
  t.equal(it.count('closes'), it.count('opens'))
  t.same(it.events, [])
})

t.test('a blocked job delays no other actor', async (t) => {
  await using it = await start()
  const other: Ref = await it.system.spawn(sender, 'other')
  const pool = await it.system.pool(MODULE, { threads: 1, jobTimeout: Number.POSITIVE_INFINITY })
  const blocked = pool.ask.block(0)
  await eventually(() => it.runs(1)[0], WAIT)
  await it.reach('2 blocked')
  t.equal((await other.ask.where()).worker, 1)
  it.set('gate', 1)
  t.equal(await blocked, 0)
})

t.test("a job's timeout ends only its own thread", async (t) => {
  await using it = await start()
  const other: Ref = await it.system.spawn(sender, 'other')
  const before = await other.ask.where()
  const pool = await it.system.pool(MODULE, { threads: 1, jobTimeout: 500 })
  await t.rejects(pool.ask.block(0), { code: 'ACTOR_HANDLER_TIMEOUT' })
  t.equal(await pool.ask.run(1), 1)
  t.same(await other.ask.where(), before)
  const ofThreads = it.events.flatMap((each) =>
    'worker' in each ? `${each.type} ${each.worker}` : [],
  )
  t.same(ofThreads, ['workerDied 2', 'workerRestarted 2'])
})

t.test('an idle end runs the hooks, and is no news to a watcher', async (t) => {
  await using it = await start({ interceptors: [refusing] })
  const { system } = it
  const pool: Ref = await system.pool(stateless, 'pool', { threads: 1, idleTimeout: 20 })
  const watcher: Ref = await system.spawn(sender, 'watcher')
  await watcher.ask.watch(pool)
  t.equal(await it.statuses(), '2 stopped', 'a watch starts no thread')
  for (const round of [1, 2]) {
    await t.rejects(pool.ask.refused(), /intercepted/)
    await it.reach('2 stopped')
    t.same([it.count('starts'), it.count('idleStops')], [round, round])
  }
  const { definitions, isReady } = await system.inspect()
  t.match(
    definitions.find(({ name }) => name === 'stateless'),
    { handled: 2, restarts: 0 },
  )
  t.equal(isReady, true)
  t.same(await watcher.ask.news(), [])
  await system.stop(pool)
  await eventually(async () => (await watcher.ask.news()).length > 0, WAIT)
  t.same(await watcher.ask.news(), ['terminated stopped'])
  t.equal(it.count('starts'), 2, 'the stop has started no thread')
  t.equal(await it.statuses(), '')
  t.same(it.events, [])
})

t.test('jobs that meet a thread as it ends run once on its next start', async (t) => {
  await using it = await start()
  const other: Ref = await it.system.spawn(sender, 'other')
  const pool = await it.system.pool(MODULE, { threads: 1, idleTimeout: 5 })
  it.set('holdsClose', 1)
  const first = await pool.ask.where()
  await eventually(() => it.count('closes') === 2, WAIT)
  const member = pool.route(0)
  const bytes = new Uint8Array(1 << 20)
  const answers = [pool.ask.run(0), member.ask.run(1, bytes), other.ask.forward(member, 'run', 2)]
  void pool.tell.run(3)
  void member.tell.run(4)
  t.equal(await it.statuses(), '2 running')
  t.same(it.runs(5), [0, 0, 0, 0, 0])
  it.set('holdsClose', 0)
  t.same(await Promise.all(answers), [0, 1, 2])
  t.not((await pool.ask.where()).threadId, first.threadId)
  await member.ask.where()
  t.same(it.runs(5), [1, 1, 1, 1, 1])
  t.same(it.events, [])
})

t.test('jobs of two threads race many idle ends', async (t) => {
  await using it = await start()
  const other: Ref = await it.system.spawn(sender, 'other')
  const pool = await it.system.pool(MODULE, { threads: 2, idleTimeout: 0 })
  const ways = [
    (job: number) => pool.ask.run(job),
    (job: number) => pool.route(job).ask.run(job),
    (job: number) => other.ask.forward(pool, 'run', job),
    (job: number) => other.ask.forward(pool.route(job), 'run', job),
  ]
  let jobs = 0
  for (; it.count('closes') < 24; jobs++) {
    await ways[jobs % ways.length]?.(jobs)
    // The pauses sweep over the moment at which a thread decides to end.
    const until = performance.now() + ((jobs * 0.7) % 16)
    await eventually(() => performance.now() >= until, { intervalMs: 0 })
  }
  t.same(it.runs(jobs), Array(jobs).fill(1))
  t.same(it.events, [])
})

t.test('a thread stays while a member has something to lose', async (t) => {
  await using it = await start()
  const { system } = it
  const pool: PoolRef = await system.pool(stateless, 'pool', { threads: 1, idleTimeout: 10 })
  // Its thread ends after a longer time, which shows that the first has had time to end.
  const clock = await system.pool(MODULE, { threads: 1, idleTimeout: 100 })
  const staysUntil = async (what: string, end: () => Promise<unknown>): Promise<void> => {
    const stops = it.count('stops')
    await clock.ask.where()
    await eventually(async () => (await it.statuses()).endsWith('3 stopped'), WAIT)
    t.same([await it.statuses(), it.count('stops')], ['2 running, 3 stopped', stops], what)
    await end()
    await it.reach('2 stopped, 3 stopped')
  }
  const child: Ref = await pool.ask.spawnChild()
  await staysUntil('a child', () => system.stop(child))
  await t.rejects(child.ask.where(), { code: 'ACTOR_DEAD' })
  await pool.ask.subscribe()
  await staysUntil('a subscription', () => pool.ask.unsubscribe())
  await pool.ask.setTimer()
  await staysUntil('a timer', () => pool.ask.cancelTimer())
  const open = pool.route(0).ask.answerLater()
  await staysUntil('an open answer', () => Promise.all([open, pool.ask.answerNow()]))
  const watched = await system.spawn(sender, 'watched')
  await pool.ask.watch(watched)
  await staysUntil('a watch', () => system.stop(watched))
  await pool.ask.tellToBlock(await system.spawn(stateless, 'slow'))
  await staysUntil('an unfinished tell', async () => it.set('gate', 1))
  t.same(it.events, [])
})

t.test('a stopped pool frees its threads, and its refs stay dead', async (t) => {
  await using it = await start()
  const { system } = it
  const other: Ref = await system.spawn(sender, 'other')
  const large = await system.pool(MODULE, { threads: 27 })
  const pool = await system.pool(MODULE, { threads: 1 })
  await t.rejects(system.pool(MODULE, { threads: 1 }), {
    code: 'ACTOR_INVALID_ARGUMENT',
    message: /at most 29: this one has 1 workers, and 28 threads of other pools/,
  })
  const areDead = async (): Promise<void> => {
    for (const ref of [pool, pool.route(0)]) {
      await t.rejects(ref.ask.run(9), { code: 'ACTOR_DEAD' })
      await t.rejects(other.ask.forward(ref, 'run', 9), /has stopped/)
      await system.terminated(ref)
    }
  }
  void pool.tell.run(0)
  void pool.route(0).tell.run(1)
  await system.stop(pool)
  t.same(it.runs(2), [1, 1], 'the stop has waited behind the first jobs')
  const next = await system.pool(MODULE, { threads: 1 })
  t.equal(it.count('closes'), it.count('opens'))
  await areDead()
  t.equal((await next.ask.where()).worker, 29)
  await areDead()
  await Promise.all([system.stop(next), system.stop(large)])
  await it.reach('')
  await areDead()
  t.equal(it.runs(10)[9], 0)
})

t.test('killWorker restarts a thread of a pool, whose members keep running', async (t) => {
  await using it = await start()
  const pool: Ref = await it.system.pool(jobs, 'pool', { threads: 1, input: undefined })
  await it.system.killWorker(2)
  t.same(it.events, [], 'a stopped thread has nothing to kill')
  await pool.ask.note('lost')
  await it.system.killWorker(2)
  t.same(await pool.ask.seen(), [])
  t.match(it.events, [{ type: 'workerDied', worker: 2, actors: 1 }, { type: 'workerRestarted' }])
  await t.rejects(it.system.killWorker(3), { code: 'ACTOR_INVALID_ARGUMENT' })
})

/** The threads that the process creates during `work`. */
async function threadsDuring<T>(work: () => Promise<T>): Promise<[T, Worker[]]> {
  const threads: Worker[] = []
  const note = (thread: Worker): void => void threads.push(thread)
  process.on('worker', note)
  return [await work().finally(() => process.off('worker', note)), threads]
}

const hasEnded = ({ threadId }: Worker): boolean => threadId === -1

t.test('no spare is left once the first job has its thread', async (t) => {
  await using it = await start()
  const [{ threadId }, threads] = await threadsDuring(async () => {
    const pool = await it.system.pool(MODULE, { threads: 1 })
    return await pool.ask.where()
  })
  t.same(threads.map(hasEnded).slice(0, 1), [true], 'the check')
  t.same(
    threads.filter((thread) => !hasEnded(thread)).map((thread) => thread.threadId),
    [threadId],
  )
  t.equal(it.count('opens'), 2)
})

t.test('a spare that no job takes ends, and has not loaded the module', async (t) => {
  await using it = await start()
  const [pool, threads] = await threadsDuring(() => it.system.pool(MODULE, { threads: 4 }))
  t.equal(threads.length, 2, 'the check and one spare')
  await eventually(() => threads.every(hasEnded), WAIT)
  t.equal(it.count('opens'), 1)
  t.equal(await pool.ask.run(0), 0)
  t.same(it.events, [])
})

t.test('a thread that dies before it is up leaves the first job to its next start', async (t) => {
  await using it = await start()
  const [pool, threads] = await threadsDuring<Ref>(() =>
    it.system.pool(stateless, 'pool', { threads: 1 }),
  )
  await eventually(() => threads.every(hasEnded), WAIT)
  process.once('worker', (worker) => void worker.terminate())
  await pool.ask.run(0)
  t.same(it.runs(1), [1])
  t.match(it.events, [{ type: 'workerDied', worker: 2 }, { type: 'workerRestarted' }])
})

t.test(
  'close finishes the jobs of threads that have not started, and runs the hooks',
  async (t) => {
    await using it = await start()
    const pool: Ref = await it.system.pool(stateless, 'pool', { threads: 2, idleTimeout: '1h' })
    await it.system.pool(stateless, 'unused', { threads: 1 })
    for (const job of range(20)) void pool.tell.run(job)
    await it.system.close()
    t.same(it.runs(20), Array(20).fill(1))
    t.ok(it.count('starts') > 0)
    t.equal(it.count('stops'), it.count('starts'))
    t.equal(it.count('closes'), it.count('opens'))
    t.same(it.events, [])
  },
)

t.test('close during pool() rejects it, and close cuts a blocked job short', async (t) => {
  await using it = await start()
  const pool = await it.system.pool(MODULE, { threads: 1 })
  void pool.tell.block(0)
  await eventually(() => it.runs(1)[0] === 1, WAIT)
  const refused = t.rejects(it.system.pool(MODULE, { threads: 1 }), { code: 'ACTOR_SYSTEM_CLOSED' })
  await it.system.close({ timeout: 50 })
  await refused
  t.match(it.events.at(-1), { type: 'closeTimedOut', actors: ['own-threads/1'] })
})

t.test('a failed first import rejects pool(), and a later one is tried again', async (t) => {
  await using it = await start()
  const { system } = it
  const unloadable = { code: 'ACTOR_NOT_LOADABLE' }
  await t.rejects(system.pool(new URL('missing.ts', MODULE), { threads: 1 }), unloadable)
  it.set('refuses', 1)
  await t.rejects(system.pool(stateless, 'pool', { threads: 1 }), unloadable)
  t.equal(await it.statuses(), '')
  it.set('refuses', 0)
  const pool: Ref = await system.pool(stateless, 'pool', { threads: 1, idleTimeout: 20 })
  it.set('refuses', 1)
  const answer = pool.ask.run(0)
  await eventually(() => it.events.some(({ type }) => type === 'actorFailed'), WAIT)
  it.set('refuses', 0)
  t.equal(await answer, 0)
  await it.reach('2 stopped')
})

t.test("a pool that must run on the caller's thread says so", async (t) => {
  const counts = new Int32Array(new SharedArrayBuffer(64))
  await using it = await start({ services: [Counts.withValue(counts)] })
  const warnings: string[] = []
  const note = ({ message }: Error): void => void warnings.push(message)
  process.on('warning', note)
  t.teardown(() => void process.off('warning', note))
  const other = actor('sender', { module: MODULE.href, on: { where: () => ({ worker: 0 }) } })
  const pools: Ref[] = [
    await it.system.pool(MODULE, { threads: 2 }),
    await it.system.pool(stateless, 'pool', { threads: 2 }),
    await it.system.pool(other, 'other', { threads: 2 }),
  ]
  t.same(workersOf(await Promise.all(pools.map((pool) => pool.ask.where()))), [0, 0, 0])
  const ofThreads = (): string[] =>
    warnings.filter((text) => text.includes("'threads' has no effect"))
  while (ofThreads().length < 3) await once(process, 'warning')
  t.equal(await it.statuses(), '')
})

t.test('the options are checked, also without workers, where they have no effect', async (t) => {
  await using it = await start({ workers: 0 })
  const refusals: [PoolOptions, RegExp][] = [
    [{ threads: 0 }, /'threads' takes an integer from 1 to 29/],
    [{ threads: 2, size: 1 }, /needs a 'size' of at least 2/],
    [{ idleTimeout: '1s' }, /needs 'threads'/],
    [{ threads: 1, idleTimeout: -1 }, /'idleTimeout' takes/],
  ]
  for (const [options, error] of refusals) await t.rejects(it.system.pool(MODULE, options), error)
  const idle = { threads: 2, idleTimeout: 1 }
  await t.rejects(it.system.pool(sender, 'pool', idle), /have a state/)
  const pool = await it.system.pool(MODULE, idle)
  t.same(workersOf(await pool.broadcast.ask.where()), [0])
  t.equal(await it.statuses(), '')
})
