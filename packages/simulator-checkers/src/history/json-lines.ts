// Histories as text: one JSON object per line, with a header first. Reading a written history restores it exactly.
import { assert } from '@actorlog/assert'
import type { Plan } from '@actorlog/chaos/plan'
import type { Operation, SendOperation } from './operation.ts'

/** The version of the format. */
export const HISTORY_VERSION = 1

/** The first line: what is needed to interpret the others. */
export interface HistoryHeader {
  readonly history: typeof HISTORY_VERSION
  readonly name: string
  readonly seed: string
  /** Virtual or real time, in µs since the start. */
  readonly clock: 'virtual' | 'real'
}

/** The header of a run of this plan. */
export function headerOf({ name, seed }: Plan, clock: HistoryHeader['clock']): HistoryHeader {
  return { history: HISTORY_VERSION, name, seed, clock }
}

/** Lines, each without its end. */
export function* toJsonLines(
  header: HistoryHeader,
  operations: readonly Operation[],
): Generator<string> {
  yield JSON.stringify(header)
  for (const operation of operations) yield JSON.stringify(operation)
}

/** Reads the output of `toJsonLines`; throws a SyntaxError with the number of an invalid line. */
export function fromJsonLines(text: string): {
  readonly header: HistoryHeader
  readonly operations: readonly Operation[]
} {
  const [first, ...lines] = text.split('\n').filter((line) => line !== '')
  const header = parsed(first ?? '', 1) as HistoryHeader
  if (header.history !== HISTORY_VERSION)
    throw new SyntaxError(`line 1: a history of version ${HISTORY_VERSION} begins with its header`)
  const operations = lines.map((line, i) => {
    // JSON omits undefined fields, but operations have all of them.
    const read = parsed(line, i + 2) as Operation
    const absent: Partial<SendOperation> = { error: undefined }
    if (read.f === 'send') Object.assign(absent, { session: undefined })
    return { ...absent, ...read } as Operation
  })
  const misplaced = operations.findIndex(({ index }, i) => index !== i)
  if (misplaced !== -1) throw new SyntaxError(`line ${misplaced + 2}: operations have an order`)
  return { header, operations }
}

function parsed(line: string, number: number): unknown {
  try {
    const value: unknown = JSON.parse(line)
    assert(typeof value === 'object' && value !== null, 'a line is an object')
    return value
  } catch (cause) {
    throw new SyntaxError(`line ${number} is no line of a history`, { cause })
  }
}
