// `npm run mutants`: measures how well the simulation finds bugs, as a table with a line for each mutant. Arguments are
// ids; none means all. `--seconds N` and `--seeds N` limit each hunt, `--from N` is its first seed, `--time MS` the
// virtual time with faults per seed, `--plans` prints the shrunk plans.
//
// With `--operators N` it measures the tests of the deciding packages instead, on N changed operators that `--seed N`
// draws. Arguments then narrow the choice: a part of a source file's path, or `file.ts:line`.
import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { ControlGroup } from './control-group.ts'
import { hunt, RUN_MS_MAX } from './hunt.ts'
import { mutants } from './index.ts'
import { testOperators } from './operator-sample.ts'
import { rowOf, TITLE, verdictOn } from './table.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '600' },
    seeds: { type: 'string', default: '100000' },
    'shrink-seconds': { type: 'string', default: '120' },
    workers: { type: 'string', default: String(availableParallelism()) },
    from: { type: 'string', default: '1' },
    time: { type: 'string', default: '60000' },
    plans: { type: 'boolean', default: false },
    operators: { type: 'string' },
    seed: { type: 'string', default: String(randomInt(1_000_000_000)) },
  },
})
if (values.operators !== undefined) {
  const sample = { size: Number(values.operators), seed: values.seed, words: positionals }
  process.exit(await testOperators(sample))
}
const options = {
  firstSeed: Number(values.from),
  seedsMax: Number(values.seeds),
  timeMs: Number(values.time),
  msMax: Number(values.seconds) * 1000,
  shrinkMsMax: Number(values['shrink-seconds']) * 1000,
  workers: Number(values.workers),
  told: (line: string) => void process.stderr.write(`${line}\n`),
}
const chosen = mutants.filter(({ id }) => positionals.length === 0 || positionals.includes(id))
const hunts = []
await using control = new ControlGroup(RUN_MS_MAX)
process.stdout.write(`${TITLE}\n`)
for (const mutant of chosen) {
  const hunted = await hunt(mutant, control, options)
  hunts.push(hunted)
  process.stdout.write(`${rowOf(hunted)}\n`)
  if (values.plans && hunted.found !== undefined)
    process.stdout.write(`${JSON.stringify(hunted.found.plan)}\n`)
}
const { sentences, isFine } = verdictOn(hunts)
process.stdout.write(`\n${sentences.join('\n')}\n`)
process.exitCode = isFine ? 0 : 1
