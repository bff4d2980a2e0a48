// A client for any registry with Confluent's REST API. It caches nothing, and parses no schema.

import { ActorlogError, type CallOptions } from '@actorlog/client'
import {
  COMPATIBILITY_LEVELS,
  type CompatibilityLevel,
  type NamedSchema,
  SCHEMA_LIMITS,
  SCHEMA_TYPES,
  type SchemaId,
  type SchemaSource,
} from '@actorlog/record-schemas'
import * as v from 'valibot'
import {
  ERROR_CODES,
  type SchemaDefinition,
  type SchemaReference,
  type SubjectVersion,
} from '../api.ts'
import { qualified } from '../decisions/contexts.ts'
import { type Exchange, type RegistryConnection, Transport } from './transport.ts'

/** A schema to register, look up or check. */
export interface NewSchema extends Omit<SchemaDefinition, 'references'> {
  readonly references?: readonly SchemaReference[]
}

/** A rule that a serializer must run. */
export interface WriteRule {
  readonly name: string
  readonly type: string
}

type InSubject = CallOptions & { readonly subject?: string | undefined }
type Version = number | 'latest'
type WithDeleted = CallOptions & { readonly deleted?: boolean }
type Normalizing = CallOptions & { readonly normalize?: boolean }

const definitionEntries = {
  guid: v.optional(v.string()),
  schemaType: v.nullish(v.picklist(SCHEMA_TYPES), 'AVRO'),
  schema: v.string(),
  references: v.nullish(
    v.array(v.object({ name: v.string(), subject: v.string(), version: v.number() })),
    [],
  ),
}
const subjectVersion = v.object({
  subject: v.string(),
  version: v.number(),
  id: v.number(),
  ...definitionEntries,
})
const rules = v.nullish(
  v.array(
    v.object({
      name: v.nullish(v.string(), ''),
      type: v.nullish(v.string(), ''),
      mode: v.nullish(v.string(), 'WRITEREAD'),
      disabled: v.nullish(v.boolean(), false),
    }),
  ),
  [],
)
const withRules = v.object({
  ruleSet: v.nullish(
    v.object({ domainRules: rules, encodingRules: rules, enableAt: v.nullish(v.string()) }),
  ),
})
const numbers = v.array(v.number())

/**
 * Every call rejects with an ActorlogError: SUBJECT_NOT_FOUND, VERSION_NOT_FOUND, SCHEMA_NOT_FOUND, INVALID_SCHEMA,
 * INCOMPATIBLE_SCHEMA, SCHEMA_REGISTRY_UNREACHABLE, … Its `errno` is the API's `error_code`.
 */
export class SchemaRegistryClient {
  readonly #transport: Transport

  constructor(connection: RegistryConnection, exchange?: Exchange) {
    this.#transport = new Transport(connection, exchange)
  }

  /** Without credentials. */
  get url(): string {
    return this.#transport.url
  }

  subjects(options: WithDeleted = {}): Promise<string[]> {
    return this.#call(
      v.array(v.string()),
      'GET',
      `/subjects${flag('deleted', options.deleted)}`,
      options,
    )
  }

  versions(subject: string, options: WithDeleted = {}): Promise<number[]> {
    return this.#call(
      numbers,
      'GET',
      `${pathOf(subject)}/versions${flag('deleted', options.deleted)}`,
      options,
    )
  }

  version(
    subject: string,
    version: Version = 'latest',
    options: WithDeleted = {},
  ): Promise<SubjectVersion> {
    const path = `${pathOf(subject)}/versions/${version}${flag('deleted', options.deleted)}`
    return this.#call(subjectVersion, 'GET', path, options)
  }

  /** The rules of a version that a serializer must run on each value that it writes. */
  writeRules(subject: string, version: Version, options: CallOptions = {}): Promise<WriteRule[]> {
    return this.#writeRulesAt(`${pathOf(subject)}/versions/${version}`, options)
  }

  /** The same rules, of the schema that `schemaById` finds. */
  writeRulesById(id: SchemaId, { subject, ...options }: InSubject = {}): Promise<WriteRule[]> {
    return this.#writeRulesAt(pathOfId(id, subject), options)
  }

  async #writeRulesAt(path: string, options: CallOptions): Promise<WriteRule[]> {
    const { ruleSet } = await this.#call(withRules, 'GET', path, options)
    if (!ruleSet || !['ALL', 'CLIENT'].includes(ruleSet.enableAt ?? 'ALL')) return []
    return [...ruleSet.domainRules, ...ruleSet.encodingRules].filter(
      ({ mode, disabled }) => !disabled && mode.startsWith('WRITE'),
    )
  }

  /** Each context has ids of its own. With `subject`, the registry looks in the one where that subject has the id. */
  async schemaById(
    id: SchemaId,
    { subject, ...options }: InSubject = {},
  ): Promise<SchemaDefinition & Pick<SubjectVersion, 'guid'>> {
    const path = pathOfId(id, subject)
    const answer = v.object({ ...definitionEntries, subject: v.nullish(v.string()) })
    const { subject: holder, ...found } = await this.#call(answer, 'GET', path, options)
    return inContext(found, holder ?? subject)
  }

  /** Fetches all that a schema refers to; the result is the argument of `parseSchema`. */
  async withReferences(
    { schemaType, schema, references = [] }: NewSchema,
    options: CallOptions = {},
  ): Promise<SchemaSource> {
    const seen = new Set<string>()
    const found: NamedSchema[] = []
    const follow = async (all: readonly SchemaReference[]): Promise<void> => {
      for (const { name, subject, version } of all) {
        if (seen.has(name)) continue
        if (seen.add(name).size > SCHEMA_LIMITS.references)
          throw new ActorlogError(
            'INVALID_SCHEMA',
            `the schema has more than ${SCHEMA_LIMITS.references} references`,
          )
        const referenced = await this.version(subject, version, { ...options, deleted: true })
        await follow(inContext(referenced, referenced.subject).references)
        found.push({ name, schema: referenced.schema })
      }
    }
    await follow(references)
    return { schemaType, schema, references: found }
  }

  /** Resolves to the id. Registering a schema again changes nothing. */
  async register(subject: string, schema: NewSchema, options: Normalizing = {}): Promise<number> {
    const path = `${pathOf(subject)}/versions${flag('normalize', options.normalize)}`
    return (await this.#call(v.object({ id: v.number() }), 'POST', path, options, schema)).id
  }

  /** The version of the subject that is this schema. */
  lookUp(subject: string, schema: NewSchema, options: Normalizing = {}): Promise<SubjectVersion> {
    return this.#call(
      subjectVersion,
      'POST',
      pathOf(subject) + flag('normalize', options.normalize),
      options,
      schema,
    )
  }

  /** Why the schema is incompatible with one version, or with those that registering checks; empty if it is not. */
  async check(
    subject: string,
    schema: NewSchema,
    options: CallOptions & { readonly version?: Version | undefined } = {},
  ): Promise<string[]> {
    const version = options.version === undefined ? '' : `/${options.version}`
    const verdict = v.object({
      is_compatible: v.boolean(),
      messages: v.nullish(v.array(v.string()), []),
    })
    const path = `/compatibility${pathOf(subject)}/versions${version}?verbose=true`
    const { is_compatible, messages } = await this.#call(verdict, 'POST', path, options, schema)
    // Asked for its reasons, a registry gives this as one.
    const invalid = messages.find((it) => it.startsWith('Invalid schema'))
    if (invalid !== undefined)
      throw new ActorlogError('INVALID_SCHEMA', invalid, { errno: ERROR_CODES.INVALID_SCHEMA })
    return is_compatible ? [] : messages.length > 0 ? messages : ['the registry gives no reason']
  }

  /** Resolves to the deleted versions. `permanent` needs a soft deletion first. */
  async delete(
    subject: string,
    options: CallOptions & {
      readonly version?: Version | undefined
      readonly permanent?: boolean
    } = {},
  ): Promise<number[]> {
    const version = options.version === undefined ? '' : `/versions/${options.version}`
    const path = pathOf(subject) + version + flag('permanent', options.permanent)
    return [await this.#call(v.union([v.number(), numbers]), 'DELETE', path, options)].flat()
  }

  /** The level that applies to the subject. */
  async compatibility(subject: string, options: CallOptions = {}): Promise<CompatibilityLevel> {
    const config = v.object({ compatibilityLevel: v.picklist(COMPATIBILITY_LEVELS) })
    const path = `${pathOf(subject, 'config')}?defaultToGlobal=true`
    return (await this.#call(config, 'GET', path, options)).compatibilityLevel
  }

  async setCompatibility(
    subject: string,
    compatibility: CompatibilityLevel,
    options: CallOptions = {},
  ): Promise<void> {
    await this.#call(v.unknown(), 'PUT', pathOf(subject, 'config'), options, { compatibility })
  }

  async #call<Schema extends v.GenericSchema>(
    expected: Schema,
    method: string,
    path: string,
    options: CallOptions,
    body?: object,
  ): Promise<v.InferOutput<Schema>> {
    const result = v.safeParse(expected, await this.#transport.request(method, path, body, options))
    if (result.success) return result.output
    const why = result.issues[0].message.slice(0, 200)
    throw new ActorlogError(
      'SCHEMA_REGISTRY_ERROR',
      `${this.url} does not answer as a schema registry: ${why}`,
    )
  }
}

/** With references that can be looked up without knowing the subject that has them. */
export function inContext<Schema extends NewSchema>(schema: Schema, parent = ''): Schema {
  const references = schema.references?.map((it) => ({
    ...it,
    subject: qualified(it.subject, parent),
  }))
  return { ...schema, references }
}

function pathOf(subject: string, under = 'subjects'): string {
  // Servers resolve these as parts of the path, and would act on something else.
  if (/^\.{0,2}$/.test(subject))
    throw new ActorlogError('INVALID_SUBJECT', `'${subject}' cannot be a subject`)
  return `/${under}/${encodeURIComponent(subject)}`
}

function flag(name: string, isSet: boolean | undefined): string {
  return isSet === true ? `?${name}=true` : ''
}

function pathOfId(id: SchemaId, subject: string | undefined): string {
  if (typeof id === 'string') return `/schemas/guids/${encodeURIComponent(id)}`
  const within = subject === undefined ? '' : `?subject=${encodeURIComponent(subject)}`
  return `/schemas/ids/${id}${within}`
}
