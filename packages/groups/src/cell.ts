// One key of the hard state: the replicated value, and the values of writes in flight, oldest first; most have none.

/** A value and its possible successors; null stands for no value. */
export interface Cell<V> {
  settled: V | null
  pending: { readonly write: number; readonly value: V | null }[] | undefined
}

export function emptyCell<V>(): Cell<V> {
  return { settled: null, pending: undefined }
}

/** Sets the next value: pending if it belongs to a write, settled if it comes from the log. */
export function put<V>(cell: Cell<V>, value: V | null, write: number | undefined): void {
  if (write === undefined) {
    cell.settled = value
  } else {
    cell.pending ??= []
    // A write is atomic, so only its last value for a key counts, however many a request has.
    if (cell.pending.at(-1)?.write === write) cell.pending.pop()
    cell.pending.push({ write, value })
  }
}

/** The value on which the next decision is based. */
export function latest<V>(cell: Cell<V>): V | null {
  const newest = cell.pending?.at(-1)
  return newest === undefined ? cell.settled : newest.value
}

/** The settled value and all that may replace it, oldest first. */
export function candidates<V>(cell: Cell<V>): V[] {
  const values = [cell.settled, ...(cell.pending ?? []).map(({ value }) => value)]
  return values.filter((value) => value !== null)
}

/** The write is replicated. So are all earlier ones in the log, which it overwrites. */
export function settle<V>(cell: Cell<V>, write: number): void {
  const pending = cell.pending ?? []
  const value = pending.findLast((candidate) => candidate.write === write)
  if (value === undefined) return // A later write settled first.
  cell.settled = value.value
  keep(
    cell,
    pending.filter((other) => other.write > write),
  )
}

/** The write is not in the log: drops its value. */
export function revert<V>(cell: Cell<V>, write: number): void {
  keep(
    cell,
    (cell.pending ?? []).filter((other) => other.write !== write),
  )
}

/** Whether the cell has neither a settled nor a pending value. */
export function isBlank(cell: Cell<unknown>): boolean {
  return cell.settled === null && cell.pending === undefined
}

function keep<V>(cell: Cell<V>, pending: NonNullable<Cell<V>['pending']>): void {
  cell.pending = pending.length === 0 ? undefined : pending
}
