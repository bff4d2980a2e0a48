// Whether one actor costs more among many: the time of its spawn, of one ask, and its shares of `inspect()` and
// `close`. Each round has a new process, which first spawns, asks and stops 10,000 actors. With workers, `close` also
// ends the threads.
//
//   node bench/dist/many-actors.bench.js [--few 20000] [--many 200000] [--workers 0,2] [--rounds 3]
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import type { Measured } from './savina/loads.ts'
import { runOnce, startActorlog } from './savina/sides.ts'
import { wholeNumber } from './whole-number.ts'

const STEPS = ['spawn', 'ask', 'inspect', 'close']

const { values } = parseArgs({
  options: {
    few: { type: 'string', default: '20000' },
    many: { type: 'string', default: '200000' },
    rounds: { type: 'string', default: '3' },
    workers: { type: 'string', default: '0,2' },
  },
})
const few = wholeNumber('few', values.few)
const many = wholeNumber('many', values.many, few + 1)
const rounds = wholeNumber('rounds', values.rounds)

const figures: Record<string, Figure> = {}
const ratios: Record<string, [string, string]> = {}
for (const workers of values.workers.split(',').map((text) => wholeNumber('workers', text, 0)))
  for (const count of [few, many]) {
    let last: Measured = {}
    for (const step of STEPS) {
      const round = async (): Promise<number> => {
        // One run measures all steps.
        if (step === STEPS[0]) last = await runOnce(startActorlog(workers), 'life', count)
        return (1000 * Number(last[`${step}Ms`])) / count
      }
      const name = `${step}, ${workers} workers`
      figures[`${name}, ${count} actors`] = { unit: 'µs', round }
      ratios[name] = [`${name}, ${many} actors`, `${name}, ${few} actors`]
    }
  }
await bench({ name: 'many-actors', warmUpRounds: 0, rounds, figures, ratios })
