// The options of one actor, the checks of single values, and the options' translation into the runtime's supervision.
import {
  builtInClassOf,
  DURATION_FORMS,
  type Duration,
  type Millis,
  parseDuration,
  parseSignedDuration,
} from '@actorlog/io-interfaces'
import { isFieldOfHandlerContext } from '@actorlog/io-interfaces/handler-context'
import { ActorError } from '../../errors.ts'
import type { RestartSupervision } from '../../system.ts'

/** What follows one throw. */
export type Directive = 'restart' | 'resume' | 'stop' | 'escalate'

/** Restarts with a back-off that doubles from `backoff` up to `maxBackoff`. */
export interface RestartOptions {
  /** See `afterMaxRestarts` for the next failure. A life of `resetAfter` resets the count. Default: no limit. */
  readonly maxRestarts?: number
  /** What follows that failure: the parent fails too ('escalate', the default), or only this actor ends ('stop'). */
  readonly afterMaxRestarts?: 'escalate' | 'stop'
  /** The pause before the first restart. The default is 10 ms. */
  readonly backoff?: Duration
  /** The longest pause before a restart. The default is 1 s. */
  readonly maxBackoff?: Duration
  /**
   * How long the actor must run before its restarts are counted anew. The default is 10 s with `maxRestarts`, and
   * otherwise 1 s.
   */
  readonly resetAfter?: Duration
  /**
   * Chooses by the error what follows a throw. Undefined means 'restart'. A function cannot be sent to a thread, so
   * give it in the definition, or in the spawn of a child without `worker`.
   */
  readonly decide?: (error: unknown) => Directive | undefined
}

/**
 * What follows a throw: a fresh state ('restart'), the same state ('resume'), the end of the actor ('stop'), or a
 * failure of its parent ('escalate'), which stops an actor that has none.
 */
export type Supervise = 'restart' | 'resume' | 'stop' | 'escalate' | RestartOptions

/** The bound of a mailbox. */
export interface MailboxSettings {
  /** How many messages from one thread may be in the mailbox, the one being handled included. Default 1,024. */
  readonly capacity?: number
  /** Further messages wait at the sender ('block', the default), or fail with ACTOR_OVERLOADED ('reject'). */
  readonly overflow?: 'block' | 'reject'
  /**
   * How many messages may be stashed, deferred or streaming. Further asks fail with ACTOR_OVERLOADED, and the promises
   * of further tells wait. Default 10,000.
   */
  readonly stashCapacity?: number
}

/** The options that a definition and `spawn` share. */
export interface SpawnSettings {
  /** What happens to the actor when it fails. The default is 'restart'. */
  readonly supervise?: Supervise
  /** How many messages may wait for the actor, and what happens to further ones. */
  readonly mailbox?: MailboxSettings
}

/** The settings of one actor, with all defaults applied. */
export interface Settings {
  /** Without `decide`, since settings are sent to the actor's thread. */
  readonly supervise: Supervise
  /** Whether `supervise` is that of the definition. */
  readonly isDefaultSupervise: boolean
  readonly stashCapacity: number
  readonly capacity: number
  readonly overflow: 'block' | 'reject'
}

/** How many tells a full stash still keeps, beside a mailbox's capacity for each sending thread. */
export const STASH_SURPLUS_MAX = 100_000
export const DIRECTIVES: readonly unknown[] = ['restart', 'resume', 'stop', 'escalate']

/** The error for a wrong argument. */
export function invalid(message: string): ActorError {
  return new ActorError('ACTOR_INVALID_ARGUMENT', message)
}

/** A duration in ms; throws if it is malformed. `others` names further forms that the option takes. */
export function millisOf(duration: unknown, option: string, others = ''): Millis {
  const ms = parseDuration(duration)
  if (ms !== undefined) return ms
  throw invalid(`'${option}' takes ${others}${DURATION_FORMS}, not '${duration}'.`)
}

/** A time limit in ms, which may be `Infinity`. */
export function limitOf(limit: Duration, option: string): Millis {
  return limit === Number.POSITIVE_INFINITY ? limit : millisOf(limit, option)
}

/** The delay of a timer. One that was computed from a deadline is negative once that has passed, and is due at once. */
export function delayOf(delay: unknown, option: string, others?: string): Millis {
  const ms = typeof delay === 'number' ? delay : parseSignedDuration(delay)
  return ms !== undefined && ms < 0 ? 0 : millisOf(delay, option, others)
}

/** Throws unless `value` is an integer within the bounds. */
export function checkInteger(value: number, option: string, min: number, max?: number): void {
  if (Number.isSafeInteger(value) && value >= min && value <= (max ?? value)) return
  const range = max === undefined ? `of at least ${min}` : `from ${min} to ${max}`
  throw invalid(`'${option}' takes an integer ${range}, not '${value}'.`)
}

/** Throws if an option is not among the known ones, so that a misspelled one is not ignored. */
export function checkKeys(options: object, known: readonly string[], owner: string): void {
  if (options instanceof Promise) throw invalid(`${owner} was given a promise. Await it first.`)
  const other = Array.isArray(options) ? undefined : builtInClassOf(options)
  if (other !== undefined)
    throw invalid(`${owner} takes an object with ${known.join(', ')}, and no ${other}.`)
  const unknown = Object.keys(options).find(
    (key) => !known.includes(key) && !isFieldOfHandlerContext(options, key),
  )
  if (unknown !== undefined)
    throw invalid(`${owner} has no option '${unknown}'. It has: ${known.join(', ')}.`)
}

export function deciderOf({ supervise }: SpawnSettings): RestartOptions['decide'] {
  return typeof supervise === 'object' ? supervise?.decide : undefined
}

/** Throws if `decide` does, or returns something else. */
export function directiveOf(
  supervise: Supervise,
  decide: RestartOptions['decide'],
  error: unknown,
): Directive {
  if (typeof supervise === 'string') return supervise
  const directive = decide?.(error) ?? 'restart'
  if (DIRECTIVES.includes(directive)) return directive
  throw invalid(`'decide' must return ${DIRECTIVES.join(', ')} or undefined, not '${directive}'.`)
}

/** The core's rules for restarts. With 'resume' they apply only to an instance that fails to start. */
export function supervisionOf(supervise: Supervise): RestartSupervision {
  const options: RestartOptions = typeof supervise === 'object' ? supervise : {}
  const { maxRestarts, backoff = 10, maxBackoff = '1s' } = options
  return {
    onFailure: 'restart',
    backoffMsMin: millisOf(backoff, 'backoff'),
    backoffMsMax: Math.max(millisOf(backoff, 'backoff'), millisOf(maxBackoff, 'maxBackoff')),
    quietMs: millisOf(
      options.resetAfter ?? (maxRestarts === undefined ? '1s' : '10s'),
      'resetAfter',
    ),
    ...(maxRestarts === undefined ? {} : { restartsMax: maxRestarts }),
  }
}
