// Judges the guards of states by right programs: what an earlier release got right must stay right.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Cluster } from 'actorlog'
import { writeArchive } from '../releases/archive.ts'
import { FEATURES, type FeatureName } from './features.ts'
import { isStored, moduleOf, type Program, programOf, rightSums, type Sums } from './program.ts'
import { type Release, runProgram, type Setting } from './run-program.ts'

/** What a release has made of some seeds. */
export interface Recorded {
  readonly seeds: readonly number[]
  readonly right: readonly number[]
}

export const RESULTS = 'states.expected.json'
const DATA = 'states.tar.gz'

export function recordedIn(folder: string): Recorded {
  return JSON.parse(readFileSync(join(folder, RESULTS), 'utf8'))
}

/** Writes which programs the release gets right, and the data of their first runs. */
export async function record(release: Release, seeds: number[], folder: string): Promise<void> {
  const right: number[] = []
  for (const program of seeds.map((seed) => programOf(seed)))
    if (isDeepStrictEqual(await runWhole(release, program), rightSums(program)))
      right.push(program.seed)
  writeFileSync(join(folder, RESULTS), `${JSON.stringify({ seeds, right })}\n`)
  await inTemporaryFolder(async (parent) => {
    const cluster = await durableCluster(release, parent)
    for (const program of right.map((seed) => programOf(seed)).filter(isStored))
      await runProgram({ release, cluster }, program, moduleOf(program, 'constant'), 0)
    await cluster.close()
    writeArchive(join(folder, DATA), parent, 'data')
  })
}

/** All runs of a program, on a cluster of its own. */
export async function runWhole(
  release: Release,
  program: Program,
  more: Pick<Setting, 'options' | 'onFault'> = {},
): Promise<(Sums | string)[]> {
  await using cluster = await release.Cluster.start({ brokers: 1 })
  const setting: Setting = { release, cluster, ...more }
  const module = moduleOf(program, 'constant')
  const first = await runProgram(setting, program, module, 0)
  if (!isStored(program)) return [first]
  const next = program.isNewProcess ? moduleOf(program, 'constant') : module
  return [first, await runProgram(setting, program, next, 1)]
}

/** Whether a durable actor's handler would have to run twice, so that the program must say what it means. */
export function needsOption(program: Program): boolean {
  const { kind, features, keys, order, isSlow, awaits, hasNeighbor } = program
  const has = (wanted: FeatureName): boolean => features.some(({ name }) => name === wanted)
  // Its state holds the whole constant, as that of a program which shares a list on purpose.
  const isOnlyHolder = hasNeighbor !== true && (keys[0]?.length === 1 || order === 'in turn')
  const readsOwnChange = has('reset template') && isOnlyHolder
  if (kind === 'durable' && (readsOwnChange || has('locked defaults'))) return true
  // The search for constants ends before it reaches those of the features.
  if (kind === 'events' && readsOwnChange) return true
  // Overlapping calls change a Map or a Set, and then await.
  const values = features.map((options) => FEATURES[options.name](options).initial())
  const changesCollection = values.some(
    (value, at) =>
      features[at]?.name !== 'marker' && (value instanceof Map || value instanceof Set),
  )
  return kind === 'events' && isSlow === true && awaits === 'after' && changesCollection
}

function optionsOf(program: Program): object {
  return needsOption(program) ? { constants: 'copy' } : {}
}

/** Returns the findings. Even where no release was right, a restart must find what was acknowledged. */
export async function judgeRuns(
  release: Release,
  seeds: readonly number[],
  folders: readonly string[],
): Promise<string[]> {
  const wereRight = new Set(folders.flatMap((folder) => recordedIn(folder).right))
  const findings: string[] = []
  for (const program of seeds.map((seed) => programOf(seed))) {
    const onFault = (text: string): void => void findings.push(findingOf(program, text))
    const runs = await runWhole(release, program, { options: optionsOf(program), onFault })
    const [first = {}, second] = runs
    if (typeof first === 'string' || typeof second === 'string')
      findings.push(findingOf(program, `fails: ${typeof first === 'string' ? first : second}`))
    else if (second && Object.keys(first).some((key) => first[key]?.at(-1) !== second[key]?.[0]))
      findings.push(findingOf(program, 'loses acknowledged changes at a restart'))
    else if (wereRight.has(program.seed) && !isDeepStrictEqual(runs, rightSums(program)))
      findings.push(findingOf(program, 'was right, and is wrong'))
  }
  return findings
}

/** Continues the data that `record` has written, and returns the findings. */
export function judgeData(
  release: Release,
  seeds: readonly number[],
  folder: string,
): Promise<string[]> {
  const right = recordedIn(folder).right.filter((seed) => seeds.includes(seed))
  return inTemporaryFolder(async (parent) => {
    execFileSync('tar', ['-xzf', join(folder, DATA), '-C', parent])
    await using cluster = await durableCluster(release, parent)
    const findings: string[] = []
    for (const program of right.map((seed) => programOf(seed)).filter(isStored)) {
      const setting = { release, cluster, options: optionsOf(program) }
      const sums = await runProgram(setting, program, moduleOf(program, 'constant'), 1)
      if (typeof sums === 'string') findings.push(findingOf(program, `does not open: ${sums}`))
      else if (!isDeepStrictEqual(sums, rightSums(program)[1]))
        findings.push(findingOf(program, 'goes on from stored data with another state'))
    }
    return findings
  })
}

export function findingOf({ seed, kind, features }: Program, text: string): string {
  const parts = features.map(({ name, freezing }) => `${name}, frozen: ${freezing}`)
  return `seed ${seed} (${kind}; ${parts.join('; ')}) ${text}`
}

function durableCluster(release: Release, parent: string): Promise<Cluster> {
  return release.Cluster.start({
    brokers: 1,
    storage: 'durable',
    dir: join(parent, 'data'),
    // The data is as old as its release: nothing of it may expire.
    config: { 'offsets.retention.minutes': 50_000_000 },
  })
}

async function inTemporaryFolder<Result>(use: (path: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), 'actorlog-states-'))
  try {
    return await use(folder)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
