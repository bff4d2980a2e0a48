// Formats the results of hunts for people: a line for each mutant, and the conclusions.
import type { Hunted } from './hunt.ts'

const WIDTHS = [4, 8, 9, 7, 5, 7, 6, 10, 6, 5]
const HEADS = 'id class found checker seeds seconds faults operations replay clean'.split(' ')

/** The table's header. */
export const TITLE: string = lineOf(HEADS, 'mutant')

/** The line for one hunt. */
export function rowOf({ mutant, seeds, ms, found }: Hunted): string {
  const first = [mutant.id, mutant.class]
  const cost = [String(seeds), (ms / 1000).toFixed(1)]
  if (found === undefined) return lineOf([...first, 'not found', '', ...cost], mutant.summary)
  const size = [String(found.faults), `${found.operations} of ${found.operationsInRun}`]
  const proof = [`${found.replays}/3`, found.isCleanWithout ? 'yes' : 'no']
  const cells = [...first, 'found', found.checker, ...cost, ...size, ...proof]
  return `${lineOf(cells, mutant.summary)}\n     ${found.sentence}`
}

/** The overall result: a reported harmless change or an unproven find counts as a failure. */
export function verdictOn(hunts: readonly Hunted[]): {
  readonly sentences: readonly string[]
  readonly isFine: boolean
} {
  const harmless = hunts.filter(({ mutant }) => mutant.class === 'harmless')
  const planted = hunts.filter(({ mutant }) => mutant.class !== 'harmless')
  const accused = harmless.filter(({ found }) => found !== undefined)
  const proven = planted.filter(({ found }) => found?.replays === 3 && found.isCleanWithout)
  const missed = planted.filter((each) => !proven.includes(each))
  const seconds = proven.map(({ ms }) => ms / 1000).sort((a, b) => a - b)
  const median = seconds[Math.floor(seconds.length / 2)]?.toFixed(1) ?? '-'
  return {
    sentences: [
      `${proven.length} of ${planted.length} planted bugs found, median ${median} s`,
      `${accused.length} of ${harmless.length} harmless changes reported`,
    ],
    isFine: accused.length === 0 && missed.every(({ mutant }) => mutant.class === 'hard'),
  }
}

function lineOf(cells: readonly string[], last: string): string {
  return [...WIDTHS.map((width, at) => (cells[at] ?? '').padEnd(width)), last].join(' ')
}
