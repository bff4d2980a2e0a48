// Each load under each adverse condition, beside the bound that the condition itself sets. A cell that is more than
// twice as bad as its bound is a fault, and the exit code is then 1.
//
//   node bench/dist/conditions.bench.js [--loads producer,map] [--conditions delay-300,one-key]
//     [--meters virtual,cpu,real] [--checkout CHECKOUT] [--json]
//
// `--checkout` measures another built checkout. The loads are in `conditions/loads.ts`, each with the round trips that
// it needs. The conditions and their bounds are in `conditions/conditions.ts`.
import { resolve } from 'node:path'
import process from 'node:process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { measureCell } from './conditions/cell-process.ts'
import { applies, boundMs, CONDITIONS, PLAIN } from './conditions/conditions.ts'
import type { Load, Meter } from './conditions/load.ts'
import { LOADS } from './conditions/loads.ts'
import { HEADING, isFault, lineOf, type Row } from './conditions/rows.ts'

const METERS: readonly Meter[] = ['virtual', 'cpu', 'real']
/** A round is given up at so many times its bound. A live one may be the first, whose code is cold. */
const GIVE_UP_RATIO = 10
const PLAIN_MS_MAX = 120_000

const { values } = parseArgs({
  options: {
    checkout: { type: 'string', default: fileURLToPath(new URL('../..', import.meta.url)) },
    conditions: { type: 'string' },
    json: { type: 'boolean', default: false },
    loads: { type: 'string' },
    meters: { type: 'string' },
  },
})

function chosen<Item>(
  option: 'conditions' | 'loads' | 'meters',
  all: readonly Item[],
  nameOf: (item: Item) => string,
): readonly Item[] {
  const names = all.map(nameOf)
  const wanted = values[option]?.split(',') ?? names
  const unknown = wanted.find((name) => !names.includes(name))
  if (unknown === undefined) return all.filter((item) => wanted.includes(nameOf(item)))
  process.stderr.write(`--${option} takes ${names.join(', ')}, not ${unknown}\n`)
  process.exit(2)
}

const checkout = resolve(values.checkout)
const loads = chosen('loads', LOADS, ({ name }) => name)
const conditions = chosen('conditions', CONDITIONS, ({ name }) => name)
const meters = chosen('meters', METERS, String)
const rows: Row[] = []

function print(line: string): void {
  if (!values.json) process.stdout.write(`${line}\n`)
}

function add(row: Row): void {
  rows.push(row)
  print(lineOf(row))
}

async function measureLoad(load: Load, meter: Meter): Promise<void> {
  const columns = conditions.filter((it) => it.meters.includes(meter) && applies(load, it, meter))
  if (columns.length === 0) return
  const cell = { load: load.name, meter }
  const plain = await measureCell({ ...cell, checkout, setting: {}, limitMs: PLAIN_MS_MAX })
  add({ ...cell, condition: PLAIN.name, ...plain })
  if (plain.ms === undefined) return
  for (const { name, setting } of columns.filter((it) => it !== PLAIN)) {
    const bound = boundMs(load, setting, meter, plain.ms)
    const result = await measureCell({ ...cell, checkout, setting, limitMs: GIVE_UP_RATIO * bound })
    add({ ...cell, condition: name, boundMs: bound, ...result })
  }
}

print(HEADING)
for (const load of loads) for (const meter of meters) await measureLoad(load, meter)
const faults = rows.filter(isFault).length
print(`${faults} of ${rows.length} cells are faults`)
if (values.json) {
  const cells = rows.map((row) => ({ ...row, isFault: isFault(row) }))
  process.stdout.write(`${JSON.stringify({ checkout, cells, faults })}\n`)
}
if (faults > 0) process.exitCode = 1
