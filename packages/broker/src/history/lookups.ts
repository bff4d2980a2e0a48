// Finds the clients that have looked offsets of a topic up, and have neither fetched it nor been assigned it. Every
// consumer looks its start up, and a later Fetch takes the event back. So it is made when the history is read.
import type { ClientEvent, ClientEventOf } from '@actorlog/actors'
import { PAUSE_MS_MAX } from './event-runs.ts'
import type { HistoryEventOf } from './history-event.ts'
import { keyOf, RecentMap } from './tables.ts'

/** Of one event. */
const PARTITIONS_MAX = 100
/** Of one history, so that a monitor leaves room for other events. */
const EVENTS_MAX = 1_000
/** More are kept than shown, because a Fetch may still take some back. */
const RUNS_MAX = 3 * EVENTS_MAX

type Answer = HistoryEventOf<'looked-up'>['offsets'][number]

/** The lookups of one client in one topic that ask the same. */
interface Run extends Pick<HistoryEventOf<'looked-up'>, 'topic' | 'topicId' | 'group' | 'query'> {
  readonly client: string
  readonly mark: number
  readonly timestamp: number
  lastTimestamp: number
  /** By partition. */
  readonly offsets: Map<number, Answer>
}

/** Of one cluster. */
export class Lookups {
  readonly #ignored: ReadonlySet<string>
  #runs: Run[] = []
  /** The runs that may still be continued, by what they ask. */
  readonly #latest = new Map<string, Run>()
  /** By mark: how many runs are no longer kept. */
  readonly #evicted = new RecentMap<number>()
  /** By topic and client id: the last mark during which the client has fetched the topic, or was assigned it. */
  readonly #readMarks = new RecentMap<number>()

  constructor(ignored: ReadonlySet<string>) {
    this.#ignored = ignored
  }

  apply(event: ClientEvent, mark: number): void {
    if (event.type === 'polled' || event.type === 'sharePolled')
      this.#reads(event.client, event.topic, mark)
    else if (event.type === 'assigned') {
      for (const { topic } of event.assignment ?? []) this.#reads(event.client, topic, mark)
    } else if (event.type === 'lookedUp' && !this.#ignored.has(event.client))
      this.#lookedUp(event, mark)
  }

  /** The lookups from `since` on, when `mark` began. `dropped` counts the oldest, for which there is no room. */
  read(since: number, mark: number): { events: HistoryEventOf<'looked-up'>[]; dropped: number } {
    const runs = this.#runs.filter((it) => it.timestamp >= since && !this.#isReader(it, it.mark))
    const events = runs.slice(-EVENTS_MAX).map(({ mark: _, offsets, ...run }) => ({
      ...run,
      kind: 'looked-up' as const,
      offsets: [...offsets.values()].sort((a, b) => a.partition - b.partition),
    }))
    let dropped = runs.length - events.length
    for (const [ofMark, count] of this.#evicted) if (Number(ofMark) >= mark) dropped += count
    return { events, dropped }
  }

  #lookedUp(event: ClientEventOf<'lookedUp'>, mark: number): void {
    const { client, topic, topicId, group, query, partition, offset, at, lastAt } = event
    if (this.#isReader(event, mark)) return
    const key = questionOf({ ...event, mark })
    let run = this.#latest.get(key)
    const isFull = run?.offsets.size === PARTITIONS_MAX && !run.offsets.has(partition)
    if (run === undefined || isFull || at - run.lastTimestamp > PAUSE_MS_MAX) {
      const times = { timestamp: at, lastTimestamp: lastAt }
      run = { ...times, client, topic, topicId, group, query, mark, offsets: new Map() }
      if (this.#runs.length >= RUNS_MAX) this.#evict()
      this.#latest.set(key, run)
      this.#runs.push(run)
    }
    run.lastTimestamp = Math.max(run.lastTimestamp, lastAt)
    const first = run.offsets.get(partition)?.offset ?? offset
    const change = offset !== first && { lastOffset: offset }
    run.offsets.set(partition, { partition, offset: first, ...change })
  }

  /** Keeps the runs that a history can show. */
  #evict(): void {
    const shown = this.#runs.filter((it) => !this.#isReader(it, it.mark))
    for (const { mark } of shown.slice(0, -EVENTS_MAX))
      this.#evicted.set(String(mark), (this.#evicted.get(String(mark)) ?? 0) + 1)
    this.#runs = shown.slice(-EVENTS_MAX)
    this.#latest.clear()
    for (const run of this.#runs) this.#latest.set(questionOf(run), run)
  }

  #reads(client: string, topic: string, mark: number): void {
    const key = `${topic} ${client}`
    if (this.#readMarks.get(key) !== mark) this.#readMarks.set(key, mark)
  }

  #isReader({ client, topic }: Pick<Run, 'client' | 'topic'>, sinceMark: number): boolean {
    return (this.#readMarks.get(`${topic} ${client}`) ?? -1) >= sinceMark
  }
}

function questionOf(run: Pick<Run, 'mark' | 'client' | 'topicId' | 'group' | 'query'>): string {
  return keyOf(run.mark, run.client, run.topicId, run.group, run.query)
}
