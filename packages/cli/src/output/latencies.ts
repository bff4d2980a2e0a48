// Formats throughput and latency: as our own line, as Kafka's, or as JSON.

const bytesPerMegabyte = 1024 * 1024

/** The results of a run. Latencies are in milliseconds. */
export interface Measured {
  readonly records: number
  readonly bytes: number
  readonly seconds: number
  readonly recordsPerSecond: number
  readonly megabytesPerSecond: number
  readonly latencyMs: {
    readonly mean: number
    readonly p50: number
    readonly p95: number
    readonly p99: number
    readonly p999: number
    readonly max: number
  }
}

/** Collects the latencies of one run. */
export class Latencies {
  /** Records by latency, to three digits. Node's histogram takes a call for each record, which a run would measure. */
  readonly #counts = new Map<number, number>()
  #sumMs = 0
  #records = 0
  #bytes = 0

  get records(): number {
    return this.#records
  }

  /** Notes `records` records with the same latency, and `bytes` in all. */
  record(ms: number, bytes: number, records = 1): void {
    const rounded = Number(Math.max(0.001, ms).toPrecision(3))
    this.#counts.set(rounded, (this.#counts.get(rounded) ?? 0) + records)
    this.#sumMs += ms * records
    this.#records += records
    this.#bytes += bytes
  }

  measured(ms: number): Measured {
    const seconds = ms / 1000
    const sorted = [...this.#counts].sort(([a], [b]) => a - b)
    const at = (percentile: number): number => {
      let seen = 0
      for (const [latency, count] of sorted) {
        seen += count
        if (seen >= (this.#records * percentile) / 100) return latency
      }
      return 0
    }
    return {
      records: this.#records,
      bytes: this.#bytes,
      seconds,
      recordsPerSecond: this.#records / seconds,
      megabytesPerSecond: this.#bytes / bytesPerMegabyte / seconds,
      latencyMs: {
        mean: this.#records === 0 ? 0 : this.#sumMs / this.#records,
        p50: at(50),
        p95: at(95),
        p99: at(99),
        p999: at(99.9),
        max: at(100),
      },
    }
  }
}

/** The results in our own format. */
export function measuredLine(measured: Measured): string {
  const { recordsPerSecond, megabytesPerSecond, latencyMs: ms } = measured
  const count = measured.records.toLocaleString('en-US')
  const rate = Math.round(recordsPerSecond).toLocaleString('en-US')
  const spread = `p50 ${short(ms.p50)}  p95 ${short(ms.p95)}  p99 ${short(ms.p99)}  p99.9 ${short(ms.p999)}  max ${short(ms.max)} ms`
  return `${count} records  ${rate} rec/s  ${megabytesPerSecond.toFixed(1)} MB/s  ${spread}\n`
}

/** The results exactly as Kafka's producer-perf-test prints them, for scripts that parse that line. */
export function kafkaLine(measured: Measured): string {
  const { records, recordsPerSecond, megabytesPerSecond, latencyMs: ms } = measured
  const whole = (value: number): string => String(Math.round(value))
  return (
    `${records} records sent, ${recordsPerSecond.toFixed(1)} records/sec ` +
    `(${megabytesPerSecond.toFixed(2)} MB/sec), ${ms.mean.toFixed(2)} ms avg latency, ` +
    `${ms.max.toFixed(2)} ms max latency, ${whole(ms.p50)} ms 50th, ${whole(ms.p95)} ms 95th, ` +
    `${whole(ms.p99)} ms 99th, ${whole(ms.p999)} ms 99.9th.\n`
  )
}

function short(ms: number): string {
  return ms < 10 ? ms.toFixed(2) : ms.toFixed(1)
}
