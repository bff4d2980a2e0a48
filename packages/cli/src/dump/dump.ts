// Finds the files to dump and chooses a reader by extension. A folder stands for all known files in it.

import { basename, dirname, join } from 'node:path'
import type { Files } from '@actorlog/io-interfaces'
import { parseLogFolderName } from '@actorlog/storage'
import {
  baseOffsetOf,
  dumpOffsetIndex,
  dumpTimeIndex,
  dumpTransactionIndex,
} from './dump-index-file.ts'
import { dumpLogFile } from './dump-log-file.ts'
import { dumpProducers, dumpStateText, isStateText } from './dump-state-file.ts'
import type { Entry } from './entry.ts'
import type { Findings } from './findings.ts'
import { type DecoderName, decoderNamed, decoderOfTopic } from './record-decoders.ts'

/** What to show. */
export interface DumpOptions {
  /** Individual records, in addition to their batches. */
  readonly isDeep: boolean
  /** Keys and values: the decoder to use, or the one that fits the topic. */
  readonly contents: DecoderName | 'by topic' | undefined
  readonly maxBytes: number
}

/** The files that `path` refers to: itself, or all known files in and below that folder. */
export function* filesAt(files: Files, path: string): Generator<string> {
  if (!isFolder(files, path)) return yield path
  const listing = files.list(path)
  for (const name of listing.files) if (isKnown(name)) yield join(path, name)
  for (const name of listing.folders) yield* filesAt(files, join(path, name))
}

function isFolder(files: Files, path: string): boolean {
  try {
    files.open(path, 'read').close()
    return false
  } catch (error) {
    if ((error as { code?: string }).code === 'EISDIR') return true
    throw error
  }
}

const SUFFIX = /\.(log|index|timeindex|txnindex|snapshot|checkpoint)$/

function isKnown(name: string): boolean {
  return SUFFIX.test(name) || isStateText(name)
}

/** The content of a file; undefined if its type is unknown. */
export function dumpFile(
  files: Files,
  path: string,
  options: DumpOptions,
  findings: Findings,
): Generator<Entry> | undefined {
  const name = basename(path)
  switch (SUFFIX.exec(name)?.[1]) {
    case 'log':
    case 'checkpoint':
      return dumpLog(files, path, options, findings)
    case 'index':
      return dumpOffsetIndex(files, path, findings)
    case 'timeindex':
      return dumpTimeIndex(files, path, findings)
    case 'txnindex':
      return dumpTransactionIndex(files, path, findings)
    case 'snapshot':
      return dumpProducers(files, path, findings)
    default:
      return isStateText(name) ? dumpStateText(files, path, findings) : undefined
  }
}

function* dumpLog(
  files: Files,
  path: string,
  options: DumpOptions,
  findings: Findings,
): Generator<Entry> {
  const name = basename(path)
  const snapshot = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name)
  if (snapshot !== null) {
    yield { type: 'snapshot', endOffset: Number(snapshot[1]), epoch: Number(snapshot[2]) }
  } else if (name === 'bootstrap.checkpoint') yield { type: 'bootstrap' }
  else yield { type: 'log', startOffset: baseOffsetOf(path) }
  const { contents, isDeep, maxBytes } = options
  // Snapshots belong to the controller, wherever they are.
  const topic = name.endsWith('.checkpoint') ? '__cluster_metadata' : topicOf(path)
  const decoder = contents === 'by topic' ? decoderOfTopic(topic) : contents
  const logOptions = { isDeep, maxBytes, decoder: decoder && decoderNamed(decoder) }
  yield* dumpLogFile(files, path, logOptions, findings)
}

/** The topic whose folder contains the file. */
function topicOf(path: string): string | undefined {
  return parseLogFolderName(basename(dirname(path)))?.topic
}
