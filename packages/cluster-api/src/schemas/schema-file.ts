// A schema as a user gives it: a file, perhaps its format, and its references.

import { extname } from 'node:path'
import type { CallOptions } from '@actorlog/client'
import {
  COMPATIBILITY_LEVELS,
  type CompatibilityLevel,
  guessSchemaType,
  InvalidSchemaError,
  SCHEMA_TYPES,
  type SchemaType,
} from '@actorlog/record-schemas'
import type { NewSchema, SchemaRegistryClient } from '@actorlog/schema-registry/client'
import { usageError } from '@actorlog/user-io'
import { withoutJsonComments } from '@actorlog/user-io/input'
import * as v from 'valibot'

const BY_EXTENSION: Partial<Record<string, SchemaType>> = { '.avsc': 'AVRO', '.proto': 'PROTOBUF' }

/** Those of JSON Schema that say what a document is, or restrict its values. */
const KEYWORD =
  /^(\$\w+|type|enum|const|(all|any|one)Of|not|if|definitions|required|dependen\w+|properties|propertyNames|items|contains|(additional|unevaluated|min|max)(Properties|Items)|patternProperties|(prefix|unique)Items|(min|max)(imum|Length)|exclusiveM\w+|multipleOf|pattern|format)$/
const ANNOTATION = /^(title|description|default|examples)$/
const envelope = v.object({
  schema: v.string(),
  schemaType: v.nullish(v.string()),
  references: v.nullish(
    v.array(v.object({ name: v.string(), subject: v.string(), version: v.optional(v.number()) })),
    [],
  ),
})

/** A schema whose references may leave their version out, for the latest. */
export interface GivenSchema extends Omit<NewSchema, 'references'> {
  readonly references: readonly {
    readonly name: string
    readonly subject: string
    readonly version?: number | undefined
  }[]
}

/** The schema in a file: its text, or the schema inside what `schema get --json` or a registry's API has printed. */
export function schemaIn(
  path: string,
  text: string,
  named: string | undefined,
  references: GivenSchema['references'],
): GivenSchema {
  const fields = jsonFields(text)
  const isEnvelope = 'schema' in fields && !Object.keys(fields).some((it) => KEYWORD.test(it))
  if (!isEnvelope) return { schemaType: schemaTypeOf(path, text, named), schema: text, references }
  const result = v.safeParse(envelope, fields)
  if (!result.success) {
    throw usageError(
      `${path} is a document about a schema, and its "${v.getDotPath(result.issues[0])}" is not as a registry writes it: save the schema alone`,
    )
  }
  const { schema, schemaType, references: saved } = result.output
  const type = oneOf(SCHEMA_TYPES, schemaType ?? named ?? 'AVRO', `the type of ${path}`)
  if (named !== undefined && type !== oneOf(SCHEMA_TYPES, named, 'the type'))
    throw usageError(`${path} holds a schema of the type ${type}, not ${named}`)
  for (const name of ['metadata', 'ruleSet'])
    if (Object.keys(Reflect.get(fields, name) ?? {}).length > 0)
      throw usageError(
        `${path} has "${name}", which would be left out: remove it, or send the document to the registry's REST API`,
      )
  const kept = saved.filter(({ name }) => !references.some((it) => it.name === name))
  return { schemaType: type, schema, references: [...kept, ...references] }
}

/** Empty unless the text is a JSON object. */
function jsonFields(text: string): object {
  try {
    const value: unknown = JSON.parse(withoutJsonComments(text))
    return typeof value === 'object' && value !== null ? value : {}
  } catch {
    return {}
  }
}

/** A JSON Schema ignores what it does not know, so any other JSON would pass for one that accepts every record. */
function expectKeywords(path: string, text: string): void {
  const names = Object.keys(jsonFields(text))
  const foreign = names.find((it) => !KEYWORD.test(it) && !ANNOTATION.test(it))
  const isAvro = names.includes('fields') && !names.includes('properties')
  if (foreign === undefined || (!isAvro && names.some((it) => KEYWORD.test(it)))) return
  const cause = isAvro
    ? 'it has "fields", but not the "type": "record" of Avro'
    : `it has ${JSON.stringify(foreign.slice(0, 40))}, and no keyword such as "type"`
  throw usageError(
    `${path} is not a schema: ${cause}; as a JSON Schema it would accept any fields, so name the type json if that is meant`,
  )
}

/** The format that is named; or else that of the file's extension, or of its text. */
function schemaTypeOf(path: string, text: string, named: string | undefined): SchemaType {
  if (text.trim() === '') throw usageError(`${path} is empty`)
  if (named !== undefined) return oneOf(SCHEMA_TYPES, named, 'the type')
  try {
    const extension = extname(path).toLowerCase()
    const type = BY_EXTENSION[extension] ?? guessSchemaType(text)
    if (type === 'JSON') expectKeywords(path, text)
    return extension === '.json' && type === 'PROTOBUF' ? 'JSON' : type
  } catch (error) {
    throw error instanceof InvalidSchemaError ? usageError(`${path}: ${error.message}`) : error
  }
}

export function compatibilityOf(named: string | undefined): CompatibilityLevel | undefined {
  return named === undefined ? undefined : oneOf(COMPATIBILITY_LEVELS, named, 'the compatibility')
}

function oneOf<Word extends string>(words: readonly Word[], typed: string, what: string): Word {
  const word = words.find((it) => it === typed.toUpperCase().replaceAll('-', '_'))
  if (word !== undefined) return word
  throw usageError(`${what} must be one of ${words.join(', ').toLowerCase()}, not '${typed}'`)
}

/** With the versions that the references have now. */
export async function withVersions(
  registry: SchemaRegistryClient,
  given: GivenSchema,
  call: CallOptions = {},
): Promise<NewSchema> {
  const references = await Promise.all(
    given.references.map(async ({ name, subject, version }) => ({
      name,
      subject,
      version: version ?? (await registry.version(subject, 'latest', call)).version,
    })),
  )
  return { schemaType: given.schemaType, schema: given.schema, references }
}
