// Reports the counters of a system's view to OpenTelemetry.
import { openTelemetry } from '@actorlog/client'
import type { DefinitionView, SystemView, ThreadView } from '@actorlog/runtime/actors'

type Instrument<Of> = readonly [
  kind: 'createObservableGauge' | 'createObservableCounter',
  name: string,
  unit: string,
  description: string,
  read: (of: Of) => number | undefined,
]

const GAUGE = 'createObservableGauge'
const COUNTER = 'createObservableCounter'

const OF_DEFINITION: readonly Instrument<DefinitionView>[] = [
  [GAUGE, 'actorlog.actors', '{actor}', 'Living actors.', (it) => it.actors],
  [GAUGE, 'actorlog.actors.waiting', '{message}', 'Messages that wait.', (it) => it.waiting],
  [COUNTER, 'actorlog.actors.handled', '{message}', 'Calls of handlers.', (it) => it.handled],
  [COUNTER, 'actorlog.actors.time', 's', 'The time in handlers.', (it) => it.handlerMs / 1000],
  [COUNTER, 'actorlog.actors.failures', '{failure}', 'Failed calls.', (it) => it.failures],
  [COUNTER, 'actorlog.actors.restarts', '{restart}', 'Restarts of actors.', (it) => it.restarts],
]
const OF_THREAD: readonly Instrument<ThreadView>[] = [
  [GAUGE, 'actorlog.thread.load', '1', 'The share of time that is not idle.', (it) => it.load],
  [GAUGE, 'actorlog.thread.heap', 'By', 'The heap in use.', (it) => it.heapBytes],
]

/** A counter's last value in the view, and how much it has fallen there in all. */
interface Sum {
  readonly value: number
  readonly lost: number
}

/** A thread's counts end with it. A backend would take a counter that falls for a new one, and count the rest twice. */
function nextSum(last: Sum | undefined, value: number): Sum {
  return { value, lost: last === undefined ? 0 : last.lost + Math.max(0, last.value - value) }
}

let systems = 0

/** Does nothing without an SDK for metrics. The result ends the reports. */
export function reportSystemMetrics(inspect: () => Promise<SystemView>): () => void {
  const meter = openTelemetry()?.meter
  if (meter === undefined) return () => {}
  const create = <Of>(all: readonly Instrument<Of>[]) =>
    all.map(([kind, name, unit, description, read]) => ({
      instrument: meter[kind](name, { unit, description }),
      read,
      name,
      isCounter: kind === COUNTER,
    }))
  const [ofDefinition, ofThread] = [create(OF_DEFINITION), create(OF_THREAD)]
  // Two systems of one process must not write one series.
  const ofSystem = { 'actorlog.system': ++systems }
  let sums = new Map<string, Sum>()
  const collect: Parameters<typeof meter.addBatchObservableCallback>[0] = async (result) => {
    const observe = (instrument: object, value: number | undefined, attributes: object): void => {
      if (value !== undefined) result.observe(instrument, value, { ...ofSystem, ...attributes })
    }
    const { threads, definitions } = await inspect()
    for (const thread of threads) {
      const { worker, pool } = thread
      const ofPool = pool && { 'actorlog.pool': `${pool.name}/${pool.id}` }
      for (const { instrument, read } of ofThread)
        observe(instrument, read(thread), { 'actorlog.worker': worker, ...ofPool })
    }
    // Without a thread the sums would fall, and a backend would count their return as new messages.
    if (threads.some(({ actors }) => actors === undefined)) return
    const before = sums
    sums = new Map()
    for (const definition of definitions)
      for (const { instrument, read, name, isCounter } of ofDefinition) {
        const key = `${name} ${definition.name}`
        const value = read(definition) ?? 0
        if (isCounter) sums.set(key, nextSum(before.get(key), value))
        const lost = sums.get(key)?.lost ?? 0
        observe(instrument, value + lost, { 'actorlog.definition': definition.name })
      }
  }
  const instruments = [...ofDefinition, ...ofThread].map(({ instrument }) => instrument)
  meter.addBatchObservableCallback(collect, instruments)
  return () => meter.removeBatchObservableCallback(collect, instruments)
}
