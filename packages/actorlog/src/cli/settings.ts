// Parses settings (`key=value`) and prints them as tables. A name that Kafka does not know is rejected before anything
// is sent.

import type { ConfigChange, ConfigDescription } from '@actorlog/client'
import type { Catalogue } from '@actorlog/config'
import type { SettingOwner } from '@actorlog/config/setting-warnings'
import { jsonLine } from '../library/text/json.ts'
import type { Warn } from '../library/warn.ts'
import { usageError } from './command-error.ts'
import type { Globals } from './globals.ts'
import type { Io } from './io.ts'
import { table } from './output/table.ts'
import { warnLoudly } from './output/warning.ts'

/** Parses `key=value` words. */
export async function settingsOf(
  owner: SettingOwner,
  words: readonly string[],
): Promise<Record<string, string>> {
  const settings: Record<string, string> = {}
  if (words.length === 0) return settings
  const known = await catalogueOf(owner)
  for (const word of words) {
    const at = word.indexOf('=')
    if (at < 1) throw usageError(`invalid setting '${word}': expected key=value`)
    const name = word.slice(0, at).trim()
    const typed = word.slice(at + 1)
    // Kafka's tool puts a list in brackets: cleanup.policy=[compact,delete].
    const value = known?.get(name)?.type === 'list' ? typed.replace(/^\[(.*)\]$/s, '$1') : typed
    const fault = known?.fault(name, value)
    if (fault !== undefined) throw usageError(fault)
    settings[name] = value
  }
  return settings
}

/** Undefined for groups, whose settings the cluster checks against its own limits. */
async function catalogueOf(owner: SettingOwner): Promise<Catalogue | undefined> {
  const { BROKER_KEYS, TOPIC_KEYS } = await import('@actorlog/config')
  return { topic: TOPIC_KEYS, broker: BROKER_KEYS, group: undefined }[owner]
}

/** The requested changes: `key=value` sets a value, and each of `deleted` returns to its default. */
export async function changesOf(
  owner: SettingOwner,
  words: readonly string[],
  deleted: readonly string[],
  warn: Warn,
): Promise<ConfigChange[]> {
  const settings = Object.entries(await settingsOf(owner, words))
  // Kafka accepts the deletion of any name, so a misspelled one would leave the setting in force.
  const known = deleted.length === 0 ? undefined : await catalogueOf(owner)
  const misspelled = deleted.find((name) => known?.get(name) === undefined && known?.closest(name))
  if (misspelled !== undefined)
    warn(`unknown setting '${misspelled}'; did you mean ${known?.closest(misspelled)}?`)
  return [
    ...settings.map(([name, value]) => ({ name, value, operation: 'set' as const })),
    ...deleted.map((name) => ({ name, operation: 'delete' as const })),
  ]
}

/** Which settings to show: the named ones, all, or only those that differ from the default. */
export interface Shown {
  readonly names: readonly string[]
  readonly all: boolean
  /** Where the static settings are from; left out: no origin is shown. */
  readonly origins?: Readonly<Record<string, string>> | undefined
}

/** Prints settings with their sources. */
export async function showSettings(
  io: Io,
  globals: Globals,
  settings: readonly ConfigDescription[],
  { names, all, origins }: Shown,
): Promise<void> {
  const missing = names.find((name) => !settings.some((setting) => setting.name === name))
  if (missing !== undefined) throw await unknownSetting(missing, settings)
  const shown = settings.filter(({ name, source }) =>
    names.length > 0 ? names.includes(name) : all || source !== 'DEFAULT_CONFIG',
  )
  const { securityWarnings, TOPIC_KEYS } = await import('@actorlog/config')
  warnLoudly(
    io,
    globals,
    securityWarnings(new Map(settings.map(({ name, value }) => [name, value ?? '']))),
  )
  const originOf = ({ name, source }: Pick<ConfigDescription, 'name' | 'source'>): string => {
    if (source === 'DEFAULT_CONFIG') return 'default'
    // The controller stores this one as the default of all brokers when the cluster is created.
    if (name === 'min.insync.replicas' && source === 'DYNAMIC_DEFAULT_BROKER_CONFIG') {
      return `${origins?.[name] ?? "the cluster's start"}, unless set since`
    }
    if (source !== 'STATIC_BROKER_CONFIG') return 'set while running'
    // A topic inherits from a broker setting of another name.
    const candidates = [name, ...(TOPIC_KEYS.get(name)?.synonyms.map((it) => it.name) ?? [])]
    return candidates.map((it) => origins?.[it]).find(Boolean) ?? "the cluster's start"
  }
  if (globals.json) {
    for (const setting of shown)
      io.stdout.write(jsonLine(origins ? { ...setting, origin: originOf(setting) } : setting))
    return
  }
  const rows = shown.map(({ name, value, source, sensitive, withoutEffect }) => [
    name,
    sensitive ? '(hidden)' : (value ?? '-'),
    source,
    ...(origins ? [originOf({ name, source })] : []),
    withoutEffect === undefined ? '' : `no effect: ${withoutEffect}`,
  ])
  // Not cut to the terminal's width, which one long path would use up.
  io.stdout.write(
    table(
      [
        'KEY',
        'VALUE',
        'SOURCE',
        ...(origins ? ['ORIGIN'] : []),
        ...(shown.some((it) => it.withoutEffect !== undefined) ? ['NOTE'] : []),
      ],
      rows,
    ),
  )
}

async function unknownSetting(
  name: string,
  settings: readonly ConfigDescription[],
): Promise<Error> {
  const { closestName } = await import('@actorlog/config')
  const names = settings.map((setting) => setting.name)
  const meant = closestName(name, names)
  const hint = meant === undefined ? '' : `; did you mean ${meant}?`
  return usageError(`unknown setting '${name}'${hint}`)
}
