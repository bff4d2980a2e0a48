// Checks one line of a runner: a line of ours, or an event of `go test -json`. Fields that are not known are ignored.
import { type SpanLine, TEST_RESULTS } from '../reporters/span-line.ts'
import type { GoEvent } from './go-events.ts'

const ID_LENGTH_MAX = 1_000

type Fields = Readonly<Record<string, unknown>>

/** Undefined for any other text. */
export function parseLine(text: string): SpanLine | GoEvent | undefined {
  if (!text.trimStart().startsWith('{')) return undefined
  let fields: Fields
  try {
    fields = JSON.parse(text)
  } catch {
    return undefined
  }
  return 'Action' in fields ? goEventOf(fields) : spanLineOf(fields)
}

function spanLineOf(fields: Fields): SpanLine | undefined {
  const { event, time, name } = fields
  const id = idOf(fields['id'])
  if (id === undefined || typeof time !== 'number' || !Number.isFinite(time)) return undefined
  if (event === 'begin' && typeof name === 'string') {
    const alias = typeof fields['alias'] === 'string' ? fields['alias'] : undefined
    return { event, id, time, name, alias, parent: idOf(fields['parent']) }
  }
  const result = TEST_RESULTS.find((it) => it === fields['result'])
  if (event !== 'end' || result === undefined) return undefined
  const [suite, retryOf] = [fields['suite'] === true, idOf(fields['retryOf'])]
  const earliest = typeof fields['earliest'] === 'number' ? fields['earliest'] : undefined
  return { event, id, time, result, suite, retryOf, earliest }
}

function idOf(value: unknown): string | undefined {
  const id = typeof value === 'number' ? String(value) : value
  return typeof id === 'string' && id.length <= ID_LENGTH_MAX ? id : undefined
}

function goEventOf({ Action, Time, Package, Test, Elapsed }: Fields): GoEvent | undefined {
  if (typeof Action !== 'string') return undefined
  const time = typeof Time === 'string' ? Date.parse(Time) : Number.NaN
  return {
    action: Action,
    time: Number.isNaN(time) ? undefined : time,
    package: typeof Package === 'string' ? Package : '',
    test: typeof Test === 'string' ? Test : undefined,
    elapsedMs: typeof Elapsed === 'number' ? Elapsed * 1_000 : undefined,
  }
}
