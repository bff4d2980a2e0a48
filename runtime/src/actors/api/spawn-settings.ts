// Checks the settings of a definition and of a spawn, and applies their defaults.
import type { ResourceLimits } from 'node:worker_threads'
import { withPlainDurations } from '@actorlog/io-interfaces'
import {
  checkInteger,
  checkKeys,
  DIRECTIVES,
  deciderOf,
  invalid,
  type RestartOptions,
  type Settings,
  type SpawnSettings,
  type Supervise,
  supervisionOf,
} from './options.ts'

const CAPACITY = 1024
const STASH_CAPACITY = 10_000
/** One object, which most actors share. */
const DEFAULT_SETTINGS: Settings = {
  supervise: 'restart',
  isDefaultSupervise: true,
  stashCapacity: STASH_CAPACITY,
  capacity: CAPACITY,
  overflow: 'block',
}
const RESTART_KEYS: readonly string[] = [
  'maxRestarts',
  'afterMaxRestarts',
  'backoff',
  'maxBackoff',
  'resetAfter',
  'decide',
]
const LIMIT_KEYS: readonly string[] = [
  'maxOldGenerationSizeMb',
  'maxYoungGenerationSizeMb',
  'codeRangeSizeMb',
  'stackSizeMb',
]

export function checkSpawnSettings({ supervise = 'restart', mailbox = {} }: SpawnSettings): void {
  if (typeof supervise === 'object' && supervise !== null) {
    checkKeys(supervise, RESTART_KEYS, "'supervise'")
    checkInteger(supervise.maxRestarts ?? 0, 'maxRestarts', 0)
    checkAfterMaxRestarts(supervise)
    supervisionOf(supervise)
    if (supervise.decide !== undefined && typeof supervise.decide !== 'function')
      throw invalid("'decide' takes a function, which gets the error.")
  } else if (typeof supervise === 'function') {
    throw invalid('To decide by the error, write supervise: { decide: (error) => … }.')
  } else if (!DIRECTIVES.includes(supervise)) {
    throw invalid(`'supervise' takes ${DIRECTIVES.join(', ')} or an object, not '${supervise}'.`)
  }
  if (typeof mailbox !== 'object' || mailbox === null)
    throw invalid("'mailbox' takes an object: { capacity, overflow }.")
  checkKeys(mailbox, ['capacity', 'overflow', 'stashCapacity'], "'mailbox'")
  checkInteger(mailbox.stashCapacity ?? STASH_CAPACITY, 'stashCapacity', 1)
  checkInteger(mailbox.capacity ?? CAPACITY, 'capacity', 1)
  const { overflow = 'block' } = mailbox
  if (overflow !== 'block' && overflow !== 'reject')
    throw invalid(`'overflow' takes block or reject, not '${overflow}'.`)
}

function checkAfterMaxRestarts({ maxRestarts, afterMaxRestarts }: RestartOptions): void {
  if (afterMaxRestarts === undefined) return
  if (afterMaxRestarts !== 'escalate' && afterMaxRestarts !== 'stop')
    throw invalid(`'afterMaxRestarts' takes escalate or stop, not '${afterMaxRestarts}'.`)
  if (maxRestarts === undefined) throw invalid("'afterMaxRestarts' needs 'maxRestarts'.")
}

/** The options of `spawn` over those of the definition, over the defaults. */
export function settingsOf(
  definition: SpawnSettings,
  options: SpawnSettings,
  capacity: number = CAPACITY,
): Settings {
  if (hasNoSettings(options) && hasNoSettings(definition) && capacity === CAPACITY)
    return DEFAULT_SETTINGS
  checkSpawnSettings(options)
  return {
    supervise: plainSupervise(options.supervise ?? definition.supervise ?? 'restart'),
    isDefaultSupervise: options.supervise === undefined,
    stashCapacity:
      options.mailbox?.stashCapacity ?? definition.mailbox?.stashCapacity ?? STASH_CAPACITY,
    capacity: options.mailbox?.capacity ?? definition.mailbox?.capacity ?? capacity,
    overflow: options.mailbox?.overflow ?? definition.mailbox?.overflow ?? 'block',
  }
}

function hasNoSettings({ supervise, mailbox }: SpawnSettings): boolean {
  return supervise === undefined && mailbox === undefined
}

/** As data that `postMessage` can carry. */
function plainSupervise(supervise: Supervise): Supervise {
  if (typeof supervise !== 'object') return supervise
  const { decide: _, ...rest } = supervise
  return withPlainDurations(rest)
}

/** For the options of `system.spawn` and `system.pool`. */
export function checkNoDecider(options: SpawnSettings): void {
  if (deciderOf(options) !== undefined)
    throw invalid(
      "A function cannot be sent to a thread. Put 'supervise' with 'decide' into the definition.",
    )
}

/** A job that throws must not hold up the others, so a member restarts at once unless the user has chosen a pause. */
export function memberSupervise(supervise: Supervise): Supervise {
  const options = supervise === 'restart' ? {} : supervise
  if (typeof options !== 'object' || (options.backoff ?? options.maxBackoff) !== undefined)
    return supervise
  return { ...options, backoff: 0 }
}

/** Node ignores a limit that is misspelled or is no number. */
export function checkResourceLimits(limits: ResourceLimits): void {
  if (typeof limits !== 'object' || limits === null)
    throw invalid("'resourceLimits' takes an object, such as { maxOldGenerationSizeMb: 512 }.")
  checkKeys(limits, LIMIT_KEYS, "'resourceLimits'")
  for (const [key, value] of Object.entries(limits)) {
    if (value !== undefined && !(Number.isFinite(value) && value > 0))
      throw invalid(`'${key}' takes a number of megabytes above 0, not '${value}'.`)
  }
}
