// The state of one partition of a processor, by key and window, and the changelog records that restore it. Pure.
//
//   key `progress`                    { offset, streamTime, windowMs } as JSON
//   key `<window start>:<record key>` the state, serialized by V8; null once it is deleted
//
// Without windows the start is `all`; for a record without a key the colon is left out.
import { deserialize, invalid, serialize } from '@actorlog/runtime/actors'

/** A span of event time, in ms since 1970: from `start` up to but excluding `end`. */
export interface TimeWindow {
  readonly start: number
  readonly end: number
}

/** Tumbling windows. */
export interface Windowing {
  readonly sizeMs: number
  readonly graceMs: number
}

/** The state of one key, in one window. */
export interface Slot {
  /** Its changelog key, a character per byte. */
  readonly id: string
  readonly window: TimeWindow | undefined
  readonly state: unknown
}

/** A record of the changelog. */
export interface Change {
  readonly key: Uint8Array
  readonly value: Uint8Array | null
}

interface Progress {
  readonly offset: string
  readonly streamTime: number | null
  readonly windowMs: number | null
}

const PROGRESS = 'progress'
const NO_WINDOW = 'all'

/** Keyed state with event-time windows. */
export class KeyedState {
  /** The next offset of the input; undefined before the first record. */
  offset: bigint | undefined
  readonly #windowing: Windowing | undefined
  /** The highest event time so far. */
  #streamTime = Number.NEGATIVE_INFINITY
  // By the start of the window; without windows all slots are under undefined.
  readonly #windows = new Map<number | undefined, Map<string, Slot>>()
  readonly #changed = new Map<string, Slot | undefined>()
  // No window closes before this stream time.
  #nextCloseAt = Number.POSITIVE_INFINITY

  constructor(windowing: Windowing | undefined) {
    this.#windowing = windowing
  }

  /** Takes one record of the changelog. */
  restore(key: Uint8Array, value: Uint8Array | null): void {
    const id = latin1(key)
    if (id === PROGRESS)
      return value === null ? undefined : this.#restoreProgress(JSON.parse(latin1(value)))
    const [start = ''] = id.split(':', 1)
    const window = start === NO_WINDOW ? undefined : this.#windowAt(Number(start))
    if (value === null) this.#remove({ id, window })
    else this.#slotsOf(window).set(id, { id, window, state: deserialize(value) })
  }

  /** The window of an event time; undefined without windows. */
  windowOf(time: number): TimeWindow | undefined {
    const size = this.#windowing?.sizeMs
    return size === undefined ? undefined : this.#windowAt(Math.floor(time / size) * size)
  }

  /** Whether the window's grace period has passed, so that its records are late. */
  isClosed(window: TimeWindow): boolean {
    return this.#closeTimeOf(window.start) <= this.#streamTime
  }

  /** Advances the stream time; removes and returns the slots of the windows that this closes, oldest first. */
  advance(time: number): Slot[] {
    this.#streamTime = Math.max(this.#streamTime, time)
    if (this.#streamTime < this.#nextCloseAt) return []
    const starts = [...this.#windows.keys()]
      .filter((start) => start !== undefined)
      .sort((a, b) => a - b)
    const firstOpen =
      starts.find((start) => this.#closeTimeOf(start) > this.#streamTime) ??
      Number.POSITIVE_INFINITY
    this.#nextCloseAt = this.#closeTimeOf(firstOpen)
    const closed = starts
      .filter((start) => start < firstOpen)
      .flatMap((start) => [...(this.#windows.get(start)?.values() ?? [])])
    for (const slot of closed) this.delete(slot)
    return closed
  }

  /** The slot of a key, created if need be. It counts as changed. */
  touch(key: Uint8Array | null, window: TimeWindow | undefined, create: () => unknown): Slot {
    const id = `${window?.start ?? NO_WINDOW}${key === null ? '' : `:${latin1(key)}`}`
    const slot = this.#windows.get(window?.start)?.get(id) ?? { id, window, state: create() }
    this.#slotsOf(window).set(id, slot)
    this.#changed.set(id, slot)
    return slot
  }

  delete(slot: Slot): void {
    this.#remove(slot)
    this.#changed.set(slot.id, undefined)
  }

  /** The changelog records since the last call; the progress is the last of them. */
  takeChanges(): Change[] {
    const changes: Change[] = [...this.#changed].map(([id, slot]) => ({
      key: Buffer.from(id, 'latin1'),
      value: slot === undefined ? null : serialize(slot.state),
    }))
    this.#changed.clear()
    const progress: Progress = {
      offset: `${this.offset ?? 0}`,
      streamTime: Number.isFinite(this.#streamTime) ? this.#streamTime : null,
      windowMs: this.#windowing?.sizeMs ?? null,
    }
    changes.push({ key: Buffer.from(PROGRESS), value: Buffer.from(JSON.stringify(progress)) })
    return changes
  }

  #restoreProgress({ offset, streamTime, windowMs }: Progress): void {
    if (windowMs !== (this.#windowing?.sizeMs ?? null)) {
      const stored = windowMs === null ? 'no windows' : `windows of ${windowMs} ms`
      throw invalid(
        `The processor's stored state has ${stored}. To change that, give the processor a new name.`,
      )
    }
    this.offset = BigInt(offset)
    this.#streamTime = streamTime ?? Number.NEGATIVE_INFINITY
  }

  #windowAt(start: number): TimeWindow {
    return { start, end: start + (this.#windowing?.sizeMs ?? 0) }
  }

  #closeTimeOf(start: number): number {
    return this.#windowAt(start).end + (this.#windowing?.graceMs ?? 0)
  }

  #slotsOf(window: TimeWindow | undefined): Map<string, Slot> {
    let slots = this.#windows.get(window?.start)
    if (slots === undefined) {
      slots = new Map()
      this.#windows.set(window?.start, slots)
      if (window !== undefined)
        this.#nextCloseAt = Math.min(this.#nextCloseAt, this.#closeTimeOf(window.start))
    }
    return slots
  }

  #remove({ id, window }: Omit<Slot, 'state'>): void {
    const slots = this.#windows.get(window?.start)
    if (slots?.delete(id) && slots.size === 0) this.#windows.delete(window?.start)
  }
}

/** The record key of a slot. */
export function keyOf({ id }: Slot): Uint8Array | null {
  const colon = id.indexOf(':')
  return colon < 0 ? null : Buffer.from(id.slice(colon + 1), 'latin1')
}

function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
}
