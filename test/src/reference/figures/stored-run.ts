// One file of bench/results, and its figures as text. bench/src/quoted/results.ts writes those files.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../style/repository.ts'

export const NOT_LEVEL = '`NOT LEVEL`'
/** Rounds differ too much for a third digit of a ratio. */
const RATIO_DIGITS = 2
const FIGURE_DIGITS = 3

interface Reading {
  readonly unit: string
  readonly median: number
  readonly min: number
  readonly max: number
  readonly isLevel?: false
}

/** The fields that the pages use. */
interface Result {
  readonly version: string
  readonly command: string
  readonly against: readonly string[]
  readonly packages?: readonly string[]
  readonly seconds: number
  readonly machine: { readonly cpu: string; readonly cores: number; readonly node: string }
  readonly readings: Readonly<Record<string, Reading>>
  readonly ratios: Readonly<Record<string, Reading>>
  readonly untimed?: readonly string[]
  readonly warmUps?: Readonly<Record<string, { readonly loadedSeconds: number }>>
}

export class StoredRun {
  readonly entry: string
  readonly result: Result

  static read(entry: string): StoredRun {
    const path = join(ROOT, 'bench/results', `${entry}.json`)
    if (!existsSync(path)) throw new Error(`${path} is missing: npm run bench -- --store ${entry}`)
    return new StoredRun(entry, JSON.parse(readFileSync(path, 'utf8')))
  }

  constructor(entry: string, result: Result) {
    this.entry = entry
    this.result = result
  }

  get machine(): string {
    const { cores, cpu, node } = this.result.machine
    return `${cores} cores of ${cpu} with Node ${node.replace(/^v/, '')}`
  }

  has(name: string): boolean {
    return name in this.result.readings
  }

  figure(name: string): string {
    const reading = this.#find('readings', name)
    return marked(medianOf(reading, FIGURE_DIGITS), reading)
  }

  range(name: string): string {
    const reading = this.#find('readings', name)
    return marked(`${rangeOf(reading, FIGURE_DIGITS)} ${reading.unit}`, reading)
  }

  ratio(name: string, other: string): string {
    const reading = this.#find('ratios', name)
    return marked(`${medianOf(reading, RATIO_DIGITS)} ${other}`, reading)
  }

  ratioRange(name: string, other: string): string {
    return `${rangeOf(this.#find('ratios', name), RATIO_DIGITS)} × ${other}`
  }

  ratioWithRange(name: string): string {
    const reading = this.#find('ratios', name)
    return marked(`${medianOf(reading, RATIO_DIGITS)} (${rangeOf(reading, RATIO_DIGITS)})`, reading)
  }

  #find(kind: 'readings' | 'ratios', name: string): Reading {
    const reading = this.result[kind][name]
    if (reading === undefined) throw new Error(`${this.entry}.json has no figure "${name}"`)
    return reading
  }
}

function marked(text: string, { isLevel }: Reading): string {
  return isLevel === false ? `${text} ${NOT_LEVEL}` : text
}

function medianOf({ median, unit }: Reading, digits: number): string {
  return `${numberOf(median, digits)} ${unit}`
}

function rangeOf({ min, max }: Reading, digits: number): string {
  return `${numberOf(min, digits)} to ${numberOf(max, digits)}`
}

function numberOf(value: number, digits: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: digits })
}
