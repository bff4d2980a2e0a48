// The parts that the tests of other packages drive.

export { LentClients } from './console/lent-clients.ts'
export { readPage } from './console/records.ts'
export { TrafficSampler } from './console/traffic-sampler.ts'
export { streamHistory } from './control/routes/history-stream.ts'
export { routes } from './control/routes/index.ts'
export { LagClock } from './metrics/lag-clock.ts'
export { RequestMetrics } from './metrics/request-metrics.ts'
export { Samples } from './metrics/samples.ts'
