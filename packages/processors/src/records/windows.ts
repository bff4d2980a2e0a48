// The three kinds of windows: which ones a time belongs to, when they close, and how the state of one is named. Pure.
//
// The id of a state is `<window>:<record key>`, a character per byte. The window is `all` without windows, the start of
// a tumbling or hopping one, and `<start>~<end>` for a session. For a record without a key the colon is left out.
// A join that has many records of one key and time stores them in parts, and all but the first are
// `<start>~<end>~<part>`.

/** A span of event time, in ms since 1970. `end` is excluded, but in a session it is the time of the last record. */
export interface TimeWindow {
  /** The first time in the window, in milliseconds since 1970. */
  readonly start: number
  /** The first time after the window, or in a session the time of its last record. */
  readonly end: number
}

/** Windows of one size, aligned to 1970. They are tumbling if `advanceMs` is `sizeMs`, and hopping otherwise. */
export interface FixedWindowing {
  readonly sizeMs: number
  readonly advanceMs: number
  readonly graceMs: number
}

/** The records of a key that are at most `gapMs` apart form a session. */
export interface SessionWindowing {
  readonly gapMs: number
  readonly graceMs: number
  /** The windows are those of `join.ts`, and `gapMs` is its `within`. */
  readonly isJoin?: true
}

export type Windowing = FixedWindowing | SessionWindowing

/** One key in one window. */
export interface Slot {
  readonly id: string
  /** A character per byte. */
  readonly key: string | null
  readonly window: TimeWindow | undefined
  /** Above 0 only in a join. */
  readonly part: number
}

/** Begins the ids of entries that are no state. To earlier releases they are windows that never close. */
export const OWN = 'Infinity~Infinity:\0'
export const BLOCKED: string = `${OWN}h`
export const FAILING: string = `${OWN}f`
export const TIMERS: string = `${OWN}t`

const NO_WINDOW = 'all'

/** The windows that contain a time, oldest first. */
export function windowsAt({ sizeMs, advanceMs }: FixedWindowing, time: number): TimeWindow[] {
  const windows: TimeWindow[] = []
  const first = (Math.floor((time - sizeMs) / advanceMs) + 1) * advanceMs
  for (let start = first; start <= time; start += advanceMs)
    windows.push({ start, end: start + sizeMs })
  return windows
}

/** As `windowsAt`, with the same list for as long as the times stay in the same windows. */
export class WindowFinder {
  #windows: readonly TimeWindow[] = []

  at(windowing: FixedWindowing, time: number): readonly TimeWindow[] {
    const windows = this.#windows
    const { end = Number.NaN } = windows[0] ?? {}
    const { start = Number.NaN } = windows[windows.length - 1] ?? {}
    const { advanceMs } = windowing
    if (!(time < end && time >= end - advanceMs && time >= start && time < start + advanceMs))
      this.#windows = windowsAt(windowing, time)
    return this.#windows
  }
}

/** The first time after those that can belong to the window. It closes `graceMs` later. */
export function limitOf(windowing: Windowing, { end }: TimeWindow): number {
  return 'gapMs' in windowing ? end + windowing.gapMs + 1 : end
}

/** The time of the result of a window with this limit: its last millisecond, or the end of a session. */
export function timeOf(windowing: Windowing, limit: number): number {
  return 'gapMs' in windowing ? limit - windowing.gapMs - 1 : limit - 1
}

/** Whether a window closes as event time goes from `from` to `to`. For sessions: that of a record at `from`. */
export function closesBetween(windowing: Windowing, from: number, to: number): boolean {
  const [first = { start: from, end: from }] =
    'gapMs' in windowing ? [] : windowsAt(windowing, from)
  return limitOf(windowing, first) + windowing.graceMs <= to
}

export function slotOf(
  windowing: Windowing | undefined,
  key: string | null,
  window: TimeWindow | undefined,
  part = 0,
): Slot {
  let name = NO_WINDOW
  if (windowing !== undefined && window !== undefined)
    name = 'gapMs' in windowing ? `${window.start}~${window.end}` : `${window.start}`
  if (part > 0) name += `~${part}`
  return { id: key === null ? name : `${name}:${key}`, key, window, part }
}

/** The reverse of `slotOf`. */
export function parseSlot(windowing: Windowing | undefined, id: string): Slot {
  const colon = id.indexOf(':')
  const key = colon < 0 ? null : id.slice(colon + 1)
  if (windowing === undefined) return { id, key, window: undefined, part: 0 }
  const name = colon < 0 ? id : id.slice(0, colon)
  const [start = 0, end = 0, part = 0] = name.split('~').map(Number)
  const window = { start, end: 'gapMs' in windowing ? end : start + windowing.sizeMs }
  return { id, key, window, part }
}
