// The files of `partition reassign --plan`: our own moves, one on each line, or the reassignment and topics-to-move
// JSON of kafka-reassign-partitions.

import type { TopicPartition } from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'
import { readTextFile, withoutJsonComments, withoutSlashComments } from '@actorlog/user-io/input'
import { jsonLine } from '@actorlog/user-io/text'
import { usageError } from '../command-error.ts'
import {
  isFields,
  isId,
  listIn,
  type PartitionEntry,
  parsedJson,
  partitionEntries,
} from './partition-file.ts'

/** Kafka's word for a replica that may be in any directory of its broker. */
const ANY = 'any'

/** The replicas that a partition should have. */
export interface Target extends TopicPartition {
  readonly to: readonly number[]
  /** The data directories of those replicas that should be in a certain one. */
  readonly directories?: readonly { readonly broker: number; readonly path: string }[]
}

/** What a file asks for: exact targets, or whole topics to spread. */
export interface Plan {
  readonly targets: readonly Target[]
  readonly topics: readonly string[]
}

/** Reads a plan in any of the forms. */
export function readPlan(path: string, warn: Warn): Plan {
  const values = valuesIn(readTextFile(path, withoutSlashComments), path)
  const [first] = values
  if (values.length === 0) warn(`${path} is empty`)
  const isDocument = values.length === 1 && isFields(first) && !('topic' in first)
  if (isDocument && 'topics' in first && !('partitions' in first)) {
    return { targets: [], topics: listIn(first, 'topics', path).map((each) => topicOf(each, path)) }
  }
  const items = isDocument ? listIn(first, 'partitions', path) : values.flat()
  if (isDocument && items.length === 0)
    throw usageError(`${path} is not a plan: it lists no partitions`)
  const more = isDocument ? ['replicas', 'log_dirs'] : ['from', 'to']
  const entries = partitionEntries(items, { path, more, warn })
  return {
    targets: entries.map((entry) => targetOf(entry, isDocument ? 'replicas' : 'to')),
    topics: [],
  }
}

/** The targets as Kafka's tool prints and reads them. */
export function kafkaPlanLine(targets: readonly Target[]): string {
  const partitions = targets.map(({ topic, partition, to, directories = [] }) => {
    const paths = to.map((id) => directories.find(({ broker }) => broker === id)?.path ?? ANY)
    return { topic, partition, replicas: to, log_dirs: paths }
  })
  return jsonLine({ version: 1, partitions })
}

/** One JSON value, or one on each line. */
function valuesIn(text: string, path: string): unknown[] {
  if (/^Current partition replica assignment$/m.test(text)) {
    throw usageError(
      `${path} is the whole output of Kafka's tool: keep only the JSON of the assignment you want`,
    )
  }
  const lines = withoutJsonComments(text)
    .split('\n')
    .map((line) => line.trim())
  const filled = lines.filter((line) => line !== '')
  const isByLine = filled.every((line) => line.startsWith('{') && line.endsWith('}'))
  if (!isByLine) return [parsedJson(text, `${path} is not a plan: it`)]
  return lines.flatMap((line, at) => {
    return line === '' ? [] : [parsedJson(line, `${path} is not a plan: line ${at + 1}`)]
  })
}

function topicOf(item: unknown, path: string): string {
  if (isFields(item) && typeof item['topic'] === 'string') return item['topic']
  throw usageError(`${path}: each of "topics" must be {"topic":"name"}`)
}

function targetOf({ topic, partition, fields, fault }: PartitionEntry, name: string): Target {
  const to = fields[name]
  if (!Array.isArray(to) || to.length === 0 || !to.every(isId)) {
    throw fault(`needs "${name}": a list of broker ids`)
  }
  if (new Set(to).size < to.length) throw fault('has a broker twice among its replicas')
  const paths = (name === 'replicas' ? fields['log_dirs'] : undefined) ?? to.map(() => ANY)
  if (
    !Array.isArray(paths) ||
    paths.length !== to.length ||
    !paths.every((it) => typeof it === 'string')
  ) {
    throw fault(`needs one path, or "${ANY}", in "log_dirs" for each replica`)
  }
  const directories = to
    .map((broker, at) => ({ broker, path: paths[at] ?? ANY }))
    .filter(({ path }) => path !== ANY)
  return { topic, partition, to, directories }
}
