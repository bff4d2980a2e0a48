// Follows the ids in a store by reading all of them again and again.

import type { Row } from '../../tap/final-logs.ts'

const ROWS_MAX = 400_000
/** Starting a command holds up the brokers in this thread, so reads leave gaps of several times their length. */
const GAP_FACTOR = 4
const GAP_MS = { min: 400, max: 3_000 }

/** Resolves to the rows, or to the reason why they are unknown. Unless it is the final read, a recent result may do. */
export type StoreReader = (isFinal: boolean) => Promise<readonly Row[] | string>

/** A reader of the rows beyond the `earlier` ones, each with the time at which it appeared. One read runs at a time. */
export function followStore(
  earlier: readonly string[],
  read: () => Promise<readonly string[] | string>,
  now: () => number,
): StoreReader {
  const before = countsOf(earlier)
  const known = new Map<string, Row>()
  let absentMs = 0
  let dueMs = Number.NEGATIVE_INFINITY
  let last: ReturnType<StoreReader> = Promise.resolve([])
  const next = async (): Promise<readonly Row[] | string> => {
    const startMs = now()
    const ids = await read()
    dueMs = now() + Math.min(GAP_MS.max, Math.max(GAP_MS.min, GAP_FACTOR * (now() - startMs)))
    if (typeof ids === 'string') return ids
    const rows: Row[] = []
    const counts = countsOf(ids)
    for (const [id, count] of counts)
      for (let copy = before.get(id) ?? 0; copy < count; copy++) {
        const name = `${copy} ${id}`
        const row = known.get(name) ?? {
          key: Buffer.from(id),
          value: null,
          headers: [],
          absentMs,
          seenMs: now(),
        }
        if (known.set(name, row).size > ROWS_MAX)
          return `a store has got more than ${ROWS_MAX} rows`
        rows.push(row)
      }
    absentMs = startMs
    const gone = [...known.values()].filter(({ key }) => !counts.has(String(key)))
    return [
      ...rows.sort((a, b) => a.seenMs - b.seenMs),
      ...gone.map((it): Row => ({ ...it, isGone: true })),
    ]
  }
  return (isFinal) => {
    last = last.then((rows) => (isFinal || now() >= dueMs ? next() : rows))
    return last
  }
}

function countsOf(ids: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1)
  return counts
}
