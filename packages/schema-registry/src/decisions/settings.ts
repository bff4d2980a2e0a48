// Decides on `config` and `mode`: of a subject, of a context, or for null of the default context.

import { RegistryError } from '../api.ts'
import { GLOBAL_CONTEXT, isInScope } from './contexts.ts'
import { type Config, configRecord, type Mode, modeRecord } from './records.ts'
import type { Decision, RegistryState } from './state.ts'

/** Null removes a setting; one that is left out stays. */
export type ConfigChange = { readonly [Name in keyof Config]?: Config[Name] | null }

export function getConfig(state: RegistryState, subject: string | null, orGlobal: boolean): Config {
  const applied = state.configOf(subject)
  if (orGlobal) return applied
  if (!isTopLevel(subject) && !state.configs.has(subject)) {
    const message = `Subject '${subject}' does not have subject-level compatibility configured`
    throw new RegistryError('SUBJECT_COMPATIBILITY_NOT_CONFIGURED', message)
  }
  const own = state.configs.get(subject)
  const unset = isTopLevel(subject) ? state.defaultCompatibility : applied.compatibilityLevel
  return { ...own, compatibilityLevel: own?.compatibilityLevel ?? unset }
}

export function setConfig(
  state: RegistryState,
  subject: string | null,
  change: ConfigChange,
): Decision<Config> {
  expectWritable(state, subject)
  const all = Object.entries({ ...state.configs.get(subject), ...change })
  const config: Config = Object.fromEntries(all.filter(([, value]) => value !== null))
  return { records: [configRecord(subject, config)], reply: config }
}

export function deleteConfig(state: RegistryState, subject: string | null): Decision<Config> {
  if (!isTopLevel(subject) && !state.configs.has(subject)) throw notFound(subject)
  expectWritable(state, subject)
  return { records: [configRecord(subject, null)], reply: getConfig(state, subject, false) }
}

export function getMode(state: RegistryState, subject: string | null, orGlobal: boolean): Mode {
  if (orGlobal) return state.modeOf(subject)
  if (isTopLevel(subject) || state.modes.has(subject))
    return state.modes.get(subject) ?? 'READWRITE'
  const message = `Subject '${subject}' does not have subject-level mode configured`
  throw new RegistryError('SUBJECT_MODE_NOT_CONFIGURED', message)
}

export function setMode(
  state: RegistryState,
  subject: string | null,
  mode: Mode | null,
  isForced: boolean,
): Decision<Mode | null> {
  const isEntering = mode === 'IMPORT' && state.modeOf(subject) !== mode && !isForced
  if (isEntering && state.subjects(false).some((it) => isInScope(it, subject))) {
    const message = 'Cannot import since found existing subjects; force=true allows it'
    throw new RegistryError('OPERATION_NOT_PERMITTED', message)
  }
  return { records: [modeRecord(subject, mode)], reply: mode }
}

/** With `isRecursive`, also those of a context's subjects. */
export function deleteMode(
  state: RegistryState,
  subject: string | null,
  isRecursive: boolean,
): Decision<Mode | undefined> {
  const isSet = isTopLevel(subject) || state.modes.has(subject)
  if (!isSet && !isRecursive) throw notFound(subject)
  const inner = [...state.modes.keys()].filter(
    (it) => isRecursive && it !== null && it !== subject && isInScope(it, subject),
  )
  return {
    records: [subject, ...inner].map((it) => modeRecord(it, null)),
    reply: isSet ? getMode(state, subject, false) : undefined,
  }
}

export function expectWritable(state: RegistryState, subject: string | null): void {
  if (!state.modeOf(subject).startsWith('READONLY')) return
  const what = subject === null ? 'The registry' : `Subject ${subject}`
  throw new RegistryError('OPERATION_NOT_PERMITTED', `${what} is in read-only mode`)
}

/** These have settings without being given any. */
function isTopLevel(subject: string | null): boolean {
  return subject === null || subject === GLOBAL_CONTEXT
}

function notFound(subject: string | null): RegistryError {
  return new RegistryError('SUBJECT_NOT_FOUND', `Subject '${subject}' not found.`)
}
