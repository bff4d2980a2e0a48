// Large requests, generated from the schemas: for each list in a request, one request in which that list is long.
import { existsSync, readFileSync } from 'node:fs'
import { BatchBuilder } from '@actorlog/records'

const SCHEMAS = new URL('../../../packages/protocol/schemas/client/', import.meta.url)
const LONG = 'x'.repeat(16_000)

/**
 * How the long list is filled. `unknown`: different names that do not exist. `repeated`: what exists, again and again.
 * `long`: different entries below names of 16,000 characters.
 */
export const FILLINGS = ['unknown', 'repeated', 'long']

/** Fields that get a request past the first checks. */
const FIXED = {
  acks: 1,
  timeoutMs: 5000,
  maxWaitMs: 10,
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 100,
  replicaId: -1,
  currentLeaderEpoch: -1,
  generationIdOrMemberEpoch: -1,
  partitionMaxBytes: 1_000_000,
  numPartitions: 1,
  replicationFactor: 1,
  protocolType: 'consumer',
  memberId: '',
  allowAutoTopicCreation: true,
  includeSynonyms: true,
  includeDocumentation: true,
}

const builder = new BatchBuilder()
builder.append(Date.now(), null, Buffer.from('value'))
const BATCH = builder.build()

/** The fields of a request, with those of its common structures in place. */
export function fieldsOf(api) {
  const url = new URL(`${api.name}Request.json`, SCHEMAS)
  if (!existsSync(url)) throw new Error(`${api.name} has no schema in ${SCHEMAS.pathname}`)
  const { fields, commonStructs = [] } = JSON.parse(
    readFileSync(url, 'utf8').replace(/^\s*\/\/.*$/gm, ''),
  )
  const resolved = (field) => {
    const common = commonStructs.find(({ name }) => name === field.type.replace('[]', ''))
    return { ...field, fields: (field.fields ?? common?.fields)?.map(resolved) }
  }
  return fields.map(resolved)
}

/** The paths of all lists in that version. */
export function listsOf(fields, version) {
  return fields
    .filter((field) => has(field.versions, version))
    .flatMap((field) => [
      ...(field.type.startsWith('[]') ? [[field.name]] : []),
      ...listsOf(field.fields ?? [], version).map((path) => [field.name, ...path]),
    ])
}

/** A structure whose list at `path` has `wish.count` entries. `index`: its place in that list, if it is in it. */
export function structOf(fields, path, wish, index) {
  const struct = {}
  for (const field of fields) {
    if (!has(field.versions, wish.version)) continue
    const key = field.name[0].toLowerCase() + field.name.slice(1)
    const value = fieldValue(
      field,
      key,
      path[0] === field.name ? path.slice(1) : undefined,
      wish,
      index,
    )
    if (value !== undefined) struct[key] = value
  }
  return struct
}

function fieldValue(field, key, below, wish, index) {
  const one = (at) =>
    field.fields ? structOf(field.fields, below ?? [], wish, at) : scalarOf(field, key, wish, at)
  if (below?.length === 0) {
    const same = wish.filling === 'repeated' ? one(undefined) : undefined
    return Array.from({ length: wish.count }, (_, at) => same ?? one(at))
  }
  const isList = field.type.startsWith('[]')
  if (below !== undefined) return isList ? [one(index)] : one(index)
  // Null asks for everything, which makes the largest answers.
  const isName = field.entityType === 'topicName' || key === 'value'
  if (has(field.nullableVersions, wish.version) && !isName && field.type !== 'records') return null
  if (field.tag !== undefined) return undefined
  return isList ? [one(index)] : one(index)
}

function scalarOf(field, key, { filling, topicId, version }, index) {
  if (key in FIXED) return FIXED[key]
  if (key === 'resourceType') return 2
  switch (field.type.replace('[]', '')) {
    case 'string':
      if (index !== undefined) return `unknown-${index}`
      return filling === 'long' ? LONG : 'known'
    case 'uuid':
      // Next to a name, an id is an error.
      if (key === 'topicId' && field.ignorable && version < 12) return undefined
      return index === undefined ? topicId : `${String(index).padStart(21, 'u')}A`
    case 'records':
      return BATCH
    case 'bytes':
      return new Uint8Array(0)
    case 'bool':
      return false
    case 'int32':
      if (field.entityType === 'brokerId') return 1 + (field.type === 'int32' ? 0 : (index ?? 0))
      if (/partition|index/i.test(key) && !/epoch|limit/i.test(key)) return index ?? 0
      return field.default === undefined ? 0 : undefined
    default:
      return field.default === undefined ? 0 : undefined
  }
}

function has(versions, version) {
  const [, first, last] = /^(\d+)(?:-(\d+)|\+)?$/.exec(versions ?? '') ?? []
  if (first === undefined) return false
  return version >= Number(first) && (versions.endsWith('+') || version <= Number(last ?? first))
}
