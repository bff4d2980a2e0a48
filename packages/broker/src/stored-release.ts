// Which release of Kafka the data directories of a cluster need, by their feature levels.
import type { KafkaVersion } from '@actorlog/config'
import { FileError, type Files } from '@actorlog/io-interfaces'
import { nodeFiles } from '@actorlog/io-node'
import { supportedFeatures } from '@actorlog/metadata/features'
import { storedLevels } from './stored-levels.ts'

/** What the feature levels of some directories ask for. */
export interface StoredRelease {
  /** Undefined if the default version supports all levels. */
  readonly kafkaVersion: KafkaVersion | undefined
  /** A level that no Kafka version here supports, such as `metadata.version 34`. */
  readonly unknownLevel: string | undefined
}

/**
 * The version that the data in `folder` selects, for callers that check settings before they start a cluster. `folder`
 * is the directory of one node, or contains those of all nodes.
 */
export function storedKafkaVersion(folder: string): KafkaVersion | undefined {
  return releaseOfNodes(nodeFiles, nodeFolders(folder)).kafkaVersion
}

/** The folders that may be directories of nodes: `folder` itself, or those in it. */
export function nodeFolders(folder: string): string[] {
  try {
    if (nodeFiles.exists(`${folder}/meta.properties`)) return [folder]
    return nodeFiles.list(folder).folders.map((name) => `${folder}/${name}`)
  } catch (error) {
    // The start creates a folder that is missing, and reports one that cannot be read.
    if (error instanceof FileError) return []
    throw error
  }
}

/** `folders` have the metadata of a cluster's nodes. Nothing is written. */
export function releaseOfNodes(files: Files, folders: readonly string[]): StoredRelease {
  const levels = folders.flatMap((folder) => [...storedLevels(files, folder)])
  const firstBeyond = (version: KafkaVersion): string | undefined => {
    const supported = new Map(supportedFeatures(version).map((it) => [it.name, it.maxVersion]))
    return levels.find(([name, level]) => level > (supported.get(name) ?? 0))?.join(' ')
  }
  return {
    kafkaVersion: firstBeyond('4.3') === undefined ? undefined : '4.4',
    unknownLevel: firstBeyond('4.4'),
  }
}
