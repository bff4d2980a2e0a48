// Rules for topic names.
import { type MetadataImage, unifiedName } from '../image.ts'
import type { View } from './settings.ts'

/** Maximum length: a folder's name must also fit the partition number. */
export const TOPIC_NAME_LENGTH_MAX = 249

/** Why the name is invalid, in one sentence; undefined if it is valid. */
export function faultOfTopicName(name: string): string | undefined {
  if (name === '') return 'Topic name is invalid: the empty string is not allowed'
  if (name === '.' || name === '..') return `Topic name is invalid: '${name}' is not allowed`
  if (name.length > TOPIC_NAME_LENGTH_MAX) {
    return `Topic name is invalid: the length of '${name}' is longer than the max allowed length ${TOPIC_NAME_LENGTH_MAX}`
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return `Topic name is invalid: '${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
  }
  return undefined
}

/** Another topic with the same name in metrics, where `.` and `_` are the same character. */
export function collidingTopic(image: MetadataImage, name: string): string | undefined {
  const other = image.unifiedNames.get(unifiedName(name))
  return other === name ? undefined : other
}

/** The entries of a request by name, in order; undefined for a name that it has more than once. */
export function uniqueByName<Entry extends { readonly name: string }>(
  entries: readonly Entry[],
): ReadonlyMap<string, Entry | undefined> {
  const byName = new Map<string, Entry | undefined>()
  for (const entry of entries) byName.set(entry.name, byName.has(entry.name) ? undefined : entry)
  return byName
}

/** Windows takes `nul.events-0` for a device; in `nul-0`, the partition number makes it an ordinary name. */
const DEVICE_FOLDER = /^(?:con|prn|aux|nul|com\d|lpt\d)\./i

/** The topics that one request creates: each must differ enough from the existing ones, and from each other. */
export class NewNames {
  readonly #view: View
  readonly #byUnified = new Map<string, string>()
  /** All topics, old and new; undefined if the disks tell upper from lower case. */
  readonly #byLowerCase: Map<string, string> | undefined

  constructor(view: View) {
    this.#view = view
    if (view.diskNames?.ignoresCase !== true) return
    this.#byLowerCase = new Map()
    for (const name of view.image.topicIds.keys()) this.#byLowerCase.set(name.toLowerCase(), name)
  }

  add(name: string): void {
    this.#byUnified.set(unifiedName(name), name)
    this.#byLowerCase?.set(name.toLowerCase(), name)
  }

  /** Why no topic of this valid, unused name may be created; undefined if it may. */
  conflictOf(name: string): string | undefined {
    const { image, diskNames } = this.#view
    const other = collidingTopic(image, name) ?? this.#byUnified.get(unifiedName(name))
    if (other !== undefined) return `Topic '${name}' collides with existing topic: ${other}`
    const sameFolder = this.#byLowerCase?.get(name.toLowerCase())
    if (sameFolder !== undefined) {
      return `Topic '${name}' collides with existing topic: ${sameFolder}. The file system of the data directory is case-insensitive, so both would share their folders.`
    }
    if (diskNames?.reservesDevices === true && DEVICE_FOLDER.test(name)) {
      return `Topic name is invalid: the file system of the data directory reserves '${name}' for a device`
    }
    return undefined
  }
}
