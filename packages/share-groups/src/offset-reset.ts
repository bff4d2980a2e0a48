// share.auto.offset.reset as a query for an offset.

/** The special timestamps of ListOffsets. */
export const LATEST_TIMESTAMP = -1
const EARLIEST_TIMESTAMP = -2

const DURATION = /^by_duration:P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d*)?)S)?)?$/i
const UNITS_MS = [86_400_000, 3_600_000, 60_000, 1000]

/** The timestamp at which a group without a start offset begins. */
export function resetTimestamp(autoOffsetReset: string, timestamp: number): number {
  if (autoOffsetReset.toLowerCase() === 'earliest') return EARLIEST_TIMESTAMP
  const parts = DURATION.exec(autoOffsetReset)
  if (parts === null) return LATEST_TIMESTAMP
  const durationMs = UNITS_MS.reduce(
    (sum, ms, index) => sum + ms * Number(parts[index + 1] ?? 0),
    0,
  )
  return Math.max(0, Math.floor(timestamp - durationMs))
}
