// Narrates a run as timeline entries: brokers start and stop, leaders change, replicas lag and catch up, clients
// perform operations. It only listens.
import type { ClusterEvent } from '@actorlog/broker'
import type { ClusterView, PartitionView } from '@actorlog/chaos/world'
import type { Operation } from '@actorlog/simulator-checkers/history'
import type { TimelineEntry } from './verdict.ts'

/** The resulting state of a broker, in the terms of the timeline. */
const STATES: Readonly<Record<string, string>> = {
  pause: 'paused',
  resume: 'running',
  up: 'running',
}

/** Narrates one run. */
export class Narrator {
  readonly #told: (entry: TimelineEntry) => void
  readonly #nowUs: () => number
  /** The last reported state of each lane: several brokers report the same election. */
  readonly #states = new Map<string, string>()

  constructor(nowUs: () => number, told: (entry: TimelineEntry) => void) {
    this.#nowUs = nowUs
    this.#told = told
  }

  /** Reports the initial state of a run. */
  begin(cluster: ClusterView & { partitions(): readonly PartitionView[] }): void {
    for (const broker of cluster.brokers) this.#becomes(`broker-${broker}`, 'running', 'serves')
    const controller = cluster.controller()
    if (controller > 0) this.#becomes('controller', String(controller), `is broker ${controller}`)
    for (const { topic, partition, leader } of cluster.partitions())
      this.#becomes(`${topic}-${partition}`, String(leader), `leader ${leader}`)
  }

  happened(event: ClusterEvent): void {
    const broker = `broker-${event['broker']}`
    const partition = `${event['topic']}-${event['partition']}`
    switch (event.event) {
      case 'broker': {
        const state = STATES[String(event['state'])] ?? String(event['state'])
        const reason = event['reason'] === undefined ? '' : `: ${firstLine(event['reason'])}`
        return this.#becomes(broker, state, `is ${state}${reason}`)
      }
      case 'controller':
        return this.#becomes(
          'controller',
          String(event['leaderId']),
          `is broker ${event['leaderId']}`,
        )
      case 'election': {
        const to = Number(event['to'])
        const what = to < 0 ? 'has no leader' : `leader ${to}, was ${leaderText(event['from'])}`
        return this.#becomes(partition, String(to), what)
      }
      case 'isr': {
        const isr = [...(event['isr'] as readonly number[])].sort((a, b) => a - b)
        const what = `ISR ${isr.join(', ') || 'empty'}`
        if (this.#isNew(`${partition} isr`, what)) this.#say(partition, what)
        return
      }
      case 'fault': {
        const state = STATES[String(event['fault'])]
        if (state !== undefined) this.#becomes(broker, state, `is ${state}`)
      }
    }
  }

  ended(operation: Operation): void {
    const { index, client, outcome, calledAtUs } = operation
    if (outcome === 'open' || operation.f === 'metadata') return
    // Clients that wait for records poll all the time.
    if (operation.f === 'poll' && outcome === 'ok' && operation.values.length === 0) return
    this.#told({
      atUs: calledAtUs,
      lane: `client-${client}`,
      what: wordsOf(operation),
      operation: { index, outcome, endedAtUs: this.#nowUs() },
    })
  }

  #becomes(lane: string, state: string, what: string): void {
    if (this.#isNew(lane, state)) this.#told({ atUs: this.#nowUs(), lane, what, state })
  }

  #say(lane: string, what: string): void {
    this.#told({ atUs: this.#nowUs(), lane, what })
  }

  #isNew(name: string, state: string): boolean {
    if (this.#states.get(name) === state) return false
    this.#states.set(name, state)
    return true
  }
}

function wordsOf(operation: Operation): string {
  const { f, outcome, error } = operation
  const ending = outcome === 'ok' ? '' : `: ${outcome === 'info' ? 'outcome unknown' : 'failed'}`
  const why = error === undefined ? '' : ` (${error})`
  return `${f}${subjectOf(operation)}${ending}${why}`
}

function subjectOf(operation: Operation): string {
  if (!('topic' in operation)) return 'group' in operation ? ` in ${operation.group}` : ''
  const where = ` ${operation.topic}-${operation.partition}`
  if (operation.f === 'send') {
    const offset = operation.baseOffset < 0 ? '' : ` at offset ${operation.baseOffset}`
    return `${where} ${operation.values.join(' ')}${offset}`
  }
  if (operation.f !== 'poll') return `${where} offset ${operation.offset}`
  const { offsets, fromOffset } = operation
  return `${where} from ${fromOffset}${offsets.length === 0 ? '' : ` to ${offsets.at(-1)}`}`
}

function leaderText(broker: unknown): string {
  return Number(broker) < 0 ? 'none' : String(broker)
}

function firstLine(text: unknown): string {
  return String(text).split('\n', 1)[0] ?? ''
}
