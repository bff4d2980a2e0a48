// Acknowledgements as members send them, and the checks that need no state.

/** Kafka's acknowledge types. `gap` says that an acquired offset holds no record for the application. */
export const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

/** Acknowledgements of consecutive offsets: one type for all of them, or one for each. */
export interface AcknowledgementBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly acknowledgeTypes: readonly number[]
}

/** Consecutive offsets with one type. */
export interface AcknowledgementRun {
  readonly firstOffset: number
  lastOffset: number
  readonly type: number
}

/** Whether the batches are ascending and well-formed. Only a request that announces it may renew locks. */
export function areValid(batches: readonly AcknowledgementBatch[], mayRenew: boolean): boolean {
  const typeMax = mayRenew ? acknowledgeTypes.renew : acknowledgeTypes.reject
  let previous = -1
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    if (firstOffset > lastOffset || firstOffset < previous) return false
    if (types.length !== 1 && types.length !== lastOffset - firstOffset + 1) return false
    if (types.some((type) => type < 0 || type > typeMax)) return false
    previous = lastOffset
  }
  return true
}

/** The runs of a valid batch. */
export function runsOf(batch: AcknowledgementBatch): AcknowledgementRun[] {
  const runs: AcknowledgementRun[] = []
  for (const [index, type] of batch.acknowledgeTypes.entries()) {
    const last = runs.at(-1)
    if (last?.type === type) continue
    const firstOffset = batch.firstOffset + index
    if (last !== undefined) last.lastOffset = firstOffset - 1
    runs.push({ firstOffset, lastOffset: batch.lastOffset, type })
  }
  return runs
}
