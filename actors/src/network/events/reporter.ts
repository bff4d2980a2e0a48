// Adds the events of one connection to its broker's queue, each with its sender and its time.
import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { type TopicImage, topicByName } from '@actorlog/metadata'
import type {
  ConnectionReport,
  EventSender,
  EventTimes,
  Place,
} from '../../protocols/client-events.ts'
import type { BrokerView } from '../../view/broker-view.ts'
import type { ClientEventQueue, EventRole } from './client-event-queue.ts'

/** The runs that one connection may have open for one type of event. */
const RUNS_MAX = 10_000

/** Of one connection. */
export class Reporter {
  readonly queue: ClientEventQueue
  readonly view: BrokerView
  readonly #connection: number
  readonly #questions: OpenRuns<EventSender & EventTimes> = new OpenRuns(this, 'epoch')
  /** Of the request that is being reported. */
  client = ''
  at = 0

  constructor(queue: ClientEventQueue, connection: number, view: BrokerView) {
    this.queue = queue
    this.view = view
    this.#connection = connection
  }

  add<const Report extends ConnectionReport>(
    role: EventRole,
    report: Report,
    entries = 0,
  ): Report & EventSender & EventTimes {
    const { client, at } = this
    const event = Object.assign(report, { connection: this.#connection, client, at, lastAt: at })
    this.queue.add(event, role, entries)
    return event
  }

  /** For what a client may ask in a loop. A long batch has it once, so that it leaves room for other events. */
  addQuestion(report: ConnectionReport, entries = 0): void {
    if (this.queue.isExact) return void this.add('background', report, entries)
    const key = JSON.stringify(report)
    if (!this.#questions.touch(key))
      this.#questions.set(key, this.add('background', report, entries))
  }

  /** Reports a partition that a client wants to read, if its topic exists without it. */
  addIfMissing(topic: TopicImage | undefined, partition: number, group?: string): void {
    if (topic === undefined || topic.partitions[partition] !== undefined) return
    const fields = { ...placeOf(topic, partition), partitionCount: topic.partitions.length, group }
    this.addQuestion({ type: 'missedPartition', ...fields })
  }

  /** The topic that an entry of a request or a response names, by its id or by its name. */
  topic(name: string | null | undefined, id: Uuid = ZERO_UUID): TopicImage | undefined {
    const { image } = this.view
    return id === ZERO_UUID ? topicByName(image, name ?? '') : image.topics.get(id)
  }
}

/** The events of one type that a connection may still continue, by a key. */
export class OpenRuns<Event extends EventSender & EventTimes> {
  readonly #reporter: Reporter
  readonly #scope: 'batch' | 'epoch'
  readonly #events = new Map<string | number, Event>()
  #validFor = -1

  /** With the scope 'batch', no step ends a run. */
  constructor(reporter: Reporter, scope: 'batch' | 'epoch') {
    this.#reporter = reporter
    this.#scope = scope
  }

  get(key: string | number): Event | undefined {
    if (this.#validFor !== this.#current) return undefined
    const event = this.#events.get(key)
    return event?.client === this.#reporter.client ? event : undefined
  }

  /** Extends the run's time to now; undefined if there is no run. */
  touch(key: string | number): Event | undefined {
    const event = this.get(key)
    if (event !== undefined) event.lastAt = this.#reporter.at
    return event
  }

  set(key: string | number, event: Event): void {
    if (this.#validFor !== this.#current || this.#events.size >= RUNS_MAX) this.#events.clear()
    this.#validFor = this.#current
    this.#events.set(key, event)
  }

  get #current(): number {
    const { queue } = this.#reporter
    return this.#scope === 'batch' ? queue.batch : queue.epoch
  }
}

export function placeOf({ id, name }: TopicImage, partition: number): Place {
  return { topicId: id, topic: name, partition }
}
