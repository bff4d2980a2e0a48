// Dumps the small files of a data directory, field by field: producer snapshots, and Kafka's text files.

import { basename } from 'node:path'
import { readUtf8 } from '@actorlog/bytes'
import { type Files, readWhole } from '@actorlog/io-interfaces'
import { decodeSnapshot, readCheckpoint, StorageError } from '@actorlog/storage'
import type { Entry } from './entry.ts'
import type { Findings } from './findings.ts'

/** `.snapshot`: the state of a partition's producers. */
export function* dumpProducers(files: Files, path: string, findings: Findings): Generator<Entry> {
  const producers = decodeSnapshot(readWhole(files, path) ?? new Uint8Array(0))
  if (producers === undefined) {
    return findings.damage(path, 'the snapshot is torn, damaged, or of a later version')
  }
  for (const producer of producers) yield { type: 'producer', producer }
}

/** The columns of each checkpoint file; the last ones are numbers. */
const CHECKPOINTS: Readonly<Record<string, readonly string[]>> = {
  'recovery-point-offset-checkpoint': ['topic', 'partition', 'offset'],
  'log-start-offset-checkpoint': ['topic', 'partition', 'offset'],
  'replication-offset-checkpoint': ['topic', 'partition', 'offset'],
  'cleaner-offset-checkpoint': ['topic', 'partition', 'offset'],
  'leader-epoch-checkpoint': ['epoch', 'startOffset'],
}

/** Whether this is the name of a text file that can be dumped. */
export function isStateText(name: string): boolean {
  return name in CHECKPOINTS || isProperties(name) || isJson(name)
}

/** One of Kafka's text files. */
export function* dumpStateText(files: Files, path: string, findings: Findings): Generator<Entry> {
  const name = basename(path)
  const columns = CHECKPOINTS[name]
  try {
    if (columns === undefined) {
      const bytes = readWhole(files, path) ?? new Uint8Array(0)
      const text = readUtf8(bytes, 0, bytes.length)
      yield { type: 'fields', fields: isJson(name) ? jsonFields(text) : propertyFields(text) }
      return
    }
    for (const row of readCheckpoint(files, path, columns.length)) {
      const cells = columns.map((column, at) => [column, cellOf(column, row[at] ?? '')])
      yield { type: 'fields', fields: Object.fromEntries(cells) }
    }
  } catch (error) {
    if (!(error instanceof StorageError || error instanceof SyntaxError)) throw error
    findings.damage(path, 'the file is malformed')
  }
}

function cellOf(column: string, text: string): string | number {
  return column === 'topic' ? text : Number(text)
}

function isProperties(name: string): boolean {
  return name === 'meta.properties' || name === 'partition.metadata'
}

function isJson(name: string): boolean {
  return name === 'quorum-state' || name === '.kafka_cleanshutdown'
}

/** `key=value`, and `key: value` in partition.metadata. */
function propertyFields(text: string): Record<string, string> {
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'))
  return Object.fromEntries(lines.map((line) => line.split(/\s*[=:]\s*/, 2)))
}

function jsonFields(text: string): Record<string, string | number> {
  const values = Object.entries(JSON.parse(text) as Record<string, unknown>)
  return Object.fromEntries(
    values.map(([name, value]) => [
      name,
      typeof value === 'number' || typeof value === 'string' ? value : JSON.stringify(value),
    ]),
  )
}
