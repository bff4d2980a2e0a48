// The protection that the users, tokens and ACLs of a data directory ask for, read before any broker listens.
import { MalformedError } from '@actorlog/bytes'
import { FileError, readWhole } from '@actorlog/io-interfaces'
import { nodeFiles } from '@actorlog/io-node'
import {
  aclsOf,
  decodeBatch,
  delegationTokensOf,
  EMPTY_IMAGE,
  type MetadataBatch,
  type MetadataImage,
  replay,
  scramCredentialsOf,
} from '@actorlog/metadata'
import { readSnapshot } from '@actorlog/raft'
import { RecordBatch } from '@actorlog/records'
import { metadataFiles, wholeBatches } from './stored-metadata.ts'
import { nodeFolders } from './stored-release.ts'
import type { Protection } from './unenforced.ts'

const OF_PROTECTION = /(accessControlEntry|userScramCredential|delegationToken)$/i

/** Each of `folders` is the directory of one node, or contains those of all nodes. Uncommitted records count too. */
export function storedProtection(folders: readonly string[]): Protection[] {
  const images = folders.flatMap(nodeFolders).map(protectionImage)
  const has = (recordsOf: (image: MetadataImage) => readonly unknown[]): boolean =>
    images.some((image) => recordsOf(image).length > 0)
  const hasUsers = has(scramCredentialsOf) || has(delegationTokensOf)
  const found: Protection[] = hasUsers ? ['authentication'] : []
  return has(aclsOf) ? [...found, 'acls'] : found
}

/** An image with nothing but the node's users, tokens and ACLs. */
function protectionImage(dataFolder: string): MetadataImage {
  let image = EMPTY_IMAGE
  try {
    for (const batch of storedBatches(dataFolder)) {
      const records = batch.records.filter(({ type }) => OF_PROTECTION.test(type))
      image = replay(image, { ...batch, records, endOffset: image.endOffset })
    }
  } catch (error) {
    // The node reads the same files when it starts, and then reports the failure or recovers from it.
    if (!(error instanceof FileError || error instanceof MalformedError)) throw error
  }
  return image
}

function* storedBatches(dataFolder: string): Generator<MetadataBatch> {
  const { snapshot, from, segments } = metadataFiles(nodeFiles, dataFolder, isIntact)
  // A directory that Kafka has only formatted has its users here, until they are the first records of the log.
  const first = snapshot ?? `${dataFolder}/bootstrap.checkpoint`
  if (nodeFiles.exists(first)) yield* batchesIn(first, 0)
  for (const path of segments) yield* batchesIn(path, from)
}

/** A node passes over a damaged snapshot, and gets its users from an earlier one and the log. */
function isIntact(snapshotPath: string): boolean {
  try {
    readSnapshot(readWhole(nodeFiles, snapshotPath) ?? new Uint8Array())
    return true
  } catch (error) {
    if (error instanceof MalformedError) return false
    throw error
  }
}

/** From the offset `from` up to the first batch that is torn. */
function* batchesIn(path: string, from: number): Generator<MetadataBatch> {
  const file = nodeFiles.open(path, 'read')
  try {
    for (const bytes of wholeBatches(file)) {
      for (let at = 0; at < bytes.length; at += RecordBatch.sizeBytes(bytes, at)) {
        if (!RecordBatch.crcMatches(bytes, at)) return
        if (RecordBatch.nextOffset(bytes, at) > from) yield decodeBatch(bytes, at)
      }
    }
  } finally {
    file.close()
  }
}
