// Fits the report of a pass into one screen of a terminal.

import {
  type ApplicationReport,
  passSummary,
  verdictLine,
  WHOLE_REPORT_HINT,
} from '@actorlog/chaos-run'
import { printable } from '@actorlog/user-io/text'

const ROWS_MAX = 20
const LABEL_WIDTH = 13
const COLUMNS_MIN = 40
/** A longer verdict only points to what was not tried. */
const VERDICT_ROWS_MAX = 2

/** The last line is the verdict. A text that is cut ends with an ellipsis, and texts that are left out are counted. */
export function summaryLines(report: ApplicationReport, terminalColumns: number): string[] {
  const columns = Math.max(COLUMNS_MIN, terminalColumns)
  const verdict = verdictOf(report, columns)
  const end = [WHOLE_REPORT_HINT, '', verdict]
  const room = ROWS_MAX - (end.length - 1) - Math.ceil(verdict.length / columns)
  const sections = passSummary(report)
  const counts = shares(
    sections.map(({ items }) => items.length),
    room,
  )
  const texts = sections.flatMap(({ label, items }, at) =>
    firstItems(items, counts[at] ?? 1).map((text, index) => ({
      label: index === 0 ? `${label}:` : '',
      rows: wrapped(printable(text), columns - LABEL_WIDTH - 1),
    })),
  )
  const heights = shares(
    texts.map(({ rows }) => rows.length),
    room,
  )
  const lines = texts.flatMap(({ label, rows }, at) =>
    rows.slice(0, heights[at]).map((row, index, shown) => {
      const isCut = index === shown.length - 1 && shown.length < rows.length
      return `${(index === 0 ? label : '').padEnd(LABEL_WIDTH)}${row}${isCut ? '…' : ''}`
    }),
  )
  return [...lines, ...end]
}

function verdictOf(report: ApplicationReport, columns: number): string {
  const whole = printable(verdictLine(report))
  if (report.untried.length === 0 || whole.length <= VERDICT_ROWS_MAX * columns) return whole
  return printable(verdictLine({ ...report, untried: ['see above'] }))
}

/** Takes from the largest until the sum fits, and of equal sizes from the first, since the gaps come last. */
function shares(sizes: readonly number[], room: number): number[] {
  const left = sizes.map((size) => Math.max(1, Math.min(size, room)))
  while (left.reduce((sum, each) => sum + each, 0) > Math.max(room, left.length)) {
    const largest = Math.max(...left)
    left[left.indexOf(largest)] = largest - 1
  }
  return left
}

function firstItems(items: readonly string[], count: number): readonly string[] {
  if (items.length <= count) return items
  return [...items.slice(0, count - 1), `and ${items.length - count + 1} more`]
}

/** Breaks at spaces, and indents the further rows. */
function wrapped(text: string, width: number): string[] {
  const most = width - 2
  const rows = text.match(new RegExp(`\\S.{0,${most - 1}}(?= |$)|\\S{${most}}`, 'gu')) ?? []
  return rows.map((row, at) => (at === 0 ? row : `  ${row}`))
}
