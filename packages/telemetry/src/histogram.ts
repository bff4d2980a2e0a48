// A log-linear histogram: each power of two is divided into 8 equal buckets. This covers 0 to 2^32 - 1 with a relative
// error of at most 1/8, in 240 buckets.
import { assert } from '@actorlog/assert'

const SUB_BITS = 3
const SUB_BUCKETS = 1 << SUB_BITS
/** Buckets of every histogram. */
export const BUCKETS: number = (32 - SUB_BITS) * SUB_BUCKETS + SUB_BUCKETS
/** Larger values count as this one. */
export const VALUE_MAX = 0xffff_ffff

/** Observes non-negative integers in any unit. */
export class Histogram {
  readonly #buckets = new Float64Array(BUCKETS)
  #count = 0
  #sum = 0

  /** Counts one value; fractions are truncated, values outside the range are clamped. */
  observe(value: number): void {
    const whole = value > 0 ? Math.min(Math.floor(value), VALUE_MAX) : 0
    const bucket = bucketOf(whole)
    this.#buckets[bucket] = (this.#buckets[bucket] ?? 0) + 1
    this.#sum += whole
    this.#count += 1
  }

  /** Reads the current numbers. */
  read(): HistogramSnapshot {
    return { count: this.#count, sum: this.#sum, buckets: this.#buckets.slice() }
  }
}

/** A histogram for its own thread only. */
export function localHistogram(): Histogram {
  return new Histogram()
}

/** A snapshot of a histogram. */
export interface HistogramSnapshot {
  readonly count: number
  readonly sum: number
  readonly buckets: Float64Array
}

/** Merges snapshots, of several threads or several labels. */
export function mergeHistograms(snapshots: readonly HistogramSnapshot[]): HistogramSnapshot {
  const buckets = new Float64Array(BUCKETS)
  let sum = 0
  for (const snapshot of snapshots) {
    sum += snapshot.sum
    for (let i = 0; i < BUCKETS; i++) {
      buckets[i] = (buckets[i] as number) + (snapshot.buckets[i] as number)
    }
  }
  return { count: buckets.reduce((total, bucket) => total + bucket, 0), sum, buckets }
}

/** A snapshot as plain data, without its empty buckets. */
export interface PackedHistogram {
  readonly sum: number
  readonly buckets: readonly (readonly [bucket: number, count: number])[]
}

export function pack({ sum, buckets }: HistogramSnapshot): PackedHistogram {
  const filled: [number, number][] = []
  buckets.forEach((count, bucket) => {
    if (count > 0) filled.push([bucket, count])
  })
  return { sum, buckets: filled }
}

/** The snapshot of `packed`; with `earlier`, of the values that the same histogram has observed since. */
export function unpack(packed: PackedHistogram, earlier?: PackedHistogram): HistogramSnapshot {
  const buckets = new Float64Array(BUCKETS)
  for (const [bucket, count] of packed.buckets) buckets[bucket] = count
  for (const [bucket, count] of earlier?.buckets ?? []) {
    buckets[bucket] = (buckets[bucket] as number) - count
  }
  const count = buckets.reduce((total, bucket) => total + bucket, 0)
  return { count, sum: packed.sum - (earlier?.sum ?? 0), buckets }
}

/** The value below which the share `q` (0 to 1) of all values lies; NaN without values. */
export function quantile(snapshot: HistogramSnapshot, q: number): number {
  assert(q >= 0 && q <= 1, 'a quantile lies between 0 and 1')
  if (snapshot.count === 0) return Number.NaN
  const rank = Math.max(q * snapshot.count, 1)
  let below = 0
  for (let i = 0; i < BUCKETS; i++) {
    const here = snapshot.buckets[i] as number
    if (here > 0 && below + here >= rank) {
      const width = bucketStart(i + 1) - bucketStart(i)
      // A bucket of width 1 has a single value; in others the values are assumed to be evenly distributed.
      return bucketStart(i) + (width === 1 ? 0 : (width * (rank - below)) / here)
    }
    below += here
  }
  return VALUE_MAX
}

/** Number of values below `limit`; exact if it is a power of two. */
export function countBelow(snapshot: HistogramSnapshot, limit: number): number {
  let count = 0
  for (let i = 0; i < BUCKETS && bucketStart(i + 1) <= limit; i++) {
    count += snapshot.buckets[i] as number
  }
  return count
}

/** The bucket of a whole number up to 2^32 - 1. */
export function bucketOf(value: number): number {
  if (value < SUB_BUCKETS) return value
  const exponent = 31 - Math.clz32(value)
  const within = (value >>> (exponent - SUB_BITS)) & (SUB_BUCKETS - 1)
  return (exponent - SUB_BITS + 1) * SUB_BUCKETS + within
}

/** The smallest value of a bucket. */
export function bucketStart(bucket: number): number {
  if (bucket < SUB_BUCKETS) return bucket
  const exponent = Math.floor(bucket / SUB_BUCKETS) + SUB_BITS - 1
  return (SUB_BUCKETS + (bucket % SUB_BUCKETS)) * 2 ** (exponent - SUB_BITS)
}
