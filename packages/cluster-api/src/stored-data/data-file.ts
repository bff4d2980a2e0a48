// The file `.actorlog-data.json` in a cluster's folder: the retention and the protection under which its data is kept.
// Kafka's own files do not tell them, because they come from the flags and files of a start.

import { join } from 'node:path'
import { FileError, readWhole, replaceWhole } from '@actorlog/io-interfaces'
import { nodeFiles } from '@actorlog/io-node'

const FILE = '.actorlog-data.json'

/** The value of a setting, and the flag, variable or file that gave it. */
export interface StoredSetting {
  readonly value: string
  /** Left out: nobody gave it. */
  readonly source?: string | undefined
}

/** The content of the file. Later releases may add fields, and must keep these. */
export interface DataFile {
  /** By the name of the broker's setting. One that is left out had Kafka's default. */
  readonly retention: Readonly<Record<string, StoredSetting>>
  readonly protection: readonly string[]
}

/** Undefined if the file is missing or damaged. */
export function readDataFile(folder: string): DataFile | undefined {
  const bytes = readWhole(nodeFiles, join(folder, FILE))
  if (bytes === undefined) return undefined
  try {
    const { retention, protection }: DataFile = JSON.parse(new TextDecoder().decode(bytes))
    const texts = [...Object.values(retention).map(({ value }) => value), ...protection]
    return texts.every((it) => typeof it === 'string') ? { retention, protection } : undefined
  } catch {
    return undefined
  }
}

export function writeDataFile(folder: string, content: DataFile): void {
  const path = join(folder, FILE)
  const text = JSON.stringify(content)
  if (text === JSON.stringify(readDataFile(folder))) return
  try {
    replaceWhole(nodeFiles, path, Buffer.from(`${text}\n`))
  } catch (error) {
    // A read-only folder may hold the brokers' volumes. Without the file, the next start assumes the safest.
    const isReadOnly = error instanceof FileError && /^(EACCES|EPERM|EROFS)$/.test(error.code)
    if (!isReadOnly || nodeFiles.exists(path)) throw error
  }
}
