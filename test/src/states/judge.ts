// Judges a release by the stored states of earlier ones: each program goes on rightly, or is refused until it has taken
// the changelog's step.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Cluster } from 'actorlog'
import { writeArchive } from '../releases/archive.ts'
import { moduleOf, type Program, programOf, rightSums, type Sums, withStep } from './program.ts'
import { type Release, runProgram } from './run-program.ts'

/** What a release has made of some seeds. */
export interface Recorded {
  readonly seeds: readonly number[]
  readonly right: readonly number[]
}

/** What has become of the programs of one release. */
export interface Verdict {
  /** How many go on rightly as they are. */
  unchanged: number
  /** How many are refused, and are right after the step. */
  refused: number
  readonly findings: string[]
}

export const RESULTS = 'states.expected.json'
const DATA = 'states.tar.gz'
const REFUSAL = /'state' of .* returns the same object as state\.fields\[\d\]\.value/

export function recordedIn(folder: string): Recorded {
  return JSON.parse(readFileSync(join(folder, RESULTS), 'utf8'))
}

/** Writes the data of the programs' first runs, and which of those the release gets right. */
export function record(release: Release, seeds: number[], folder: string): Promise<void> {
  return inTemporaryFolder(async (parent) => {
    const cluster = await durableCluster(release, parent)
    const right: number[] = []
    for (const program of seeds.flatMap((seed) => programOf(seed) ?? []).map(withStep)) {
      const sums = await runProgram({ release, cluster }, program, moduleOf(program, 'constant'), 0)
      if (isDeepStrictEqual(sums, rightSums(program)[0])) right.push(program.seed)
    }
    await cluster.close()
    writeFileSync(join(folder, RESULTS), `${JSON.stringify({ seeds, right })}\n`)
    writeArchive(join(folder, DATA), parent, 'data')
  })
}

/** Continues the data that `record` has written, for the first `count` programs. */
export function judgeData(release: Release, folder: string, count?: number): Promise<Verdict> {
  const programs = recordedIn(folder).right.flatMap((seed) => programOf(seed) ?? [])
  return inTemporaryFolder(async (parent) => {
    execFileSync('tar', ['-xzf', join(folder, DATA), '-C', parent])
    await using cluster = await durableCluster(release, parent)
    const run = (program: Program): Promise<Sums | string> =>
      runProgram({ release, cluster }, program, moduleOf(program, 'constant'), 1)
    const verdict: Verdict = { unchanged: 0, refused: 0, findings: [] }
    for (const program of programs.slice(0, count)) {
      const first = await run(program)
      const isRefused = typeof first === 'string' && REFUSAL.test(first)
      const sums = isRefused ? await run(withStep(program)) : first
      if (isDeepStrictEqual(sums, rightSums(program)[1])) {
        verdict[isRefused ? 'refused' : 'unchanged']++
        continue
      }
      const fault = typeof sums === 'string' ? `fails: ${sums}` : 'goes on with another state'
      verdict.findings.push(findingOf(program, isRefused ? `after the step ${fault}` : fault))
    }
    return verdict
  })
}

function findingOf({ seed, kind, features }: Program, text: string): string {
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
