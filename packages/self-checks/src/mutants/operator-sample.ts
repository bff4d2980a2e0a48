// `npm run mutants -- --operators N`: changes one operator at a time in the deciding packages, and prints whether the
// package's own tests notice.
import { readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { edited } from './mutant.ts'
import { ROOT, runTests } from './operator-tests.ts'
import { drawOperators, type OperatorSample, operatorChangesIn } from './operators.ts'

const PACKAGES = 'raft replication storage metadata groups share-groups transactions'.split(' ')
const UNCHANGED_CPU_SECONDS_MAX = 600

interface TestFile {
  readonly path: string
  readonly cpuMs: number
}

/** Runs the sample and returns the exit code. A survivor is no failure, since some changes alter no result. */
export async function testOperators(sample: OperatorSample): Promise<number> {
  if (!Number.isInteger(sample.size) || sample.size < 1)
    return refuse('--operators takes the size of the sample, a whole number such as 100')
  const all = PACKAGES.flatMap((name) =>
    modulesOf(name)
      .filter((module) => !module.includes('.test'))
      .flatMap((module) => operatorChangesIn(module, join(ROOT, pathOf(module)))),
  )
  const drawn = drawOperators(all, sample)
  if (drawn.length === 0)
    return refuse(`no operator at ${sample.words.join(' or ')} in ${PACKAGES.join(', ')}`)
  print(`${drawn.length} of ${all.length} operators, --seed ${sample.seed}`)
  const counts = { passed: 0, failed: 0, hung: 0 }
  const testsByPackage = new Map<string, TestFile[]>()
  for (const { place, summary, edit } of drawn) {
    const [name = ''] = edit.in.split('/')
    const tests = testsByPackage.get(name) ?? (await passingTestsOf(name))
    if (tests === undefined) return refuse(`the tests of ${name} fail without a change`)
    testsByPackage.set(name, tests)
    // After a new build the edit may not apply. That must throw here: in the tests it would count as caught.
    edited(readFileSync(join(ROOT, pathOf(edit.in)), 'utf8'), [edit])
    const files = nearestFirst(tests, pathOf(edit.in))
    const { outcome, cpuMs } = await runTests(files, [edit], cpuSecondsMaxOf(tests))
    counts[outcome]++
    const last = basename(files[cpuMs.length] ?? 'the process', '.ts')
    if (outcome === 'passed') print(`SURVIVED ${place}  ${summary}`)
    else print(`caught   ${place}  ${summary}  (${last} ${outcome})`)
  }
  const caught = `${counts.failed + counts.hung} of ${drawn.length} caught`
  print(`\n${caught} (${counts.hung} by a hang), ${counts.passed} survived, --seed ${sample.seed}`)
  return 0
}

function modulesOf(name: string): string[] {
  return readdirSync(join(ROOT, 'packages', name, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => `${name}/${file.slice(0, -'.ts'.length)}`)
    .sort()
}

function pathOf(module: string): string {
  return `packages/${module.replace('/', '/src/')}.ts`
}

async function passingTestsOf(name: string): Promise<TestFile[] | undefined> {
  const files = modulesOf(name)
    .filter((module) => module.endsWith('.test'))
    .map(pathOf)
  const { outcome, cpuMs } = await runTests(files, [], UNCHANGED_CPU_SECONDS_MAX)
  if (outcome !== 'passed') return undefined
  return files.map((path, index) => ({ path, cpuMs: cpuMs[index] ?? 0 }))
}

/** A run hangs if it takes twice the CPU time of the unchanged tests, and three seconds more. */
function cpuSecondsMaxOf(tests: readonly TestFile[]): number {
  const seconds = tests.reduce((sum, { cpuMs }) => sum + cpuMs, 0) / 1000
  return Math.ceil(2 * seconds + 3)
}

/** The test of the same name, then those of the same folder, then the others; within each, the quickest first. */
function nearestFirst(tests: readonly TestFile[], changed: string): string[] {
  const distance = ({ path }: TestFile): number =>
    Number(path !== changed.replace(/ts$/, 'test.ts')) + Number(dirname(path) !== dirname(changed))
  return tests
    .toSorted((a, b) => distance(a) - distance(b) || a.cpuMs - b.cpuMs)
    .map(({ path }) => path)
}

function print(line: string): void {
  process.stdout.write(`${line}\n`)
}

function refuse(why: string): number {
  process.stderr.write(`${why}\n`)
  return 1
}
