// The times of requests. Brokers keep histograms since their start; quantiles are of what those have gained lately.

import type { BrokerMeasures } from '@actorlog/broker'
import { type PackedHistogram, quantile, unpack } from '@actorlog/telemetry'
import type { Reading } from './reading.ts'
import type { Buckets, Samples } from './samples.ts'

const REQUESTS = 'kafka_network_requestmetrics'
/** As the JMX exporter writes them. */
const QUANTILES = ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999']
const WINDOW_MS = 60_000
/** Bounds the scrapes that are remembered, however often they come. */
const STEP_MS = 10_000

/** From 64 µs to 34 s. */
export const REQUEST_BUCKETS: Buckets = { from: 6, to: 25, per: 1e6 }

const times = {
  total: ['totaltimems', 'From the read of a request to the write of its response.'],
  queue: ['requestqueuetimems', 'From the read of a request until its connection takes it up.'],
  local: ['localtimems', 'Decoding, handling and encoding in the connection.'],
  remote: [
    'remotetimems',
    'Waiting for other actors: appends, reads, replication, delayed fetches.',
  ],
  responseQueue: [
    'responsequeuetimems',
    'Waiting for earlier responses, and for the end of the turn.',
  ],
  responseSend: ['responsesendtimems', 'The write to the socket.'],
} as const

interface Scraped {
  readonly at: number
  /** By broker, its epoch, request and part. */
  readonly histograms: Map<string, PackedHistogram>
}

/** Remembers earlier scrapes, so that quantiles cover about the last minute. */
export class RequestMetrics {
  #earlier: Scraped[] = []

  add(
    samples: Samples,
    {
      at,
      brokers,
    }: {
      at: Reading['at']
      brokers: readonly Pick<BrokerMeasures, 'brokerId' | 'brokerEpoch' | 'traffic'>[]
    },
  ): void {
    const start = this.#earlier.findLastIndex((scraped) => at - scraped.at >= WINDOW_MS)
    const before = this.#earlier[start]?.histograms
    const histograms = new Map<string, PackedHistogram>()
    for (const { brokerId: broker, brokerEpoch, traffic } of brokers) {
      for (const { request, total, parts } of traffic.requests) {
        const all = unpack(total)
        samples.add(
          `${REQUESTS}_requests_total`,
          'Requests answered.',
          { broker, request },
          all.count,
        )
        if (request === 'Produce') {
          const help = 'From the read of a produce request to the write of its acknowledgement.'
          samples.addHistogram(
            'actorlog_produce_ack_seconds',
            help,
            { broker },
            all,
            REQUEST_BUCKETS,
          )
        }
        for (const [part, packed] of [['total', total] as const, ...parts]) {
          const key = `${broker} ${brokerEpoch} ${request} ${part}`
          histograms.set(key, packed)
          const recent = unpack(packed, before?.get(key))
          if (recent.count === 0) continue
          const [name, help] = times[part]
          for (const q of QUANTILES) {
            const ms = Math.round(quantile(recent, Number(q))) / 1000
            samples.add(`${REQUESTS}_${name}`, help, { broker, request, quantile: q }, ms)
          }
        }
      }
    }
    this.#earlier = this.#earlier.slice(Math.max(0, start))
    if (at - (this.#earlier.at(-1)?.at ?? -Infinity) >= STEP_MS)
      this.#earlier.push({ at, histograms })
  }
}
