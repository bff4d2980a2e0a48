// The same jobs on worker threads with actorlog/actors, piscina and comlink. `one` is one actor beside one thread of
// the others, and `pool` has two threads on each side. A load gives all its jobs at once; `numbers` and `objects` keep
// 256 calls outstanding, and `lone` one. `module/start` starts the pool of a plain module. Arguments pick figures by
// their beginning: `pool`, `one/text`. `--beside CHECKOUT` adds another built checkout as a side.
// `threads/start` starts such a pool with threads of its own, in a running system. `threads/first-job` is a first job
// that comes after the pool's spare thread has ended, as after an `idleTimeout`.
// `new` gives each round a pool with new threads. `--no-peers` leaves out piscina and comlink. `--rounds 3`.
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { MessageChannel, Worker } from 'node:worker_threads'
import type * as Actors from 'actorlog/actors'
import { transfer, wrap } from 'comlink'
import { Piscina } from 'piscina'
import { actors, worker } from './actor-api-actor.ts'
import type * as Jobs from './actor-api-jobs.ts'
import { bench, type Figure } from './bench.ts'

const OUTSTANDING = 256
const ROUND_MS = 500
const MIB = 2 ** 20
const THREADS_END_MS = 100
const SPARE_END_MS = 1100
const JOBS = new URL('./actor-api-jobs.js', import.meta.url)

interface Side {
  add(by: number): Promise<unknown>
  order(order: Jobs.Order): Promise<unknown>
  /** `moved` is transferred. */
  run(job: Jobs.Job, moved?: ArrayBuffer): Promise<unknown>
  close(): Promise<unknown>
}

const { values, positionals } = parseArgs({
  options: {
    beside: { type: 'string' },
    'no-peers': { type: 'boolean' },
    rounds: { type: 'string', default: '3' },
  },
  allowPositionals: true,
  strict: false,
})

const own = { actors, worker }

async function sideOf({ actors, worker }: typeof own, threads: number): Promise<Side> {
  const system = await actors.System.start({ workers: threads })
  const { ask } = await (threads === 1 ? system.spawn(worker, 'a') : system.pool(worker, 'a'))
  return {
    add: ask.add,
    order: ask.order,
    run: (job, moved) => ask.run(moved ? actors.transfer(job, [moved]) : job),
    close: () => system.close(),
  }
}

const other: typeof own | undefined =
  typeof values.beside !== 'string'
    ? undefined
    : await import(pathToFileURL(join(values.beside, 'bench/dist/actor-api-actor.js')).href)

type Sides = Readonly<Record<string, (threads: number) => Promise<Side>>>

const PEERS: Sides = {
  async piscina(threads) {
    const pool = new Piscina({
      filename: JOBS.href,
      minThreads: threads,
      maxThreads: threads,
      // One thread is given many tasks at a time, as a mailbox is. A pool has the default, as ours has.
      concurrentTasksPerWorker: threads === 1 ? OUTSTANDING : 1,
    })
    return {
      add: (by) => pool.run(by, { name: 'add' }),
      order: (order) => pool.run(order, { name: 'order' }),
      // @ts-expect-error piscina infers the list's type from the wrong overload of `postMessage` in Node's types.
      run: (job, moved) => pool.run(job, { name: 'run', transferList: moved ? [moved] : [] }),
      close: () => pool.destroy(),
    }
  },
  // comlink has no pool, so its threads get the jobs in turn.
  async comlink(threads) {
    const all = Array.from({ length: threads }, () => {
      const { port1, port2 } = new MessageChannel()
      const module = new URL('./actor-api-thread.js', import.meta.url)
      const thread = new Worker(module, { workerData: port2, transferList: [port2] })
      return { thread, proxy: wrap<typeof Jobs>(port1) }
    })
    let turn = 0
    const next = () => (all[turn++ % threads] as (typeof all)[number]).proxy
    return {
      add: (by) => next().add(by),
      order: (order) => next().order(order),
      run: (job, moved) => next().run(moved ? transfer(job, [moved]) : job),
      close: () => Promise.all(all.map(({ thread }) => thread.terminate())),
    }
  },
}

const SIDES: Sides = {
  actorlog: (threads) => sideOf(own, threads),
  ...(other && { beside: (threads: number) => sideOf(other, threads) }),
  ...(!values['no-peers'] && PEERS),
}

type Load = (side: Side) => Promise<number>

/** Jobs a second. The jobs are made before the time is taken, and each result is checked. */
function atOnce(count: number, jobOf: (index: number) => Jobs.Job, isMoved = false): Load {
  return async (side) => {
    const jobs = Array.from({ length: count }, (_, index) => jobOf(index))
    const length = jobs[0]?.data?.length
    const begin = performance.now()
    const results = await Promise.all(
      jobs.map((job) => side.run(job, isMoved ? Reflect.get(job.data ?? {}, 'buffer') : undefined)),
    )
    const rate = (count / (performance.now() - begin)) * 1000
    const isRight = (result: unknown): boolean =>
      length === undefined || (Reflect.get(Object(result), 'length') ?? result) === length
    if (!results.every(isRight)) throw new Error('a job has a wrong result')
    return rate
  }
}

function outstanding(count: number, call: (side: Side, n: number) => Promise<unknown>): Load {
  return async (side) => {
    const begin = performance.now()
    let done = 0
    let isOver = false
    setTimeout(() => (isOver = true), ROUND_MS)
    const loop = async (): Promise<void> => {
      for (; !isOver; done++) await call(side, done)
    }
    await Promise.all(Array.from({ length: count }, loop))
    return (done / (performance.now() - begin)) * 1000
  }
}

const rows = Array.from({ length: 1000 }, (_, id) => ({
  id,
  name: `item ${id}`,
  price: id * 1.5,
  tags: ['a', 'b'],
}))
const bytesOf = (length: number): Uint8Array => new Uint8Array(length).fill(1)
const sending = (count: number, data: { length: number }, echo = false): Load =>
  atOnce(count, () => ({ data, echo }))

const LOADS: Readonly<Record<string, Load>> = {
  numbers: outstanding(OUTSTANDING, (side) => side.add(1)),
  objects: outstanding(OUTSTANDING, (side, id) =>
    side.order({ id, item: 'keyboard', quantity: 2 }),
  ),
  lone: outstanding(1, (side) => side.add(1)),
  tiny: atOnce(30_000, () => ({ spin: 1 })),
  uneven: atOnce(400, (index) => ({ spin: index % 20 === 0 ? 6e7 : 2e5 })),
  '1000-objects': sending(400, rows),
  'text-100kB': sending(2000, 'abcdefghij'.repeat(10_000)),
  'text-10MB': sending(20, 'abcdefghij'.repeat(1_000_000)),
  'bytes-100kB': sending(2000, bytesOf(100_000)),
  'bytes-1MiB': sending(300, bytesOf(MIB)),
  'echo-1MiB': sending(150, bytesOf(MIB), true),
  'bytes-32MiB': sending(10, bytesOf(32 * MIB)),
  'transfer-1MiB': atOnce(300, () => ({ data: bytesOf(MIB) }), true),
}

/** Starts a second: from nothing to the first results. */
async function starting(
  open: (threads: number) => Promise<Pick<Side, 'run' | 'close'>>,
  threads: number,
): Promise<number> {
  const begin = performance.now()
  const side = await open(threads)
  await Promise.all([side.run({}), side.run({})])
  const rate = 1000 / (performance.now() - begin)
  await side.close()
  return rate
}

async function onNewThreads(open: (threads: number) => Promise<Side>, load: Load): Promise<number> {
  const side = await open(2)
  await Promise.all([side.run({}), side.run({})])
  const rate = await load(side)
  await side.close()
  return rate
}

async function openModule(threads: number): Promise<Pick<Side, 'run' | 'close'>> {
  const system = await actors.System.start({ workers: threads })
  const { ask } = await system.pool<typeof Jobs>(JOBS)
  return { run: (job) => ask.run(job), close: () => system.close() }
}

async function openOnOwnThreads(
  system: Actors.System,
  threads: number,
): Promise<Pick<Side, 'run' | 'close'>> {
  const pool = await system.pool<typeof Jobs>(JOBS, { threads })
  // The threads end after the stop, and the next round must not pay for that.
  const close = (): Promise<void> => system.stop(pool).then(() => pause(THREADS_END_MS))
  return { run: (job) => pool.ask.run(job), close }
}

const words = positionals
const figures: Record<string, Figure> = {}
const ratios: Record<string, [string, string]> = {}
const opened: Pick<Side, 'close'>[] = []
for (const [shape, threads] of Object.entries({ one: 1, pool: 2 })) {
  const sides = new Map<string, Side>()
  for (const load of ['start', ...Object.keys(LOADS)]) {
    const figure = `${shape}/${load}`
    if (words.length > 0 && !words.some((word) => figure.startsWith(word))) continue
    for (const [name, open] of Object.entries(SIDES)) {
      const side = sides.get(name) ?? (await open(threads))
      sides.set(name, side)
      const round = (): Promise<number> => LOADS[load]?.(side) ?? starting(open, threads)
      figures[`${figure} ${name}`] = { unit: load === 'start' ? 'starts/s' : 'jobs/s', round }
      if (name !== 'actorlog')
        ratios[`${figure} / ${name}`] = [`${figure} actorlog`, `${figure} ${name}`]
    }
  }
  opened.push(...sides.values())
}
for (const load of ['start', 'tiny', 'bytes-1MiB']) {
  const figure = `new/${load}`
  if (words.length > 0 && !words.some((word) => figure.startsWith(word))) continue
  for (const [name, open] of Object.entries(SIDES)) {
    const run = LOADS[load]
    const round = (): Promise<number> => (run ? onNewThreads(open, run) : starting(open, 2))
    figures[`${figure} ${name}`] = { unit: run ? 'jobs/s' : 'starts/s', round }
    if (name !== 'actorlog')
      ratios[`${figure} / ${name}`] = [`${figure} actorlog`, `${figure} ${name}`]
  }
}
if (words.length === 0 || words.some((word) => 'module/start'.startsWith(word))) {
  for (const [name, open] of Object.entries({ actorlog: openModule, piscina: SIDES['piscina'] }))
    if (open !== undefined)
      figures[`module/start ${name}`] = { unit: 'starts/s', round: () => starting(open, 2) }
  ratios['module/start / piscina'] = ['module/start actorlog', 'module/start piscina']
}
if (words.length === 0 || words.some((word) => word.startsWith('threads'))) {
  const system = await actors.System.start({ workers: 1 })
  opened.push(system)
  const add = (figure: string, round: Figure['round']): void => {
    figures[figure] = { unit: 'starts/s', round }
  }
  add('threads/start actorlog', () => starting((count) => openOnOwnThreads(system, count), 2))
  add('threads/first-job actorlog', async () => {
    const pool = await openOnOwnThreads(system, 2)
    await pause(SPARE_END_MS)
    return starting(async () => pool, 2)
  })
  const piscina = SIDES['piscina']
  if (piscina !== undefined) add('threads/start piscina', () => starting(piscina, 2))
  for (const figure of ['threads/start', 'threads/first-job'])
    ratios[`${figure} / piscina`] = [`${figure} actorlog`, 'threads/start piscina']
}

await bench({ name: 'actor-api', warmUpRounds: 1, rounds: Number(values.rounds), figures, ratios })
await Promise.all(opened.map((side) => side.close()))
