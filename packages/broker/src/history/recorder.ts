// Makes the history, the totals for the facts, and the waits from one stream of events. It decides only, and reads no
// clock.
//
//   a broker's event ─▶ clients ─▶ what it means ─▶ event list, listeners
//                          └───── whom it is about ─┴▶ totals of the run and since the mark; waits
import { type ClientEvent, INTERNAL_TOPICS } from '@actorlog/actors'
import type { Activity, ActivitySpan, SeenWait } from './activity.ts'
import { Clients } from './clients.ts'
import { EventList } from './event-list.ts'
import type { Happening, History, HistoryEvent } from './history-event.ts'
import { Lookups } from './lookups.ts'
import { Stalls } from './stalls.ts'
import { Totals } from './totals.ts'
import { Waits } from './waits.ts'

/** What a cluster records of its clients. */
export interface HistoryOptions {
  /** The ids with which the cluster talks to itself. They have no counts and no facts. */
  readonly ignoredClients: readonly string[]
  /** The whole run has counts and facts, and not only the time since a mark. */
  readonly hasRunTotals?: boolean
}

/** The changes that a user may have made through one of the cluster's own clients, such as the console's. */
const CHANGES: ReadonlySet<Happening['kind']> = new Set([
  'topic-created',
  'topic-deleted',
  'partitions-added',
  'written',
  'records-deleted',
  'committed',
  'offset-deleted',
  'group-deleted',
])

/** Of one cluster. */
export class Recorder {
  readonly #ignored: ReadonlySet<string>
  readonly #onEvent: (event: HistoryEvent) => void
  readonly #clients: Clients
  readonly #list = new EventList()
  readonly #stalls: Stalls
  readonly #lookups: Lookups
  readonly #waits: Waits | undefined
  readonly #run: Totals | undefined
  /** Those of the run, if they are kept, and then those since the mark, if there is one. */
  #totals: readonly Totals[]
  readonly #startedAt: Record<ActivitySpan, number>
  /** Of the event that is being applied. */
  #times = { at: 0, lastAt: 0 }

  constructor(options: HistoryOptions, at: number, onEvent: (event: HistoryEvent) => void) {
    this.#ignored = new Set(options.ignoredClients)
    this.#stalls = new Stalls(this.#ignored)
    this.#lookups = new Lookups(this.#ignored)
    this.#onEvent = onEvent
    this.#startedAt = { run: at, mark: at }
    this.#clients = new Clients(
      (happening, earlierAt) => {
        if (earlierAt === undefined) this.tell(happening, this.#times.at, this.#times.lastAt)
        else this.tell(happening, Math.max(earlierAt, this.#startedAt.mark))
      },
      (correction) => {
        for (const it of [this.#list, ...this.#totals]) it.correct(correction)
      },
    )
    if (options.hasRunTotals === true) {
      this.#run = new Totals(0, this.#ignored, this.#clients)
      this.#waits = new Waits(this.#clients.members)
    }
    this.#totals = this.#run === undefined ? [] : [this.#run]
  }

  /** The event has the times of the wall clock. */
  apply(event: ClientEvent, broker: number): void {
    this.#times = event
    this.#stalls.apply(event, broker, this.#clients.members.mark)
    this.#lookups.apply(event, this.#clients.members.mark)
    const parties = this.#clients.apply(event, broker)
    for (const totals of this.#totals) totals.apply(event, parties)
    if (!('connection' in event && this.#ignored.has(event.client)))
      this.#waits?.apply(event, parties)
  }

  tell(happening: Happening, at: number, lastAt: number = at): void {
    const event = { timestamp: at, lastTimestamp: lastAt, ...happening }
    const { kind, client, topic = '' } = event
    const isOwn = client === undefined || this.#ignored.has(client)
    // The coordinators and the schema registry keep their state in these topics.
    if (isOwn && (INTERNAL_TOPICS.has(topic) || topic === '_schemas')) return
    for (const totals of this.#totals) totals.told(event)
    if (isOwn && client !== undefined && !CHANGES.has(kind)) return
    this.#list.add(event)
    this.#onEvent(event)
  }

  /** No event will say that the connections of this broker have ended. */
  forgetConnections(broker: number): void {
    this.#clients.connections.forget(broker)
    this.#stalls.forget(broker)
  }

  /** Begins a test. */
  mark(at: number): void {
    const totals = new Totals(++this.#clients.members.mark, this.#ignored, this.#clients)
    this.#totals = this.#run === undefined ? [totals] : [this.#run, totals]
    this.#startedAt.mark = at
    this.#list.mark()
    this.#clients.topics.mark()
  }

  /** Before the first mark, both spans are the run. */
  history(span: ActivitySpan, now: number = this.#times.lastAt): History {
    const startedAt = this.#startedAt[span]
    const { events, dropped } = this.#list.read(span)
    const lookups = this.#lookups.read(startedAt, span === 'run' ? 0 : this.#clients.members.mark)
    const all = [...events, ...this.#stalls.read(startedAt, now), ...lookups.events]
    all.sort((a, b) => a.timestamp - b.timestamp)
    return { startedAt, events: all, dropped: dropped + lookups.dropped }
  }

  activity(span: ActivitySpan, at: number): Activity | undefined {
    const activity = (span === 'run' ? this.#run : this.#totals.at(-1))?.read(at)
    const hasStalls = this.#stalls.read(this.#startedAt[span], at).length > 0
    return activity && { ...activity, hasStalls }
  }

  get waits(): readonly SeenWait[] {
    return this.#waits?.all ?? []
  }
}
