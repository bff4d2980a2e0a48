// The Kafka version that the data directories select when the user gives none.
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import type { KafkaVersion } from '@actorlog/config'

/** Undefined for the default version. A new cluster does not load the code that reads a directory. */
export async function versionOfFolders(
  folders: readonly string[],
): Promise<KafkaVersion | undefined> {
  const existing = folders.filter((it) => it !== '' && existsSync(it))
  if (existing.length === 0) return undefined
  const { storedKafkaVersion } = await import('@actorlog/broker/stored-release')
  return existing.map((it) => storedKafkaVersion(resolve(it))).find(Boolean)
}
