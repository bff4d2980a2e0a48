// The event time that all sources of a task have reached. A source is a partition of an input. Pure.
//
// The slowest source decides, so a backlog loses nothing. Being idle is no lasting state of a source: each check finds
// out anew, from the end of its log. Otherwise the first source to wake up would run ahead of the others' backlogs.

/** What a task has received from a source: all records before `position`, which brought its stream time to `time`. */
export interface SourceProgress {
  time: number
  position: bigint
  /** It is not idle, though it may have no records: a processor that writes to it is behind. */
  isWaiting?: boolean | undefined
}

interface Source extends SourceProgress {
  /** As of the previous check for idle sources. */
  checked: SourceProgress | undefined
}

/** Most records have the source of the one before, and a new string would have to be hashed again. */
let last = { topic: '', partition: 0, name: '/0' }

/** The name of a source. No topic's name has a slash. */
export function sourceName(topic: string, partition: number): string {
  if (topic !== last.topic || partition !== last.partition)
    last = { topic, partition, name: `${topic}/${partition}` }
  return last.name
}

export function topicOfSource(name: string): string {
  return name.slice(0, name.lastIndexOf('/'))
}

/** The watermark of one task. It never goes back. */
export class Watermark {
  time: number
  readonly #sources = new Map<string, Source>()
  #lastName = ''
  #last: Source | undefined

  constructor(time: number, sources: Iterable<readonly [string, SourceProgress]>) {
    this.time = time
    for (const [name, progress] of sources)
      this.#sources.set(name, { ...progress, checked: undefined })
  }

  get sources(): ReadonlyMap<string, SourceProgress> {
    return this.#sources
  }

  /** Whether some source is ahead, so that a check for idle ones can have an effect. */
  get hasSourceAhead(): boolean {
    return [...this.#sources.values()].some(({ time }) => time > this.time)
  }

  get isWaiting(): boolean {
    return [...this.#sources.values()].some(({ isWaiting }) => isWaiting)
  }

  /** From now on the source holds the watermark back. All must be known before their records are taken. */
  expect(name: string): void {
    this.#source(name)
  }

  advance(name: string, time: number): void {
    const source = this.#source(name)
    if (time <= source.time) return
    const wasSlowest = source.time <= this.time
    source.time = time
    if (!wasSlowest) return
    let slowest = time
    if (this.#sources.size > 1)
      for (const each of this.#sources.values()) if (each.time < slowest) slowest = each.time
    if (slowest > this.time) this.time = slowest
  }

  /** The position goes back when a topic is created again. */
  moved(name: string, position: bigint, isWaiting = false): void {
    Object.assign(this.#source(name), { position, isWaiting })
  }

  /**
   * Passes the sources that have had no record since the previous check, and have none now by `ends`. It goes no
   * further than some source was at that check, so records that are written at about the same time all count.
   */
  passIdle(ends: ReadonlyMap<string, bigint>, isNeverIdle?: (name: string) => boolean): void {
    let reached = Number.NEGATIVE_INFINITY
    let slowest = Number.POSITIVE_INFINITY
    for (const [name, source] of this.#sources) {
      const { time, position, isWaiting, checked } = source
      // A topic that was created again may have fewer partitions.
      const isQuiet = position === checked?.position && position >= (ends.get(name) ?? 0n)
      if (!isQuiet || isWaiting === true || isNeverIdle?.(name)) slowest = Math.min(slowest, time)
      reached = Math.max(reached, checked?.time ?? reached)
      source.checked = { time, position }
    }
    this.time = Math.max(this.time, Math.min(reached, slowest))
  }

  #source(name: string): Source {
    if (name === this.#lastName && this.#last !== undefined) return this.#last
    let source = this.#sources.get(name)
    if (source === undefined) {
      source = { time: Number.NEGATIVE_INFINITY, position: 0n, checked: undefined }
      this.#sources.set(name, source)
    }
    this.#lastName = name
    this.#last = source
    return source
  }
}
