// Our side of `savina`, `many-actors` and `main-thread`. The argument is the number of workers.
import { argv, resourceUsage, threadCpuUsage } from 'node:process'
import type { Ref } from 'actorlog/actors'
import { actors, adder, idle, member, meter, skynet } from './definitions.ts'
import { liveBytes } from './live-bytes.ts'
import { BRANCHES, FORKS, type Measured, RING, serve, skynetSum, sumOf, timed } from './loads.ts'

const WARM_UP_ACTORS = 10_000
const OUTSTANDING = 256

const workers = Number(argv[2])
await using system = await actors.System.start({ workers, askTimeout: '10m' })
// The pool also has each thread import the definitions before anything is timed.
const meters = workers === 0 ? undefined : await system.pool(meter, 'meters', { size: workers })

async function bytesOfAllThreads(): Promise<number> {
  const others = (await meters?.broadcast.ask.bytes()) ?? []
  return others.reduce((sum, each) => sum + each, await liveBytes())
}

/** Links `length` actors to a ring, and times what the first does. */
async function among(
  length: number,
  count: number,
  run: (first: Ref, others: Ref[]) => Promise<number>,
  isPlaced = false,
): Promise<Measured> {
  const first = await system.spawn(member, 'first')
  const options = isPlaced ? { near: first } : {}
  const others = await Promise.all(
    Array.from({ length: length - 1 }, (_, at) => system.spawn(member, `${at}`, options)),
  )
  const all = [first, ...others]
  await Promise.all(all.map((each, at) => each.ask.link(others[at] ?? first)))
  const ms = await timed(count, () => run(first, others))
  await Promise.all(all.map((each) => system.stop(each)))
  return { ms }
}

/** Spawns the actors, and then asks each once. */
async function populate(count: number): Promise<{ refs: Ref[]; spawnMs: number; askMs: number }> {
  const refs: Ref[] = []
  const spawn = async (at: number): Promise<number> => {
    refs.push(await system.spawn(idle, `${at}`))
    return 1
  }
  const spawnMs = await timed(count, () => sumOf(count, spawn))
  const askMs = await timed(count, () => sumOf(count, (at) => refs[at]?.ask.next()))
  return { refs, spawnMs, askMs }
}

/** Otherwise the compiler's work would make few actors look costly, and hide a growth. */
async function warmUp(): Promise<void> {
  const { refs } = await populate(WARM_UP_ACTORS)
  await Promise.all(refs.map((each) => system.stop(each)))
}

/** The CPU time of this thread for `count` calls, each of which gives 1. */
async function onMainThread(
  count: number,
  call: (at: number) => Promise<number>,
): Promise<Measured> {
  let begun = 0
  const caller = async (): Promise<number> => {
    let sum = 0
    while (begun < count) sum += await call(begun++)
    return sum
  }
  const before = threadCpuUsage()
  await timed(count, () => sumOf(OUTSTANDING, caller))
  const { user, system: kernel } = threadCpuUsage(before)
  return { cpuMs: (user + kernel) / 1000 }
}

await serve({
  'ping-pong': (count) => among(2, count, (first) => first.ask.circulate(count)),
  'thread-ring': (count) => among(RING, count, (first) => first.ask.circulate(count)),
  counting: (count) => among(2, count, (first, others) => first.ask.fan(others, 'add', count)),
  'fork-join': (count) =>
    among(FORKS + 1, count, (first, others) => first.ask.fan(others, 'work', count)),
  asks: (count) => among(2, count, (first) => first.ask.askNext(count)),
  'ping-pong-placed': (count) => among(2, count, (first) => first.ask.circulate(count), true),
  'thread-ring-placed': (count) => among(RING, count, (first) => first.ask.circulate(count), true),
  'asks-placed': (count) => among(2, count, (first) => first.ask.askNext(count), true),
  async 'main-jobs'(count) {
    const pool = system.lookup(adder, 'pool') ?? (await system.pool(adder, 'pool'))
    return onMainThread(count, (at) => pool.ask.add(at + 1, -at))
  },
  async 'main-asks'(count) {
    const even = system.lookup(adder, 'even') ?? (await system.spawn(adder, 'even'))
    const odd = system.lookup(adder, 'odd') ?? (await system.spawn(adder, 'odd'))
    return onMainThread(count, (at) => (at % 2 === 0 ? even : odd).ask.add(at + 1, -at))
  },
  async 'main-spawns'(count) {
    const refs: Ref[] = []
    const spawn = async (at: number): Promise<number> => {
      refs.push(await system.spawn(idle, `${at}`))
      return 1
    }
    const measured = await onMainThread(count, spawn)
    await Promise.all(refs.map((each) => system.stop(each)))
    return measured
  },
  async spawning(count) {
    const before = await bytesOfAllThreads()
    const { refs, spawnMs, askMs } = await populate(count)
    return { ms: spawnMs + askMs, bytes: ((await bytesOfAllThreads()) - before) / refs.length }
  },
  // Children stay on their parent's thread, so the system spawns the first ten actors.
  async skynet(leaves) {
    const size = leaves / BRANCHES
    const branch = async (at: number): Promise<number> =>
      (await system.spawn(skynet, `${at}`)).ask.sum(at * size, size)
    const ms = await timed(skynetSum(leaves), () => sumOf(BRANCHES, branch))
    return { ms, peakMib: resourceUsage().maxRSS / 1024 }
  },
  async life(count) {
    await warmUp()
    const { spawnMs, askMs } = await populate(count)
    const inspectMs = await timed(undefined, async () => void (await system.inspect()))
    const closeMs = await timed(undefined, () => system.close({ timeout: '10m' }))
    return { spawnMs, askMs, inspectMs, closeMs }
  },
})
