// A measured cell beside its bound, and as a line of text.
import type { CellResult } from './cell.ts'
import { FAULT_RATIO } from './conditions.ts'
import type { Meter } from './load.ts'

/** One cell, as `--json` prints it. */
export interface Row extends CellResult {
  readonly load: string
  readonly condition: string
  readonly meter: Meter
  /** Left out for a plain cell. */
  readonly boundMs?: number
}

const WIDTHS = [10, 21, 8, -11, -10, -8]

/** A load that has failed is one too. */
export function isFault({ ms, boundMs = Number.POSITIVE_INFINITY, share }: Row): boolean {
  return ms === undefined || share !== undefined || ms > FAULT_RATIO * boundMs
}

function aligned(cells: readonly string[]): string {
  const pad = (text: string, width = 0): string =>
    width < 0 ? text.padStart(-width) : text.padEnd(width)
  return cells
    .map((text, at) => pad(text, WIDTHS[at]))
    .join(' ')
    .trimEnd()
}

export const HEADING: string = aligned(['load', 'condition', 'meter', 'ms', 'bound', 'ratio'])

export function lineOf(row: Row): string {
  const { load, condition, meter, ms, boundMs, share, error, warnings } = row
  const above = share === undefined ? '' : '>'
  const number = (value: number | undefined): string =>
    value?.toLocaleString('en-US', { maximumSignificantDigits: 3 }) ?? ''
  const ratio = ms === undefined || boundMs === undefined ? '' : above + (ms / boundMs).toFixed(2)
  const notes = [
    isFault(row) ? ' FAULT' : '',
    share === undefined ? '' : `given up at ${number(100 * share)} %`,
    error ?? '',
  ]
  const line = aligned([
    load,
    condition,
    meter,
    above + number(ms),
    number(boundMs),
    ratio,
    ...notes,
  ])
  return [line, ...warnings.map((warning) => `    warning: ${warning}`)].join('\n')
}
