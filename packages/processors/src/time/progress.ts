// What a task stores beside its offsets in the changelog's record `progress`, and which changes of a processor's
// definition that rules out. Pure. JSON has no infinity: a time that has not begun is null.
import { invalid } from '@actorlog/runtime/actors'
import type { StoredDeclared } from '../declared/declared-time.ts'
import type { Windowing } from '../records/windows.ts'
import type { Writer } from '../records/writers.ts'
import type { StoredClock } from './record-clock.ts'

/** What the stored states and offsets depend on. */
export interface Layout {
  /** The size of tumbling or hopping windows. */
  readonly windowMs?: number | null | undefined
  /** Only for hopping windows. */
  readonly advanceMs?: number | undefined
  readonly gapMs?: number | undefined
  readonly isJoin?: true | undefined
  /** The number of partitions of the repartition topic; only with `keyBy`. */
  readonly keyPartitions?: number | undefined
}

/** The stream time of a partition of an input, a jump that does not count yet, and the processors that write to it. */
export type StoredSource = readonly [
  topic: string,
  time: number | null,
  jump: number | null,
  /** Only releases up to 0.9.0 have put anything here. */
  guessed?: Readonly<Record<string, unknown>>,
  declared?: StoredDeclared,
]

/** Event times from the first up to but excluding the second. */
export type Span = readonly [from: number, to: number]

/** Release 0.1.0 wrote only `windowMs` and `streamTime`. */
export interface Progress extends Layout {
  /** The watermark. */
  readonly streamTime?: number | null
  /** Stored, so that a longer grace does not open closed windows again. */
  readonly closedUpTo?: number | null
  /** Later windows that a wrong stream time has closed. Releases up to 0.9.0 do not write it. */
  readonly closedAhead?: readonly Span[] | undefined
  /** As in `ChainFacts`. */
  readonly unnamed?: Writer | undefined
  readonly times?: readonly StoredSource[]
  readonly sources?: readonly (readonly [
    name: string,
    time: number | null,
    position: string,
    isWaiting?: true,
  ])[]
  /** The `version` of the code that has last run. */
  readonly stateVersion?: number
  /** The earliest event time of the records of blocked keys. The name is that of the stored format. */
  readonly heldTime?: number | null
  /** Whether it has had outputs, whose readers need its event time. */
  readonly hasSent?: boolean
  /** Whether release 0.5.0 or a later one has begun the processor. */
  readonly carriesTime?: boolean
  /** As `EventTimes.lagMs`. */
  readonly timeLagMs?: number | null
  /** The event time of the record that `timeLagMs` is from. */
  readonly lastTime?: number | undefined
  /** As in `CarriedTimes`. */
  readonly marking?: readonly string[] | undefined
  /** As in `Frontier`. */
  readonly unmatchedTo?: readonly string[] | undefined
  /** Whether every state has its expiry. */
  readonly isExpiring?: boolean | undefined
  /** Once it has had timers. */
  readonly clock?: StoredClock | undefined
  /** For tools, if there are any: the keys that fail, and the records that wait in the changelog. */
  readonly blockedKeys?: number | undefined
  readonly waitingRecords?: number | undefined
  /** The first timer or expiry, and the next attempt of a blocked key, by the wall clock. The test kit reads them. */
  readonly nextTimerAt?: number | null
  readonly nextRetryAt?: number | null
}

export function layoutOf(
  windowing: Windowing | undefined,
  keyPartitions: number | undefined,
): Layout {
  if (windowing === undefined) return { windowMs: null, keyPartitions }
  if ('gapMs' in windowing)
    return { windowMs: null, gapMs: windowing.gapMs, isJoin: windowing.isJoin, keyPartitions }
  const { sizeMs, advanceMs } = windowing
  return {
    windowMs: sizeMs,
    advanceMs: advanceMs === sizeMs ? undefined : advanceMs,
    keyPartitions,
  }
}

/** The windows of a layout, which does not have their grace. */
export function windowingIn({ windowMs, advanceMs, gapMs }: Layout): Windowing | undefined {
  if (gapMs !== undefined) return { gapMs, graceMs: 0 }
  if (typeof windowMs !== 'number') return undefined
  return { sizeMs: windowMs, advanceMs: advanceMs ?? windowMs, graceMs: 0 }
}

/** Throws unless today's definition and topics fit what was stored. */
export function checkLayout(stored: Layout, now: Layout): void {
  const [before, after] = [describe(stored), describe(now)]
  if (before === after) return
  throw invalid(
    `The processor's stored state has ${before}, but now it has ${after}. To change that, give the processor a new name.`,
  )
}

function describe({ windowMs, advanceMs, gapMs, isJoin, keyPartitions }: Layout): string {
  let windows = typeof windowMs === 'number' ? `windows of ${windowMs} ms` : 'no windows'
  if (advanceMs !== undefined) windows += ` that advance by ${advanceMs} ms`
  if (gapMs !== undefined) windows = `sessions with a gap of ${gapMs} ms`
  if (isJoin) windows = `a join within ${gapMs} ms`
  if (keyPartitions === undefined) return windows
  return `${windows} and 'keyBy' over ${keyPartitions} partitions`
}
