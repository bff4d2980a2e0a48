// The tables of test-steps.
import { type Reading, summarize } from '../bench.ts'
import { percentile } from '../percentile.ts'
import type { FirstTests } from './cluster-costs.ts'
import type { SideName } from './sides.ts'
import type { Cell, Outcome } from './step-times.ts'

/** All that was measured on one side. */
export interface SideResult {
  readonly side: SideName
  readonly cells: readonly Cell[]
  /** The cluster's percentage of a core, by the client of the ten consumers. */
  readonly idle: Readonly<Record<string, number>>
  readonly firstTests: FirstTests | undefined
}

/** A step of a client, with an outcome for each side. */
interface Row {
  readonly name: string
  readonly outcomes: readonly Outcome[]
}

type Table = readonly (readonly string[])[]

/** `steps` gives the order of the rows. */
export function reportOf(results: readonly SideResult[], steps: readonly string[]): string {
  const sides = results.map(({ side }) => side)
  const rows = rowsOf(results, steps)
  const parts = [
    linesOf(['seconds', ...sides, ...ratioHeading(sides)], stepTable(rows, sides)),
    notesOf(rows, sides),
    linesOf(['% of a core, ten idle consumers', ...sides], idleTable(results)),
    linesOf(['ms for a test', ...sides], firstTestsTable(results)),
  ]
  return parts.flatMap((lines) => (lines.length === 0 ? [] : [...lines, ''])).join('\n')
}

/** The steps in the form of other benchmarks' results. */
export interface Summary {
  /** The seconds of each step on each side, where the range is over the clients, and each side's sums. */
  readonly readings: Readonly<Record<string, Reading>>
  /** What has failed or not ended. Such a step of a client is in no side's readings. */
  readonly untimed: readonly string[]
}

export function summaryOf(results: readonly SideResult[], steps: readonly string[]): Summary {
  const readings: Record<string, Reading> = {}
  const untimed: string[] = []
  for (const [at, { side, cells }] of results.entries()) {
    let [sum, sumWithoutKills] = [0, 0]
    for (const step of steps) {
      const rows = rowsOf(results, [step]).filter(isTimed)
      const seconds = rows.map(({ outcomes }) => secondsOf(outcomes[at]))
      if (seconds.length > 0) readings[`${step} ${side}`] = summarize('s', seconds)
      const total = seconds.reduce((all, each) => all + each, 0)
      sum += total
      // That step waits for a session timeout, and would hide all the other steps.
      if (step !== 'after-kill') sumWithoutKills += total
    }
    readings[`sum ${side}`] = summarize('s', [sum])
    readings[`sum without kills ${side}`] = summarize('s', [sumWithoutKills])
    for (const { step, client, outcome } of cells)
      if (outcome.kind !== 'timed')
        untimed.push(`${step} with ${client} on ${side} (${outcome.kind})`)
  }
  return { readings, untimed }
}

function rowsOf(results: readonly SideResult[], steps: readonly string[]): Row[] {
  const nameOf = ({ step, client }: Cell): string => `${step} ${client}`
  const all = results.flatMap(({ cells }) => cells)
  const names = new Set(steps.flatMap((step) => all.filter((it) => it.step === step).map(nameOf)))
  return [...names].map((name) => ({
    name,
    outcomes: results.map(({ cells }) =>
      medianOf(cells.filter((cell) => nameOf(cell) === name).map(({ outcome }) => outcome)),
    ),
  }))
}

/** A step has a time only if each of its rounds has one. */
function medianOf(rounds: readonly Outcome[]): Outcome {
  const seconds = percentile(rounds.map(secondsOf), 0.5)
  return rounds.find(({ kind }) => kind !== 'timed') ?? { kind: 'timed', seconds }
}

function secondsOf(outcome: Outcome | undefined): number {
  return outcome?.kind === 'timed' ? outcome.seconds : Number.NaN
}

function isTimed({ outcomes }: Row): boolean {
  return outcomes.every(({ kind }) => kind === 'timed')
}

function ratioHeading(sides: readonly SideName[]): string[] {
  return sides.includes('fast') && sides.includes('apache-kafka') ? ['apache-kafka / fast'] : []
}

function stepTable(rows: readonly Row[], sides: readonly SideName[]): Table {
  if (rows.length === 0) return []
  const [fast, apacheKafka] = [sides.indexOf('fast'), sides.indexOf('apache-kafka')]
  const lineOf = ({ name, outcomes }: Row): string[] => {
    const ratio = secondsOf(outcomes[apacheKafka]) / secondsOf(outcomes[fast])
    return [name, ...outcomes.map(textOf), ...(Number.isNaN(ratio) ? [] : [ratio.toFixed(1)])]
  }
  const timed = rows.filter(isTimed)
  const sums = sides.map((_, at) =>
    timed.reduce((sum, row) => sum + secondsOf(row.outcomes[at]), 0),
  )
  const sum: Row = {
    name: `sum of ${timed.length} of ${rows.length} rows`,
    outcomes: sums.map((seconds) => ({ kind: 'timed', seconds })),
  }
  if (timed.length === 0) return rows.map(lineOf)
  const theirs = sums[apacheKafka]
  const ratios = theirs === undefined ? [] : sums.map((ours) => (theirs / ours).toFixed(2))
  return [
    ...[...rows, sum].map(lineOf),
    ...(ratios.length > 1 ? [['apache-kafka / side', ...ratios]] : []),
  ]
}

function textOf(outcome: Outcome): string {
  if (outcome.kind === 'timed') return outcome.seconds.toFixed(3)
  return outcome.kind === 'failed' ? 'failed' : `over ${outcome.limitSeconds}`
}

function notesOf(rows: readonly Row[], sides: readonly SideName[]): string[] {
  return rows
    .filter((row) => !isTimed(row))
    .flatMap(({ name, outcomes }) => [
      `${name} is in no side's sum:`,
      ...outcomes.flatMap((outcome, at) => {
        if (outcome.kind === 'timed') return []
        return outcome.kind === 'failed'
          ? [`  ${sides[at]}: ${outcome.error}`]
          : [`  ${sides[at]}: it had not ended after ${outcome.limitSeconds} s`]
      }),
    ])
}

function idleTable(results: readonly SideResult[]): Table {
  return Object.keys(results[0]?.idle ?? {}).map((client) => [
    client,
    ...results.map(({ idle }) => idle[client]?.toFixed(1) ?? ''),
  ])
}

function firstTestsTable(results: readonly SideResult[]): Table {
  if (results.every(({ firstTests }) => firstTests === undefined)) return []
  const figures: Readonly<Record<string, (tests: FirstTests) => number>> = {
    'first 20': ({ first }) => first.ms,
    'last 20 of 200': ({ later }) => later.ms,
    'first / last': ({ first, later }) => first.ms / later.ms,
    "cluster's CPU, first 20": ({ first }) => first.cpuMs,
    "cluster's CPU, last 20": ({ later }) => later.cpuMs,
  }
  return Object.entries(figures).map(([name, of]) => [
    name,
    ...results.map(({ firstTests }) => (firstTests ? of(firstTests).toFixed(1) : 'not run')),
  ])
}

function linesOf(heading: readonly string[], table: Table): string[] {
  if (table.length === 0) return []
  const rows = [heading, ...table]
  const width = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0))
  return rows.map((row) =>
    row
      .map((text, at) => (at === 0 ? text.padEnd(width(at)) : text.padStart(width(at))))
      .join('  '),
  )
}
