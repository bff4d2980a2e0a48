// The JSON files in which Kafka's tools list partitions: {"version":1,"partitions":[{"topic":"t","partition":0,…}]}.
// Reassignments, elections and the deletion of records share that frame.

import type { TopicPartition } from '@actorlog/client'
import { closestName } from '@actorlog/config'
import type { Warn } from '@actorlog/user-io'
import { readTextFile, withoutJsonComments, withoutSlashComments } from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'

const INT_MAX = 2 ** 31 - 1

/** The fields of a JSON object. */
export type Fields = Readonly<Record<string, unknown>>

/** One listed partition. */
export interface PartitionEntry extends TopicPartition {
  readonly fields: Fields
  /** An error that names the file and this partition. */
  fault(what: string): Error
}

/** The partitions of such a file; `more` names the fields that an entry has besides topic and partition. */
export function readPartitionFile(
  path: string,
  more: readonly string[],
  warn: Warn,
): PartitionEntry[] {
  const document = parsedJson(readTextFile(path, withoutSlashComments), path)
  return partitionEntries(listIn(document, 'partitions', path), { path, more, warn })
}

/** The value of a JSON text. */
export function parsedJson(text: string, path: string): unknown {
  try {
    return JSON.parse(withoutJsonComments(text))
  } catch (error) {
    throw usageError(`${path} is not JSON: ${error instanceof Error ? error.message : error}`)
  }
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** The list of that name in a document of version 1, which is also the default. */
export function listIn(document: unknown, name: string, path: string): readonly unknown[] {
  const list = isFields(document) ? document[name] : undefined
  if (!isFields(document) || !Array.isArray(list)) {
    throw usageError(`${path} has no list "${name}": expected {"version":1,"${name}":[…]}`)
  }
  if ((document['version'] ?? 1) !== 1) throw usageError(`${path}: only "version":1 is known`)
  const other = Object.keys(document).find((field) =>
    /^(dry.?run|validate.?only|execute)$/i.test(field),
  )
  if (other !== undefined)
    throw usageError(`${path}: "${other}" is a flag of the command, and has no effect in a file`)
  return list
}

/** Validates the items of a list; no partition may occur twice. */
export function partitionEntries(
  items: readonly unknown[],
  {
    path,
    more,
    warn,
  }: { readonly path: string; readonly more: readonly string[]; readonly warn: Warn },
): PartitionEntry[] {
  const known = ['topic', 'partition', ...more]
  const seen = new Set<string>()
  let unknown: string | undefined
  const entries = items.map((item, at): PartitionEntry => {
    const fields = isFields(item) ? item : {}
    const { topic, partition } = fields
    if (typeof topic !== 'string' || !isId(partition)) {
      throw usageError(
        `${path}: entry ${at + 1} needs a "topic" (text) and a "partition" (a number from 0)`,
      )
    }
    const name = `${topic}:${partition}`
    const fault = (what: string): Error => usageError(`${path}: ${name} ${what}`)
    if (seen.has(name)) throw fault('is listed twice')
    seen.add(name)
    for (const field of Object.keys(fields).filter((each) => !known.includes(each))) {
      // Ignored, a misspelt `log_dirs` would leave its default in effect.
      const meant = closestName(field.toLowerCase(), more)
      if (meant !== undefined && !(meant in fields))
        throw fault(`has the unknown field "${field.slice(0, 40)}": did you mean "${meant}"?`)
      unknown ??= field
    }
    return { topic, partition, fields, fault }
  })
  if (unknown !== undefined) {
    warn(`${path}: "${unknown.slice(0, 40)}" is ignored; an entry has ${known.join(', ')}`)
  }
  return entries
}

/** Whether the value can be the number of a partition or a broker. */
export function isId(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= INT_MAX
}
