// Checks the arguments of admin calls.

import { inspect } from 'node:util'
import type { TopicPartition } from '../consumer/consumer.ts'
import { ActorlogError } from '../errors.ts'
import { unknownName, unknownNameError } from '../unknown-options.ts'
import type {
  ConfigChange,
  ConfigResource,
  GroupPosition,
  PartitionTarget,
  RecordDeletion,
} from './admin.ts'

type Names = Readonly<Record<string, true>>

/** Null, or a `validateOnly` such as 'yes', must not pass for the wish to change something. */
export function expectChangeOptions(call: string, options: unknown): void {
  if (!isObject(options)) throw invalid(`${call}: the options must be an object`, options)
  if ('validateOnly' in options && typeof (options.validateOnly ?? false) !== 'boolean')
    throw invalid(`${call}: validateOnly must be true or false`, options.validateOnly)
}

/** Throws INVALID_ARGUMENT for the first of these arguments that is left out. */
export function expectGiven(call: string, args: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(args))
    if (value === undefined || value === null) throw invalid(`${call} needs '${name}'`, value)
}

/** Throws INVALID_ARGUMENT unless an argument has all these fields. */
export function expectFields<Given extends object>(
  call: string,
  given: Given,
  fields: readonly (keyof Given & string)[],
): void {
  if (fields.some((field) => (given?.[field] ?? null) === null))
    throw invalid(`${call}: expected { ${fields.join(', ')} }`, given)
}

/** As `expectFields`, for each entry of a list. */
export function expectEntries<Entry extends object>(
  call: string,
  entries: readonly Entry[],
  fields: readonly (keyof Entry & string)[],
): void {
  if (typeof entries?.[Symbol.iterator] !== 'function')
    throw invalid(`${call}: expected an array of { ${fields.join(', ')} }`, entries)
  // Checking an iterator would use it up.
  if (Array.isArray(entries)) for (const entry of entries) expectFields(call, entry, fields)
}

export function expectNames(call: string, names: readonly string[]): void {
  for (const name of names)
    if (typeof name !== 'string') throw invalid(`${call}: a name must be a string`, name)
}

export function expectPartitions(call: string, partitions: readonly TopicPartition[]): void {
  if (!Array.isArray(partitions))
    throw invalid(`${call}: expected an array of { topic, partition }`, partitions)
  for (const each of partitions) {
    if (typeof each?.topic !== 'string' || !isInteger(each.partition))
      throw invalid(`${call}: each entry needs a topic and a partition`, each)
  }
}

/** -1 has a meaning in Kafka: no offset, or the end of the log. */
function expectOffset(what: string, offset: unknown): void {
  if (!isInteger(offset) || Number(offset) < -1) throw invalid(`${what} must be an offset`, offset)
}

export function expectPositions(
  call: string,
  group: string,
  offsets: readonly GroupPosition[],
): void {
  expectNames(call, [group])
  expectPartitions(call, offsets)
  for (const { offset } of offsets) expectOffset(`${call}: 'offset'`, offset)
}

export function expectDeletions(deletions: readonly RecordDeletion[]): void {
  expectPartitions('deleteRecords', deletions)
  for (const deletion of deletions) {
    // `before: undefined` is a lookup that found nothing, not a request to delete everything.
    if ('before' in deletion) {
      expectOffset("deleteRecords: 'before'", deletion.before)
      continue
    }
    // Also a field without a value: listOffsets returns `offset: undefined`.
    const name = Object.keys(deletion).find((it) => !['topic', 'partition'].includes(it))
    if (name === undefined) continue
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      `deleteRecords: an entry has the unknown field ${shown(name)} and no 'before'; nothing was deleted`,
      { hint: 'pass { topic, partition, before: offset }, or { topic, partition } to delete all' },
    )
  }
}

/** A missing list would go over the wire as null, which cancels. */
export function expectTargets(targets: readonly PartitionTarget[]): void {
  expectPartitions('reassignPartitions', targets)
  for (const target of targets) {
    const { replicas } = target
    if (replicas === null || (Array.isArray(replicas) && replicas.every(isInteger))) continue
    throw invalid("reassignPartitions: each entry needs 'replicas': broker ids, or null", target)
  }
}

/** A missing name would stand for all brokers, and an unknown operation for `set`. */
export function expectChanges(resource: ConfigResource, changes: readonly ConfigChange[]): void {
  const isNamed = typeof resource?.name === 'string' || isInteger(resource?.name)
  if (!isNamed || !['topic', 'broker', 'group', 'client-metrics'].includes(resource.type))
    throw invalid("alterConfigs: expected { type: 'topic', 'broker' or 'group', name }", resource)
  if (!Array.isArray(changes)) throw invalid('alterConfigs: expected an array of changes', changes)
  const known: Names = { name: true, operation: true, value: true }
  for (const change of changes) {
    expectNames('alterConfigs', [change?.name])
    const { operation = 'set', value } = change
    if (!['set', 'delete', 'append', 'subtract'].includes(operation))
      throw invalid('alterConfigs: an operation is set, delete, append or subtract', operation)
    const lacksValue = operation !== 'delete' && value === undefined
    const name = unknownName(change, known)
    if (name !== undefined && (change.operation === undefined || lacksValue))
      throw unknownNameError('alterConfigs: a change has the unknown field', name, known)
    if (lacksValue) throw invalid(`alterConfigs: ${change.name} needs a value`, value)
  }
}

/** `{}` means all ACLs; a filter that only happens to be empty does not. */
export function expectAclFilter(filter: unknown): void {
  const values = isObject(filter) ? Object.values(filter) : [undefined]
  if (values.length > 0 && values.every((value) => value === undefined || value === null))
    throw invalid('deleteAcls: a filter needs a value, or must be {} to delete all', filter)
}

/** The error of an argument that was `given` instead of what `expected` says. */
export function invalid(expected: string, given: unknown): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', `${expected}; received ${shown(given)}`)
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Digits in a string count, as kafkajs writes offsets so. */
function isInteger(value: unknown): boolean {
  const isNumeric = ['number', 'bigint', 'string'].includes(typeof value)
  return isNumeric && /^-?\d+$/.test(String(value)) && Number.isSafeInteger(Number(value))
}

function shown(value: unknown): string {
  return inspect(value, { depth: 1, breakLength: Number.POSITIVE_INFINITY }).slice(0, 200)
}
