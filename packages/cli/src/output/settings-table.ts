// Prints settings as tables.

import type { ConfigDescription } from '@actorlog/client'
import { jsonLine } from '@actorlog/user-io/text'
import { usageError } from '../command-error.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { table } from './table.ts'
import { warnLoudly } from './warning.ts'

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
  const { securityWarnings, NEWEST_TOPIC_KEYS } = await import('@actorlog/config')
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
    const candidates = [name, ...(NEWEST_TOPIC_KEYS.get(name)?.synonyms.map((it) => it.name) ?? [])]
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
