// Keeps the inner traffic of `actorlog/actors` out of an application's history. A name alone never makes a topic the
// library's: one of the library's own connections must have used it in a way that no handler can.

import {
  doneLettersOf,
  journalOfSnapshots,
  kindNames,
  kindOfGroup,
  kindOfInbox,
  type LibraryProgram,
  processorNames,
  type WorkReader,
} from '@actorlog/client/library-topics'
import { errorCodes } from '@actorlog/protocol'
import {
  type PartitionOffset,
  partitionName,
  type Timed,
  type TopicPartition,
  type WireEvent,
} from './events.ts'

/** For topics, and for the writes of one partition. */
const ENTRIES_MAX = 10_000

/** The programs and journals of one application. */
export class LibraryTraffic {
  readonly programs: LibraryProgram[] = []
  /** The topics that the library's connections have sent to. It keeps the order only within a key. */
  readonly sentTopics: Set<string> = new Set()
  /** Absent in a world that has no such programs. */
  readonly readWork: WorkReader | undefined
  readonly #topics = new Set<string>()
  /** The topics that the library's connections have looked up. */
  readonly #named = new Set<string>()
  readonly #written = new Set<string>()
  /** By the name of a partition: where some of its batches begin, in their order. */
  readonly #writes = new Map<string, Timed<{ readonly offset: number }>[]>()

  constructor(readWork: WorkReader | undefined) {
    this.readWork = readWork
  }

  /** The topics that show what the programs have not finished. */
  get workTopics(): string[] {
    return this.programs.flatMap(({ type, name }) => {
      const names = type === 'kind' ? kindNames(name) : processorNames(name)
      const queue = 'inbox' in names ? names.inbox : names.repartition
      return [names.changelog, queue, names.deadLetters].filter((it) => this.#written.has(it))
    })
  }

  /** Whether a broker has stored a record in one of the library's topics. */
  get hasWritten(): boolean {
    return this.#written.size > 0
  }

  /** Whether this is one of the library's own topics. */
  owns(topic: string): boolean {
    return this.#topics.has(topic)
  }

  /** Whether this is the group of a kind of entity, which reads no topic of the user's. */
  ownsGroup(group: string): boolean {
    return this.#has('kind', kindOfGroup(group))
  }

  isProcessor(group: string | undefined): boolean {
    return this.#has('processor', group)
  }

  /** When a record of the library's was stored, or a little earlier. */
  writtenMs(place: PartitionOffset): number {
    const writes = this.#writes.get(partitionName(place)) ?? []
    return writes.findLast(({ offset }) => offset <= place.offset)?.atMs ?? 0
  }

  /** Takes an event of one of the library's connections. */
  learn(event: WireEvent): void {
    if (event.type === 'replicas') this.#lookedUp(event.topic)
    else if (event.type === 'topicsMissing') for (const topic of event.topics) this.#lookedUp(topic)
    else if (event.type === 'joined' && !this.ownsGroup(event.group))
      this.#add({ type: 'processor', name: event.group })
    else if (event.type === 'produce')
      for (const { topic, isTransactional } of event.batches) {
        if (this.sentTopics.size < ENTRIES_MAX) this.sentTopics.add(topic)
        // What a handler sends is always in a transaction, and a journal is opened with a write outside one.
        const journal = isTransactional ? undefined : journalOfSnapshots(topic)
        if (journal !== undefined) this.#topics.add(journal).add(topic)
      }
  }

  /** An event of one of the library's connections, without the library's topics; undefined if nothing is left of it. */
  outer(event: WireEvent, atMs: number): WireEvent | undefined {
    if (this.#topics.size === 0) return event
    const isOuter = ({ topic }: Pick<TopicPartition, 'topic'>): boolean => !this.owns(topic)
    switch (event.type) {
      case 'produce':
      case 'produceDropped': {
        const batches = event.batches.filter(isOuter)
        return batches[0] && { ...event, batches }
      }
      case 'produced':
        for (const result of event.results)
          if (!isOuter(result) && result.errorCode === errorCodes.NONE)
            this.#stored(result, result.baseOffset, atMs)
        return { ...event, results: event.results.filter(isOuter) }
      case 'fetch':
        return { ...event, positions: event.positions.filter(isOuter) }
      case 'answered':
        return { ...event, answers: event.answers.filter(isOuter) }
      case 'commit':
      case 'listedLatest': {
        const offsets = event.offsets.filter(isOuter)
        return offsets[0] && { ...event, offsets }
      }
      case 'committed':
        return this.ownsGroup(event.group) ? undefined : event
      case 'topicsMissing':
        return { ...event, topics: event.topics.filter((topic) => isOuter({ topic })) }
      case 'fetched':
      case 'readUncommitted':
      case 'replicas':
        return isOuter(event) ? event : undefined
      default:
        return event
    }
  }

  /** Before the library calls or runs a kind, it looks up the inbox, the changelog and the replies together. */
  #lookedUp(topic: string): void {
    if (this.#named.has(topic) || this.#named.size >= ENTRIES_MAX) return
    this.#named.add(topic)
    for (const name of [...this.#named].flatMap((each) => kindOfInbox(each) ?? [])) {
      const { changelog, replies } = kindNames(name)
      if (this.#named.has(changelog) && this.#named.has(replies)) this.#add({ type: 'kind', name })
    }
  }

  #has(type: LibraryProgram['type'], name: string | undefined): boolean {
    return this.programs.some((each) => each.type === type && each.name === name)
  }

  #add({ type, name }: LibraryProgram): void {
    if (this.#has(type, name)) return
    this.programs.push({ type, name })
    const { group: _, ...ofKind } = kindNames(name)
    const names = type === 'kind' ? ofKind : processorNames(name)
    for (const topic of [...Object.values(names), doneLettersOf(names.deadLetters)])
      this.#topics.add(topic)
  }

  #stored(place: TopicPartition, offset: number, atMs: number): void {
    // A retried send may be acknowledged without its offset.
    if (offset < 0) return
    const writes = this.#writes.get(partitionName(place)) ?? []
    const kept = writes.length < ENTRIES_MAX ? writes : writes.filter((_, at) => at % 2 === 0)
    kept.push({ offset, atMs })
    this.#writes.set(partitionName(place), kept)
    this.#written.add(place.topic)
  }
}
