// One side of `pool-memory`. It loads only that side's library, gives a pool its jobs, and prints its memory as JSON.
import { argv, memoryUsage, pid, resourceUsage, stdout } from 'node:process'
import type * as Actors from 'actorlog/actors'
import type * as Jobs from './actor-api-jobs.ts'
import { exportUrl, OWN_LIBRARY } from './checkout-export.ts'
import { privateMib } from './processes.ts'

const THREADS = 2
const JOBS = new URL('./actor-api-jobs.js', import.meta.url)

/** Resident bytes: after the first results, and the peak by the end of each load. `private` is a part of `started`. */
export type PoolMemory = Readonly<Record<'started' | 'private' | 'tiny' | 'bytes-1MiB', number>>

interface Pool {
  run(job: Jobs.Job): Promise<unknown>
  close(): Promise<unknown>
}

async function openOurs(): Promise<Pool> {
  const { System }: typeof Actors = await import(exportUrl(OWN_LIBRARY, 'actorlog/actors'))
  const system = await System.start({ workers: THREADS })
  const { ask } = await system.pool<typeof Jobs>(JOBS)
  return { run: (job) => ask.run(job), close: () => system.close() }
}

async function openPiscina(): Promise<Pool> {
  const { Piscina } = await import('piscina')
  const pool = new Piscina({ filename: JOBS.href, minThreads: THREADS, maxThreads: THREADS })
  return { run: (job) => pool.run(job, { name: 'run' }), close: () => pool.destroy() }
}

const pool = await (argv[2] === 'piscina' ? openPiscina() : openOurs())

async function peakAfter(count: number, job: Jobs.Job): Promise<number> {
  const results = await Promise.all(Array.from({ length: count }, () => pool.run(job)))
  if (results.some((result) => result !== (job.data?.length ?? 0)))
    throw new Error('a job has a wrong result')
  return resourceUsage().maxRSS * 1024
}

await Promise.all(Array.from({ length: THREADS }, () => pool.run({})))
const memory: PoolMemory = {
  started: memoryUsage.rss(),
  private: privateMib(pid) * 2 ** 20,
  tiny: await peakAfter(30_000, { spin: 1 }),
  'bytes-1MiB': await peakAfter(300, { data: new Uint8Array(2 ** 20).fill(1) }),
}
await pool.close()
stdout.write(JSON.stringify(memory))
