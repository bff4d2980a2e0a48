// The options of `system.pool`, and their validation.
import type { Duration, Millis } from '@actorlog/io-interfaces'
import { THREADS_MAX } from '../../../threads/topology.ts'
import {
  checkInteger,
  invalid,
  limitOf,
  type Settings,
  type SpawnSettings,
} from '../../api/options.ts'
import { checkNoDecider, memberSupervise, settingsOf } from '../../api/spawn-settings.ts'
import type { AnyDefinition } from '../../definitions/definition.ts'

/** Options of `system.pool`. The pool has room for `mailbox.capacity` (default 1) unfinished jobs for each member. */
export interface PoolOptions extends SpawnSettings {
  /** The number of members. Default: one per worker thread, or one for each of its `threads`. */
  readonly size?: number
  /**
   * How long a job may run, from its start, or `Infinity`. For the pool's jobs it takes the place of `handlerTimeout`,
   * `blockedTimeout` and the default of `askTimeout`. A job that never yields ends its thread.
   */
  readonly jobTimeout?: Duration
  /** Gives the pool so many threads of its own, which start with its first job. Default: it shares the workers. */
  readonly threads?: number
  /**
   * One of the pool's `threads` ends after this time without a job, and starts again with the next job. Not for members
   * with a `state`. Default `Infinity`.
   */
  readonly idleTimeout?: Duration
}

/** Options of `system.pool` for a plain module. */
export interface ModulePoolOptions extends PoolOptions {
  /** Names the pool in errors and events, after the name of its file. Default: a number. */
  readonly id?: string
}

/** The names of `PoolOptions`. */
export const POOL_OPTIONS: readonly string[] = [
  'supervise',
  'mailbox',
  'size',
  'jobTimeout',
  'threads',
  'idleTimeout',
]

/** The options of a pool, checked. */
export interface PoolSettings {
  /** Those of each member. */
  readonly settings: Settings
  readonly size: number | undefined
  readonly jobTimeoutMs: Millis | undefined
  readonly threads: number | undefined
  readonly idleTimeoutMs: Millis
}

const POOL_SIZE_MAX = 10_000

/** `definition` is undefined for a plain module. */
export function poolSettingsOf(
  definition: AnyDefinition | undefined,
  options: PoolOptions,
): PoolSettings {
  const { size, jobTimeout, threads, idleTimeout } = options
  if (size !== undefined) checkInteger(size, 'size', 1, POOL_SIZE_MAX)
  checkNoDecider(options)
  // The members of a plain module have no state that a restart could renew.
  const settings = settingsOf(definition?.behavior ?? { supervise: 'resume' }, options, 1)
  if (settings.supervise === 'stop' || settings.supervise === 'escalate')
    throw invalid(
      `The members of a pool restart or resume; with '${settings.supervise}' it would lose them.`,
    )
  const jobTimeoutMs = jobTimeout === undefined ? undefined : limitOf(jobTimeout, 'jobTimeout')
  if (jobTimeoutMs === 0) throw invalid("'jobTimeout' must be above 0. Infinity sets no limit.")
  checkThreads(definition, options)
  return {
    settings: { ...settings, supervise: memberSupervise(settings.supervise) },
    size,
    jobTimeoutMs,
    threads,
    idleTimeoutMs:
      idleTimeout === undefined ? Number.POSITIVE_INFINITY : limitOf(idleTimeout, 'idleTimeout'),
  }
}

function checkThreads(
  definition: AnyDefinition | undefined,
  { size, threads, idleTimeout }: PoolOptions,
): void {
  if (threads !== undefined) checkInteger(threads, 'threads', 1, THREADS_MAX - 1)
  if (threads !== undefined && size !== undefined && size < threads)
    throw invalid(`A pool with ${threads} threads needs a 'size' of at least ${threads}.`)
  if (idleTimeout === undefined) return
  if (threads === undefined)
    throw invalid(
      "'idleTimeout' ends the threads that a pool has for itself, so it needs 'threads'.",
    )
  if (definition?.behavior.state !== undefined || definition?.openJournal !== undefined)
    throw invalid(
      `The members of '${definition.name}' have a state, which would end with their thread. Leave 'idleTimeout' out.`,
    )
}
