// Decides the retention of a start on stored data. A value that keeps less than the earlier one counts only if the user
// has said so: with `--set`, or in the place that gave the earlier value.

import type { DataFile, StoredSetting } from './data-file.ts'
import { RETENTION_SETTINGS, type RetentionSetting, retentionValue } from './retention.ts'

/** The source of the command line's flag, and of the library's `config`. */
const DIRECT = '--set'

/** What a start asks for. */
export interface AskedRetention {
  readonly properties: Readonly<Record<string, string>>
  /** The flag, variable or file that each of `properties` is from; left out: the caller itself. */
  readonly origins?: Readonly<Record<string, string>> | undefined
  /** The data is that of another project, so nothing may shorten its retention. */
  readonly isBorrowed?: boolean | undefined
}

/** What is known of the data's retention so far. */
export interface EarlierRetention {
  readonly stored: DataFile['retention']
  /** The data may also have been kept under settings that nobody has stored. */
  readonly isUnknown: boolean
}

/** A setting that keeps its earlier value, in place of `asked`. */
export interface KeptSetting {
  readonly name: string
  readonly value: string
  readonly asked: string
}

/** `earlier` is undefined for new data. `stored` is for the next start. */
export function keptRetention(
  asked: AskedRetention,
  earlier: EarlierRetention | undefined,
): { readonly kept: KeptSetting[]; readonly stored: DataFile['retention'] } {
  const kept: KeptSetting[] = []
  const stored: Record<string, StoredSetting> = {}
  for (const setting of RETENTION_SETTINGS) {
    const { name } = setting
    const now = askedValue(setting, asked)
    const before = earlier && earlierValue(setting, earlier)
    const isShorter = before !== undefined && setting.keepsLess(now.value, before.value)
    if (isShorter && (asked.isBorrowed || !isSaid(now, before))) {
      kept.push({ name, value: before.value, asked: now.value })
      stored[name] = before
    } else if (now.source !== undefined) stored[name] = now
  }
  return { kept, stored }
}

function askedValue(
  setting: RetentionSetting,
  { properties, origins }: AskedRetention,
): StoredSetting {
  const given = [setting.name, ...(setting.synonyms ?? [])].find((name) => name in properties)
  return {
    value: retentionValue(setting, new Map(Object.entries(properties))),
    source: given === undefined ? undefined : (origins?.[given] ?? DIRECT),
  }
}

function earlierValue(
  setting: RetentionSetting,
  { stored, isUnknown }: EarlierRetention,
): StoredSetting {
  const known = stored[setting.name] ?? { value: retentionValue(setting, new Map()) }
  const { forever } = setting
  return isUnknown && forever !== undefined && setting.keepsLess(known.value, forever)
    ? { value: forever }
    : known
}

/** A file's value that shows only because a flag or a variable is gone is not what the user has said. */
function isSaid({ source }: StoredSetting, before: StoredSetting): boolean {
  if (source === undefined) return false
  return source === DIRECT || before.source === undefined || source === before.source
}
