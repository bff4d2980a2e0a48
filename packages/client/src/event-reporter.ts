// Passes events to the application's hook. Without one they become warnings, few enough for a log.

import type { Millis } from '@actorlog/ports'
import type { ClientDoors } from './doors.ts'
import { invalidArgument } from './errors.ts'
import type { ClientEvent, CommitFailedEvent, RetryEvent } from './events.ts'

/** The least time between two warnings of one type and subject. */
const warnEveryMs = 60_000
/** Further topics and groups share the warnings of their type. */
const subjectsMax = 100
/** With back-off this many attempts take about 25 s, which is longer than a fail-over. */
const attemptsBeforeWarning = 30

const commits: Readonly<Record<CommitFailedEvent['during'], string>> = {
  'auto-commit': 'a background commit',
  revocation: 'the commit before a rebalance',
  close: 'the commit on close',
  acknowledgement: 'an acknowledgement',
}

/** Reports the events of one client. */
export class EventReporter {
  readonly #doors: Pick<ClientDoors, 'clock' | 'warn'>
  readonly #hook: ((event: ClientEvent) => unknown) | undefined
  /** By code and subject: when the last was given, and how many have been left out since. */
  readonly #warned = new Map<string, { at: Millis; omitted: number }>()

  constructor(doors: Pick<ClientDoors, 'clock' | 'warn'>, hook?: (event: ClientEvent) => unknown) {
    this.#doors = doors
    this.#hook = checkedHook(hook)
  }

  /** Never throws. The hook runs later in this turn, so that it may call the client. */
  emit(event: ClientEvent): void {
    const hook = this.#hook
    if (hook === undefined) {
      if (deservesWarning(event)) this.#warn(codeOf(event), event.message, subjectOf(event))
      return
    }
    Promise.resolve(event)
      .then(hook)
      .catch((error: unknown) => {
        const why = error instanceof Error ? error.message : typeof error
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

  #warn(code: string, message: string, subject = ''): void {
    const own = code + subject
    const key = this.#warned.has(own) || this.#warned.size < subjectsMax ? own : code
    const now = this.#doors.clock.now()
    const last = this.#warned.get(key)
    if (last !== undefined && now - last.at < warnEveryMs) {
      last.omitted += 1
      return
    }
    this.#warned.set(key, { at: now, omitted: 0 })
    const more = last?.omitted ? ` (and ${last.omitted} more since the last such warning)` : ''
    this.#doors.warn?.(message + more, code)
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
  return ` ${event.topic} ${'processor' in event ? event.processor : (event.group ?? '')}`
}

function codeOf({ type }: ClientEvent): string {
  return `ACTORLOG_${type.replace(/[A-Z]/g, '_$&').toUpperCase()}`
}
