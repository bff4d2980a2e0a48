// Whole processes that only import the bundle, beside an empty one. Earlier rounds have filled the cache of compiled
// code.
//
//   node bench/dist/imports.bench.js [--rounds 15] [--beside CHECKOUT]
//
// `--beside` adds the bundle of another built checkout.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process, { execPath } from 'node:process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { exportUrl, libraryOf, OWN_LIBRARY } from './checkout-export.ts'

const PRINT_CPU = 'process.stdout.write(JSON.stringify(process.cpuUsage()))'

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '15' }, beside: { type: 'string' } },
})
const folder = mkdtempSync(join(tmpdir(), 'actorlog-imports-'))
process.once('exit', () => rmSync(folder, { recursive: true }))
const figures: Record<string, Figure> = {}
const ratios: Record<string, [string, string]> = {}

/** `isModule` runs the statement as an ES module. */
function addProgram(figure: string, statement: string, isModule: boolean): void {
  const program = join(folder, `${Object.keys(figures).length}.${isModule ? 'mjs' : 'cjs'}`)
  writeFileSync(program, `${statement}\n${PRINT_CPU}`)
  let cpu: NodeJS.CpuUsage
  const round = (): number => {
    const begin = performance.now()
    cpu = JSON.parse(execFileSync(execPath, [program], { encoding: 'utf8' }))
    return 1000 / (performance.now() - begin)
  }
  figures[figure] = { unit: 'processes/s', round }
  figures[`${figure} CPU`] = { unit: 'processes/CPU-s', round: () => 1e6 / (cpu.user + cpu.system) }
}

function addImport(figure: string, way: 'import' | 'require', url: string): void {
  const path = fileURLToPath(url).replace(/\.mjs$/, '.js')
  if (way === 'import') addProgram(figure, `import ${JSON.stringify(url)}`, true)
  else addProgram(figure, `require(${JSON.stringify(path)})`, false)
}

addProgram('empty', '', true)
for (const [way, name] of [
  ['import', 'actorlog'],
  ['require', 'actorlog'],
  ['import', 'actorlog/actors'],
  ['import', 'actorlog/test'],
] as const) {
  const figure = `${way} ${name}`
  addImport(figure, way, exportUrl(OWN_LIBRARY, name))
  if (values.beside === undefined) continue
  addImport(`${figure} beside`, way, exportUrl(libraryOf(values.beside), name))
  ratios[`${figure} / beside`] = [figure, `${figure} beside`]
  ratios[`${figure} CPU / beside`] = [`${figure} CPU`, `${figure} beside CPU`]
}

await bench({ name: 'imports', figures, ratios, warmUpRounds: 1, rounds: Number(values.rounds) })
