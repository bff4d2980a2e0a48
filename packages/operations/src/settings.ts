// Parses settings (`key=value`). A name that Kafka does not know is rejected before anything is sent.

import type { ConfigChange } from '@actorlog/client'
import type { Catalogue } from '@actorlog/config'
import type { SettingOwner } from '@actorlog/config/setting-warnings'
import { usageError } from '@actorlog/user-io'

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

/**
 * Undefined for groups, whose settings the cluster checks against its own limits. The others are those of the newest
 * Kafka version, since the cluster's version is not known yet.
 */
async function catalogueOf(owner: SettingOwner): Promise<Catalogue | undefined> {
  const { NEWEST_BROKER_KEYS, NEWEST_TOPIC_KEYS } = await import('@actorlog/config')
  return { topic: NEWEST_TOPIC_KEYS, broker: NEWEST_BROKER_KEYS, group: undefined }[owner]
}

/** The requested changes: `key=value` sets a value, and each of `deleted` returns to its default. */
export async function changesOf(
  owner: SettingOwner,
  words: readonly string[],
  deleted: readonly string[],
): Promise<ConfigChange[]> {
  const settings = Object.entries(await settingsOf(owner, words))
  // Kafka accepts the deletion of any name, so a misspelled one would leave the setting in force.
  const known = deleted.length === 0 ? undefined : await catalogueOf(owner)
  const misspelled = deleted.find((name) => known?.get(name) === undefined && known?.closest(name))
  if (misspelled !== undefined)
    throw usageError(`unknown setting '${misspelled}'; did you mean ${known?.closest(misspelled)}?`)
  return [
    ...settings.map(([name, value]) => ({ name, value, operation: 'set' as const })),
    ...deleted.map((name) => ({ name, operation: 'delete' as const })),
  ]
}
