// The harness of every bench: warm up, take rounds, print one JSON line with the median, the machine and the
// commit. Absolute figures depend on the machine's mood; gate on ratios between figures of one run.
import { execFileSync } from 'node:child_process'
import { cpus, loadavg } from 'node:os'
import { argv, stdout, version } from 'node:process'
import { fileURLToPath } from 'node:url'
import { skippedSides } from './skipped.ts'

/** One figure to take: `round` does the work once and returns how much it got, in `unit`. */
export interface Figure {
  readonly unit: string
  readonly round: () => number | Promise<number>
  /** False if its warm-up ended while the rate still rose. */
  readonly isLevel?: boolean
}

/** What the rounds gave. */
export interface Reading {
  readonly unit: string
  readonly median: number
  readonly min: number
  readonly max: number
  /** Only there if the figure, or one of a ratio's two, was taken before it was warm. */
  readonly isLevel?: false
}

export interface BenchOptions<Name extends string> {
  readonly name: string
  readonly figures: Readonly<Record<Name, Figure>>
  readonly warmUpRounds?: number
  readonly rounds?: number
  /** Quotients to report, each of two figures of the same round. One whose figures were not taken is left out. */
  readonly ratios?: Readonly<Record<string, readonly [dividend: string, divisor: string]>>
  /** What must hold between the figures: names a gate and tells its value and its bound. */
  readonly gates?: (readings: Readonly<Record<Name, Reading>>) => readonly Gate[]
  /** What else belongs to the figures, printed as it is. */
  readonly details?: Readonly<Record<string, unknown>>
}

/** What one operation takes, by name; `null` for what was not counted. */
export type Counts = Readonly<Record<string, number | null>>

/** The line that a benchmark prints, without its gates and other details. */
export interface BenchResult {
  readonly bench: string
  readonly readings: Readonly<Record<string, Reading>>
  readonly ratios: Readonly<Record<string, Reading>>
  /** By operation. */
  readonly counts?: Readonly<Record<string, Counts>>
  readonly machine: { readonly cpu: string; readonly cores: number; readonly node: string }
  /** Its hash and its subject, by which it can still be found after a rebase. */
  readonly commit: string
  /** The sides that were left out. */
  readonly skipped: readonly string[]
}

export interface Gate {
  readonly name: string
  readonly value: number
  readonly atLeast: number
}

/** Takes the figures in turn, round by round, so that all of them see the same machine. Prints; returns. */
export async function bench<Name extends string>(
  options: BenchOptions<Name>,
): Promise<Readonly<Record<Name, Reading>>> {
  const { name, figures, warmUpRounds = 2, rounds = 7 } = options
  const names = Object.keys(figures) as Name[]
  const taken = new Map<string, number[]>(names.map((figure) => [figure, []]))
  for (let round = -warmUpRounds; round < rounds; round++) {
    for (const figure of names) {
      const value = await figures[figure].round()
      if (round >= 0) taken.get(figure)?.push(value)
    }
  }
  const cold = new Set<string>(names.filter((figure) => figures[figure].isLevel === false))
  const marked = (reading: Reading, of: readonly string[]): Reading =>
    of.some((figure) => cold.has(figure)) ? { ...reading, isLevel: false } : reading
  const readings = Object.fromEntries(
    names.map((figure) => [
      figure,
      marked(summarize(figures[figure].unit, taken.get(figure) ?? []), [figure]),
    ]),
  ) as Record<Name, Reading>
  const ratios: Record<string, Reading> = {}
  for (const [ratio, pair] of Object.entries(options.ratios ?? {})) {
    const [dividends, divisors] = pair.map((figure) => taken.get(figure))
    if (dividends === undefined || divisors === undefined) continue
    const quotients = dividends.map((value, round) => value / (divisors[round] ?? Number.NaN))
    ratios[ratio] = marked(summarize('×', quotients), pair)
  }
  const gates = (options.gates?.(readings) ?? []).map((gate) => ({
    ...gate,
    isMet: gate.value >= gate.atLeast,
  }))
  const skipped = skippedSides()
  const result = {
    bench: name,
    readings,
    ratios,
    gates,
    skipped,
    ...options.details,
    ...placeOfRun(),
  }
  stdout.write(`${JSON.stringify(result)}\n`)
  if (argv.includes('--gate') && gates.some((gate) => !gate.isMet)) globalThis.process.exitCode = 1
  return readings
}

/** The machine and the commit that figures belong to. */
export function placeOfRun(): Pick<BenchResult, 'machine' | 'commit'> {
  const cpu = cpus()[0]?.model ?? 'an unknown processor'
  const machine = { cpu, cores: cpus().length, load: loadavg()[0], node: version }
  return { machine, commit: commit() }
}

export function summarize(unit: string, values: readonly number[]): Reading {
  const sorted = values.toSorted((a, b) => a - b)
  const at = (index: number): number => Number((sorted[index] ?? Number.NaN).toPrecision(4))
  return { unit, median: at(sorted.length >> 1), min: at(0), max: at(sorted.length - 1) }
}

function commit(): string {
  const folder = fileURLToPath(new URL('.', import.meta.url))

  try {
    const git = (...words: readonly string[]): string =>
      execFileSync('git', ['-C', folder, ...words], { encoding: 'utf8' }).trim()
    const changed = git('status', '--porcelain', '--', ':/*.ts', ':/*.mjs')
    return git('log', '-1', '--format=%h %s') + (changed === '' ? '' : ', with uncommitted code')
  } catch {
    return 'unknown'
  }
}
