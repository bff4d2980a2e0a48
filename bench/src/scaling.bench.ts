// A backlog on one worker thread and on two: the loads of a processor, and tells to 1,000 entities. A backlog needs few
// commits, so the one broker is not the limit; its share of the CPU time is reported. It needs idle cores.
//
//   node bench/dist/scaling.bench.js [--loads by-key,by-new-key] [--records 1000000] [--tells 100000] [--rounds 3]
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { Backlog } from './backlog.ts'
import { bench, type Figure } from './bench.ts'
import { atExit, cpuSeconds } from './processes.ts'
import { loadsIn } from './processor-loads.ts'
import { ProcessorProcess } from './processor-process.ts'
import { StartedCluster } from './started-cluster.ts'

const IDS = Array.from({ length: 1000 }, (_, at) => `c${at}`)

const { values } = parseArgs({
  options: {
    loads: { type: 'string', default: 'by-key,by-new-key' },
    records: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '3' },
    tells: { type: 'string', default: '100000' },
  },
})
const loads = loadsIn(values.loads)
const tellsPerId = Math.ceil(Number(values.tells) / IDS.length)
let kinds = 0

/** Stores the tells while no process runs the kind. Resolves with the function that has `owner` handle them. */
async function storeTells(caller: System): Promise<(owner: System) => Promise<number>> {
  const { counter }: typeof import('./counter-thread.ts') = await import(
    `./counter-thread.js?name=scaling-${kinds++}`
  )
  const refs = IDS.map((id) => caller.entity(counter, id).with({ timeout: '10m' }))
  for (let told = 0; told < tellsPerId; told++) await Promise.all(refs.map((it) => it.tell.add(1)))
  return async (owner) => {
    const answers = Promise.all(refs.map((it) => it.ask.add(0)))
    const running = await owner.run(counter)
    const begun = performance.now()
    const wrong = (await answers).find((count) => count !== tellsPerId)
    const seconds = (performance.now() - begun) / 1000
    await running.close()
    if (wrong !== undefined) throw new Error(`a counter is ${wrong}, not ${tellsPerId}`)
    return seconds
  }
}

async function compare({ bootstrapServers: servers, pid }: StartedCluster): Promise<void> {
  using processors = await ProcessorProcess.start(servers)
  await using backlog = await Backlog.write(servers, Number(values.records), loads)
  await using cluster = await Cluster.connect(servers)
  await using caller = await System.start({ workers: 0, cluster })
  await using one = await System.start({ workers: 1, cluster })
  await using two = await System.start({ workers: 2, cluster })
  const figures: Record<string, Figure> = {}
  const ratios: Record<string, readonly [string, string]> = {}
  for (const load of [...loads, 'entities'] as const) {
    for (const workers of [1, 2]) {
      let brokerCores = Number.NaN
      const round = async (): Promise<number> => {
        const handle = load === 'entities' ? await storeTells(caller) : undefined
        const before = cpuSeconds(pid)
        const seconds =
          load === 'entities'
            ? ((await handle?.(workers === 1 ? one : two)) ?? Number.NaN)
            : (await backlog.run(processors, load, { workers })).seconds
        brokerCores = (cpuSeconds(pid) - before) / seconds
        return (load === 'entities' ? tellsPerId * IDS.length : backlog.records) / seconds
      }
      figures[`${load} on ${workers}`] = { unit: '/s', round }
      figures[`${load} on ${workers}: the broker`] = { unit: 'cores', round: () => brokerCores }
    }
    ratios[`${load}, two threads to one`] = [`${load} on 2`, `${load} on 1`]
  }
  await bench({ name: 'scaling', figures, ratios, warmUpRounds: 1, rounds: Number(values.rounds) })
}

const home = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
atExit(() => rmSync(home, { recursive: true, force: true, maxRetries: 10 }))
const flags = ['--brokers', '1', '--quiet', '--dir', join(home, 'data')]
const broker = await StartedCluster.start(home, flags)
try {
  await compare(broker)
} finally {
  await broker.stop()
}
