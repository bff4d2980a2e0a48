// `meta.properties`: the identity of a data directory. A broker refuses the directory of another node or cluster.

import { isUuid, type Uuid } from '@actorlog/bytes'
import { formatProperties, parseProperties } from '@actorlog/config'
import type { Files } from '@actorlog/io-interfaces'
import { StorageError } from './storage-error.ts'
import { readText, replaceText } from './text-file.ts'

const FILE_NAME = 'meta.properties'
const VERSION = '1'

/** The identity of a data directory. */
export interface MetaProperties {
  /** Usually the text of a uuid, but the cluster may have been formatted with any string. */
  readonly clusterId: string
  readonly nodeId: number
  /** Undefined in directories from before Kafka 3.7: the broker generates one and writes it back. */
  readonly directoryId?: Uuid
}

/** Undefined when the directory was never formatted. Throws StorageError CORRUPT. */
export function readMetaProperties(files: Files, dataFolder: string): MetaProperties | undefined {
  const text = readText(files, `${dataFolder}/${FILE_NAME}`)
  if (text === undefined) return undefined
  const properties = parseProperties(text, () => new StorageError('CORRUPT', dataFolder))
  const clusterId = properties.get('cluster.id') ?? ''
  const nodeId = properties.get('node.id') ?? ''
  const directoryId = properties.get('directory.id')
  const hasIdentity = clusterId !== '' && /^\d+$/.test(nodeId)
  const hasDirectory = directoryId === undefined || isUuid(directoryId)
  if (properties.get('version') !== VERSION || !hasIdentity || !hasDirectory) {
    throw new StorageError('CORRUPT', dataFolder)
  }
  const identity = { clusterId, nodeId: Number(nodeId) }
  return directoryId === undefined ? identity : { ...identity, directoryId }
}

/** Formats a data directory; durable when it returns. */
export function writeMetaProperties(
  files: Files,
  dataFolder: string,
  { clusterId, directoryId, nodeId }: MetaProperties,
): void {
  const properties = new Map([
    ['version', VERSION],
    ['cluster.id', clusterId],
    ['node.id', String(nodeId)],
  ])
  if (directoryId !== undefined) properties.set('directory.id', directoryId)
  replaceText(files, `${dataFolder}/${FILE_NAME}`, formatProperties(properties))
}
