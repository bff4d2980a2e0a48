// Formats tables like Kafka's tools and kubectl: uppercase headings, two spaces between columns, no borders.

import type { Size } from '@actorlog/operations/partitions'
import { printable } from '@actorlog/user-io/text'

/** Aligns rows under their headings; truncates lines to `columns`, which is given only for terminals. */
export function table(
  heads: readonly string[],
  rows: readonly (readonly (string | number | bigint)[])[],
  columns?: number,
): string {
  const cells = [heads, ...rows.map((row) => row.map((cell) => printable(String(cell))))]
  const widths = heads.map((_, at) =>
    cells.reduce((most, row) => Math.max(most, row[at]?.length ?? 0), 0),
  )
  const lines = cells.map((row) => {
    const line = row.map((cell, at) => cell.padEnd(widths[at] as number)).join('  ')
    return cut(line.trimEnd(), columns)
  })
  return `${lines.join('\n')}\n`
}

/** A number of records that may be unknown, or only an upper bound. */
export function countCell(count: bigint | undefined, isUpperBound = false): string {
  return count === undefined ? '-' : `${isUpperBound ? '<=' : ''}${count}`
}

/** A number of bytes that may be unknown, or only a lower bound. */
export function sizeCell({ sizeBytes, isSizeLowerBound }: Partial<Size>): string {
  return `${isSizeLowerBound ? '>=' : ''}${sizeBytes ?? '-'}`
}

function cut(line: string, columns: number | undefined): string {
  // A terminal that does not know its size, as in CI or `docker run -t`, reports 0.
  return columns === undefined || columns <= 0 ? line : line.slice(0, columns)
}
