// How many tiny jobs of a pool, asks and spawns a second of the main thread's CPU time gives. That thread takes part in
// each of them, so this is the most that any number of cores can reach. Each round has a new process with two workers.
//
//   node bench/dist/main-thread.bench.js [--rounds 5] [--beside CHECKOUT]
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { startActorlog } from './savina/sides.ts'
import { wholeNumber } from './whole-number.ts'

const COUNTS = { jobs: 400_000, asks: 400_000, spawns: 20_000 }

const { values } = parseArgs({
  options: { beside: { type: 'string' }, rounds: { type: 'string', default: '5' } },
})
const checkouts = { actorlog: undefined, ...(values.beside && { beside: values.beside }) }

const figures: Record<string, Figure> = {}
const ratios: Record<string, [string, string]> = {}
for (const [load, count] of Object.entries(COUNTS)) {
  for (const [side, checkout] of Object.entries(checkouts)) {
    const round = async (): Promise<number> => {
      await using process = startActorlog(2, checkout)
      await process.run(`main-${load}`, count)
      const { cpuMs } = await process.run(`main-${load}`, count)
      return (1000 * count) / Number(cpuMs)
    }
    figures[`${load} ${side}`] = { unit: `${load}/s`, round }
  }
  ratios[`${load} / beside`] = [`${load} actorlog`, `${load} beside`]
}
const rounds = wholeNumber('rounds', values.rounds)
await bench({ name: 'main-thread', warmUpRounds: 0, rounds, figures, ratios })
