// OpenTelemetry on the threads of a system. Each thread has its own SDK; one without passes the context of a message
// on unchanged.
import { type ClientDoors, openTelemetry } from '@actorlog/client'
import type { Thread } from '@actorlog/runtime/actors'
import { MAIN } from './socket-relay.ts'

export { type TraceHeaders, traceIn } from '@actorlog/client'

const NO_SDK = 'telemetry.missing'
/** How long a worker's end waits for its exporters. */
const FLUSH_TIMEOUT_MS = 2000

/** Has the main thread call `warn`, once, if it has an SDK and a worker that runs a partition has none. */
export function watchWorkerSdks(
  main: Thread,
  relaysMetrics: boolean,
  warn: (message: string) => void,
): void {
  let hasWarned = false
  main.serve(NO_SDK, () => {
    const telemetry = openTelemetry()
    const lacksMetrics = telemetry?.metrics !== undefined && !relaysMetrics
    if (hasWarned || (telemetry?.tracer === undefined && !lacksMetrics)) return
    hasWarned = true
    warn(
      `OpenTelemetry runs on the main thread only, so the handlers on worker threads make no spans${lacksMetrics ? ' or metrics' : ''}. Start the SDK with "node --import", or use "workers: 0".`,
    )
  })
}

/** For a thread that begins to run a partition. */
export function reportMissingSdk(thread: Thread): void {
  if (thread.index !== MAIN && openTelemetry()?.hasSdk !== true) thread.notify(MAIN, NO_SDK)
}

/** A worker is ended without an event on which the application could do this. */
export async function flushTelemetry(doors: ClientDoors): Promise<void> {
  const telemetry = openTelemetry()
  if (telemetry === undefined) return
  await new Promise<void>((resolve) => {
    const cancel = doors.timer(FLUSH_TIMEOUT_MS, resolve)
    void telemetry.flush().finally(cancel).then(resolve, resolve)
  })
}
