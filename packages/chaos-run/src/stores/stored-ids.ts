// Reads ids or a total in what a database's client prints: psql, sqlite3, mysql and redis-cli, plain or as a table.

import { stripVTControlCharacters } from 'node:util'

/** Above, below or within a table: `-----`, `+---+`, `|---|`, `├───┤`. */
const RULE = /^[\s+|:┌┐└┘├┤┬┴┼╭╮╰╯╞╡╪]*[-─═]{2,}[-─═\s+|:┌┐└┘├┤┬┴┼╭╮╰╯╞╡╪]*$/
const COUNT = /^\((\d+) ?\p{L}+\)$|^(\d+) rows? in set\b/u
const NOTHING = /^(\(empty (array|set|list or set)\)|\(nil\)|NULL|Empty set\b.*|Time: [\d.]+ ms.*)$/
/** redis-cli prints an error as a result, and exits with 0. */
const ERROR =
  /^(\(error\) |(ERR|WRONGTYPE|NO(AUTH|PERM)|LOADING|MOVED|ASK|BUSY|TRYAGAIN|[A-Z]+DOWN) |ERROR\b)/
const REFUSED: readonly (readonly [RegExp, string])[] = [
  [ERROR, 'an error'],
  [/^(-\[ RECORD|\*{3,} \d+\. row)/, 'each field on a line of its own'],
  [/^[[{]/, 'JSON'],
  [/^\(integer\) /, 'a count'],
  [/[\0\uFFFD]/, 'text that is not UTF-8'],
]
/** Its output is a cursor and one page. */
const SCAN = /redis-cli\s(.*\s)?[shz]?scan\s/i
const COLUMNS = /[|│\t,]| {2}/
const SHOWN_MAX = 80

/** Throws if the output is not one id on each line; the message is a clause. */
export function storedIds(output: string, command = ''): string[] {
  if (SCAN.test(command) && !/\$|\|/.test(command.replace(/.*scan\s/i, '')))
    throw new Error('SCAN prints only one page of the ids; use --scan, SMEMBERS or HKEYS')
  const all = stripVTControlCharacters(output)
    .split(/\r\n?|\n/)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !NOTHING.test(line))
  const [, rows, inSet] = COUNT.exec(all.at(-1) ?? '') ?? []
  const count = rows ?? inSet
  const lines = count === undefined ? all : all.slice(0, -1)
  const isBoxed = RULE.test(lines[0] ?? '') && lines.filter((line) => RULE.test(line)).length < 3
  const ruleAt = isBoxed ? -1 : lines.findIndex((line, at) => at > 0 && at < 3 && RULE.test(line))
  for (const [pattern, what] of REFUSED) {
    const line = lines.find((each) => pattern.test(each))
    if (line !== undefined) throw refusal(what, line)
  }
  const cells = lines
    .slice(ruleAt + 1)
    .filter((line) => !RULE.test(line))
    .map(cellOf)
  const wide = cells.find((cell) => COLUMNS.test(cell))
  if (wide !== undefined) throw refusal('several columns', wide)
  // Without a rule, only the count, the query or the lack of any digit tells the name of a column from an id.
  const isAsked = /^[a-z_]/i.test(cells[0] ?? '') && command.split(/\W+/).includes(cells[0] ?? '')
  const isNamed = (cell: string): boolean => !/\d/.test(cell)
  const hasHeader =
    count === undefined
      ? isAsked || cells.findLastIndex(isNamed) === 0
      : cells.length === Number(count) + 1
  if (ruleAt < 0 && hasHeader && cells.length === 1 && / .* /.test(cells[0] ?? ''))
    throw refusal('a message', cells[0] ?? '')
  const ids = ruleAt < 0 && hasHeader ? cells.slice(1) : cells
  if (count !== undefined && ids.length > Number(count))
    throw refusal(`${ids.length} lines for ${count} rows`, ids[0] ?? '')
  const limit = /\blimit\s+(\d+)[\s;'"]*$/i.exec(command)?.[1]
  if (ids.length >= Number(limit))
    throw new Error(`it printed all ${limit} rows that its LIMIT allows, so others may be hidden`)
  return ids.filter((id) => id !== '' && id !== 'NULL')
}

/** Throws if the output is not one number; the message is a clause. The sum of no rows is 0. */
export function storedTotal(output: string): number {
  const cells = stripVTControlCharacters(output)
    .split(/\r\n?|\n/)
    .map((line) => line.trim())
    .filter((line) => !RULE.test(line) && !COUNT.test(line))
    .map((line) => cellOf(line.replace(/^\((integer|double)\) /, '')))
    .filter((cell) => cell !== '' && !NOTHING.test(cell))
  // A word alone, such as ERROR, heads nothing.
  const isHeader =
    /\n./s.test(output) &&
    /^[a-z_?]([^\s(]*|\w*\(.*\))$/i.test(cells[0] ?? '') &&
    !/^(nan|undefined|infinity)$/i.test(cells[0] ?? '')
  const [cell = '0', more] = cells.slice(isHeader ? 1 : 0)
  const digits = cell.replace(/^(-?)[$€£]/, '$1').replace(/,(?=\d{3}(,|\.|$))/g, '')
  const shown = JSON.stringify(cells.join('\n').slice(0, SHOWN_MAX))
  if (more !== undefined || !/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(digits))
    throw new Error(`it printed ${shown}, and not one number`)
  if (Math.abs(Number(digits)) > Number.MAX_SAFE_INTEGER)
    throw new Error(`it printed ${shown}, which is too large to be compared exactly`)
  return Number(digits)
}

function cellOf(line: string): string {
  const bare = line.replace(/^[|│]\s*(.*?)\s*[|│]$/, '$1').replace(/^\d+[)~] /, '')
  return /^(["'])(.*)\1$/.exec(bare)?.[2] ?? bare
}

function refusal(what: string, line: string): Error {
  const shown = JSON.stringify(line.slice(0, SHOWN_MAX))
  return new Error(`it printed ${what}, and not one id on each line: ${shown}`)
}
