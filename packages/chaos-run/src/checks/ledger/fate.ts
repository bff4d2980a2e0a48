// The one rule for an input that lacks its output, be it a record, a request or a row. The waits of a run and its
// verdict both follow from this function.

/** A span of time in which the application was up, met no fault, and finished no input. */
export interface QuietPeriod {
  readonly fromMs: number
  readonly toMs: number
}

/** What a run has shown of the application as a whole. */
export interface Silence {
  /** In the order of time. The last ends now, and is empty if the application is at work. */
  readonly periods: readonly QuietPeriod[]
  readonly isHealed: boolean
  /** How the application has ended by itself. After a `clean` exit it has nothing left, after a `failed` one it may. */
  readonly exit: 'clean' | 'failed' | undefined
}

/** The time that an input has for its output, and the field of a scenario that sets it. */
export interface Allowance {
  readonly ms: number
  readonly field: 'heal.within' | 'within'
}

/** An input without its output. */
export interface OpenInput {
  /**
   * When the application last said that it was done with the input: by a commit, a response or a row. Undefined while
   * the input, or a record that carries it, waits in one of the application's topics.
   */
  readonly releasedMs: number | undefined
  readonly allowance: Allowance
  /** The requests show that the application is past it without having got it, or that a broker has lost its output. */
  readonly isSkipped?: boolean
  /** It has met a fault, and later inputs have their output. */
  readonly isSuspected: boolean
  /** The application may have held it back for a shutdown, and was killed instead. */
  readonly needsShutdown: boolean
}

/**
 * The output may yet come. `queued`: the input waits in a topic of the application, or for an application that has
 * failed. `shutdown`: the application could not be asked to stop. `silent`: no input of its hop has any output. The
 * other causes end by time, in `leftMs`.
 */
export type Pending = { readonly fate: 'pending' } & (
  | { readonly cause: 'queued' | 'shutdown' | 'silent' }
  | { readonly cause: 'in-time' | 'suspected'; readonly leftMs: number }
)

/** No output is going to come. `waited` is absent if that does not rest on silence. */
export interface Overdue {
  readonly fate: 'overdue'
  readonly waited?: Allowance
}

/** Silence proves a loss only if the application had nothing else to do for the input's whole time. */
export function fateOf(input: OpenInput, { periods, isHealed, exit }: Silence): Pending | Overdue {
  const { releasedMs, allowance, isSuspected } = input
  if (input.isSkipped) return { fate: 'overdue' }
  if (releasedMs === undefined) return { fate: 'pending', cause: 'queued' }
  const waitedIn = ({ fromMs, toMs }: QuietPeriod): number =>
    Math.max(0, toMs - Math.max(fromMs, releasedMs))
  // Before healing, an input that nothing has passed may be waiting for further ones, as in a batch.
  const isOver = (isHealed || isSuspected) && periods.some((it) => waitedIn(it) >= allowance.ms)
  if (isOver || exit === 'clean')
    return input.needsShutdown
      ? { fate: 'pending', cause: 'shutdown' }
      : { fate: 'overdue', ...(isOver && { waited: allowance }) }
  if (exit === 'failed') return { fate: 'pending', cause: 'queued' }
  const current = periods.at(-1)
  const leftMs = Math.max(0, allowance.ms - (current ? waitedIn(current) : 0))
  return { fate: 'pending', cause: isSuspected ? 'suspected' : 'in-time', leftMs }
}
