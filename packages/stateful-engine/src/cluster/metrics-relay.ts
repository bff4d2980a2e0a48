// Brings the metrics of worker threads to the SDK of the main thread. An exporter that is scraped, as Prometheus's is,
// has one port, and so can serve only one thread.
import {
  addGaugeSource,
  type BufferedSeries,
  type ClientDoors,
  collectGauges,
  GAUGE_TIMEOUT_MS,
  MetricsBuffer,
  openTelemetry,
  type PartitionGauges,
  redirectMetrics,
} from '@actorlog/client'
import type { Thread } from '@actorlog/runtime/actors'
import { MAIN } from './socket-relay.ts'

const JOINED = 'metrics.joined'
const SERIES = 'metrics.series'
const COLLECT = 'metrics.collect'
const GAUGES = 'metrics.gauges'
/** A worker itself may wait that long for a broker. */
const COLLECT_TIMEOUT_MS = GAUGE_TIMEOUT_MS + 500

/** For a worker. */
export function relayMetrics(thread: Thread, { timer }: Pick<ClientDoors, 'timer'>): void {
  const buffer = new MetricsBuffer((series) => thread.notify(MAIN, SERIES, series), timer)
  redirectMetrics(buffer)
  thread.serve(COLLECT, async (_, id: number) => {
    const gauges = await collectGauges()
    buffer.flush()
    thread.notify(MAIN, GAUGES, id, gauges)
  })
  thread.onClose(async () => buffer.flush())
  thread.notify(MAIN, JOINED, thread.index)
}

/** For the main thread. Each collection asks the workers; the gauges of one that does not answer are unknown. */
export function serveMetrics(main: Thread, { timer }: Pick<ClientDoors, 'timer'>): void {
  const workers = new Set<number>()
  const waiting = new Map<number, (gauges: PartitionGauges[]) => void>()
  let lastId = 0
  const gaugesOf = (worker: number) =>
    new Promise<PartitionGauges[]>((resolve) => {
      const id = ++lastId
      const end = (gauges: PartitionGauges[]): void => {
        cancel()
        waiting.delete(id)
        resolve(gauges)
      }
      const cancel = timer(COLLECT_TIMEOUT_MS, () => end([]))
      waiting.set(id, end)
      main.notify(worker, COLLECT, id)
    })
  main.serve(JOINED, (_, worker: number) => void workers.add(worker))
  main.onThreadDied((worker) => workers.delete(worker))
  main.serve(GAUGES, (_, id: number, gauges: PartitionGauges[]) => waiting.get(id)?.(gauges))
  main.serve(SERIES, (_, series: BufferedSeries[]) => {
    const metrics = openTelemetry()?.metrics
    if (metrics !== undefined) MetricsBuffer.replay(series, metrics)
  })
  const remove = addGaugeSource(async () => (await Promise.all([...workers].map(gaugesOf))).flat())
  main.onClose(async () => {
    remove()
    for (const end of waiting.values()) end([])
  })
}
