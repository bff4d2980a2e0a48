// Passes events to the application's hook. Without one they become warnings, few enough for a log.
// What is left out is summed up in one more warning, after a minute or when the client closes.

import type { Millis } from '@actorlog/io-interfaces'
import { textWithoutCredentials } from '@actorlog/io-node/credentials'
import { isError, messageOf } from '@actorlog/io-node/errors'
import type { ClientDoors } from './doors.ts'
import { invalidArgument } from './errors.ts'
import type { ClientEvent, CommitFailedEvent, RetryEvent } from './events.ts'

/** The least time between two warnings of one type and subject. */
const warnEveryMs = 60_000
/** Further topics and groups share the warnings of their type. */
const subjectsMax = 100
/** With back-off this many attempts take about 25 s, which is longer than a fail-over. */
const attemptsBeforeWarning = 30

const SINCE = 'since the last such warning'

const commits: Readonly<Record<CommitFailedEvent['during'], string>> = {
  'auto-commit': 'a background commit',
  revocation: 'the commit before a rebalance',
  close: 'the commit on close',
  acknowledgement: 'an acknowledgement',
}

/** The warnings of one type and subject since the last that was given. */
interface Pause {
  readonly code: string
  readonly since: Millis
  omitted: number
  /** The sum of the records or lookups that the omitted events count. */
  count: bigint
  /** Set while a warning is owed for the omitted ones. */
  owed?: { text(pause: Pause): string; readonly cancel: () => void }
}

type ReporterDoors = Pick<ClientDoors, 'clock' | 'warn' | 'timer'>

/** Reports the events of one client. */
export class EventReporter {
  readonly #doors: ReporterDoors
  readonly #hook: ((event: ClientEvent) => unknown) | undefined
  /** By code and subject. */
  readonly #pauses = new Map<string, Pause>()
  #isClosed = false

  constructor(doors: ReporterDoors, hook?: (event: ClientEvent) => unknown) {
    this.#doors = doors
    this.#hook = checkedHook(hook)
  }

  /** Warns of all that has been left out. No later warning is left out, except those of retries. */
  close(): void {
    this.#isClosed = true
    for (const key of this.#pauses.keys()) this.#sumUp(key)
  }

  /** Never throws. The hook runs later in this turn, so that it may call the client. */
  emit(event: ClientEvent): void {
    const hook = this.#hook
    if (hook === undefined) {
      if (deservesWarning(event)) this.#warn(codeOf(event), event.message, event)
      return
    }
    Promise.resolve({ ...event, message: textWithoutCredentials(event.message) })
      .then(hook)
      .catch((error: unknown) => {
        const why = isError(error) ? messageOf(error) : typeof error
        this.#warn('ACTORLOG_ON_EVENT_FAILED', `onEvent failed (${why}) for: ${event.message}`)
      })
  }

  retry(retry: Omit<RetryEvent, 'type' | 'message'>): void {
    const { operation, attempt, error } = retry
    const message = `retrying after ${operation} attempt ${attempt} failed: ${error.message}`
    this.emit({ type: 'retry', message, ...retry })
  }

  commitFailed(failure: Omit<CommitFailedEvent, 'type' | 'message'>): void {
    const { group, during, error } = failure
    const message = `records of group ${group} may be delivered again: ${commits[during]} failed: ${error.message}`
    this.emit({ type: 'commitFailed', message, ...failure })
  }

  #warn(code: string, message: string, event?: ClientEvent): void {
    const own = code + (event === undefined ? '' : subjectOf(event))
    const key = this.#pauses.has(own) || this.#pauses.size < subjectsMax ? own : code
    const now = this.#doors.clock.now()
    const last = this.#pauses.get(key)
    // Retries lose nothing, and need no warning once they have ended.
    const isRetry = event?.type === 'retry'
    const isPaused =
      last !== undefined && (now - last.since < warnEveryMs || last.owed !== undefined)
    if (!isPaused || (this.#isClosed && !isRetry)) {
      this.#pauses.set(key, { code, since: now, omitted: 0, count: 0n })
      const more = last?.omitted ? ` (and ${last.omitted} more ${SINCE})` : ''
      return this.#doors.warn?.(message + more, code)
    }
    last.omitted += 1
    last.count += countOf(event)
    if (isRetry) return
    const cancel =
      last.owed?.cancel ?? this.#doors.timer(last.since + warnEveryMs - now, () => this.#sumUp(key))
    last.owed = { cancel, text: (pause) => summaryOf(pause, message, event, key !== own) }
  }

  #sumUp(key: string): void {
    const pause = this.#pauses.get(key)
    if (pause?.owed === undefined) return
    pause.owed.cancel()
    const { code } = pause
    this.#pauses.set(key, { code, since: this.#doors.clock.now(), omitted: 0, count: 0n })
    this.#doors.warn?.(pause.owed.text(pause), code)
  }
}

function countOf(event: ClientEvent | undefined): bigint {
  if (event?.type === 'recordsSkipped') return event.to - event.from
  return event !== undefined && 'count' in event ? BigInt(event.count) : 0n
}

/** `message` and `event` are the last that were left out. `isShared`: those before may have had other subjects. */
function summaryOf(
  { omitted, count }: Pause,
  message: string,
  event: ClientEvent | undefined,
  isShared: boolean,
): string {
  const s = count === 1n ? '' : 's'
  const others = isShared ? ' and others' : ''
  switch (event?.type) {
    case 'recordsLate':
      return `the processor '${event.processor}'${others} got ${count} more late record${s} of ${event.topic}${others} ${SINCE}`
    case 'lookupsLate':
      return `the processor '${event.processor}'${others} made ${count} more lookup${s} further back than the history of the table '${event.topic}'${others} ${SINCE}`
    case 'lookupsIncomplete':
      return `the processor '${event.processor}'${others} made ${count} more lookup${s} that may have missed a value of the table '${event.topic}'${others} ${SINCE}; the last time: ${message}`
    case 'recordsSkipped':
      return `${count} more offset${s} of ${event.topic}${others} skipped ${SINCE}; the last time: ${message}`
    default:
      return omitted === 1 ? message : `${message} (and ${omitted - 1} more ${SINCE})`
  }
}

function checkedHook<T>(hook: T | undefined): T | undefined {
  if (hook === undefined || typeof hook === 'function') return hook
  throw invalidArgument('onEvent must be a function')
}

function deservesWarning(event: ClientEvent): boolean {
  if (event.type === 'commitFailed' && event.during === 'auto-commit') {
    // The commit that follows a fail-over or precedes the rebalance covers the same records.
    return !event.error.retriable && event.error.code !== 'REBALANCE_IN_PROGRESS'
  }
  if (event.type !== 'retry') return true
  // A call that runs out of retries rejects, which says enough.
  return event.operation !== 'request' && event.attempt >= attemptsBeforeWarning
}

/** A loss in one topic or group must not hide that in another. Retries share their cause. */
function subjectOf(event: ClientEvent): string {
  if (event.type === 'retry') return ''
  if (event.type === 'commitFailed') return ` ${event.group}`
  if (event.type === 'transactionHanging') return ` ${event.topic} ${event.partition}`
  return ` ${event.topic} ${'processor' in event ? event.processor : (event.group ?? '')}`
}

function codeOf({ type }: ClientEvent): string {
  return `ACTORLOG_${type.replace(/[A-Z]/g, '_$&').toUpperCase()}`
}
