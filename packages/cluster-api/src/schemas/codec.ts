// The library's codecs: the client's, and those for a schema registry, whose code is loaded at their first use.

import {
  ActorlogError,
  bigintsIn,
  codec as builtIn,
  type Codec,
  conversionOf,
  type Duration,
  durationMs,
  type JsonCodecOptions,
  jsonLossIn,
  noteBigintGiven,
  type StandardSchemaV1,
} from '@actorlog/client'
import type { EncodeHooks, ParsedSchema, SchemaId, SchemaType } from '@actorlog/record-schemas'
import type {
  Exchange,
  NewSchema,
  RegisteredSchema,
  RegistryConnection,
  SchemaCache,
  SchemaReference,
} from '@actorlog/schema-registry/client'
import { lossOfInstance } from './instance-losses.ts'
import { LookupWaiters } from './lookup-waiters.ts'
import { contentOf, type RegistryContent } from './registry-content.ts'
import {
  loadRegistryCode,
  type RegistryCode,
  type TestRegistry,
  testRegistry,
} from './test-registry.ts'

/** A schema, and the registry that gives it its id. */
export interface RegistryCodecOptions {
  /** The URL of any registry with Confluent's API. Default: SCHEMA_REGISTRY_URL. `withSystem` uses its own instead. */
  readonly registry?: string | RegistryConnection | undefined
  /** Its text, or its JSON. Left out: the subject's latest version writes, and each record's own schema reads. */
  readonly schema?: string | object
  /** The registered schemas that this one imports. */
  readonly references?: readonly SchemaReference[]
  /** The subject of the schema. The default is `TOPIC-key` or `TOPIC-value`. */
  readonly subject?: string
  /** The Protobuf message to write. Default: the first. */
  readonly message?: string
  /**
   * Whether the codec registers its schema. The default is true. With false, the subject must have the schema already.
   */
  readonly register?: boolean
  /** How long a lookup is repeated while the registry is unavailable. Default 30 s. */
  readonly timeout?: Duration
}

/** The codecs that `codec` offers. */
type Codecs = Omit<typeof builtIn, 'json'> & {
  /** JSON; with the options of a registry, framed and checked against a registered JSON Schema. */
  readonly json: typeof builtIn.json &
    (<T = unknown>(options: RegistryCodecOptions & JsonCodecOptions) => Codec<T>)
  /** Returns a codec for Avro, with the schema's id in a registry as Confluent's serializers write it. */
  avro<T = unknown>(options?: RegistryCodecOptions): Codec<T>
  /** Returns a codec for Protobuf, with the schema's id in a registry as Confluent's serializers write it. */
  protobuf<T = unknown>(options?: RegistryCodecOptions): Codec<T>
}

/** The built-in codecs. Any object that implements `Codec` works too. */
export const codec: Codecs = {
  ...builtIn,
  json: (
    given?: StandardSchemaV1 | (RegistryCodecOptions & JsonCodecOptions),
    options?: JsonCodecOptions,
  ) => {
    if (given === undefined) return builtIn.json<never>(options)
    // The overloads give the types, which the compiler cannot follow here.
    if ('~standard' in given) return builtIn.json(given as StandardSchemaV1<never, never>, options)
    if (Object.keys(given).join() === 'largeIntegers') return builtIn.json<never>(given)
    const { largeIntegers, ...ofRegistry } = { ...given, ...options }
    return registryCodec<never>('JSON', ofRegistry, conversionOf({ largeIntegers }))
  },
  avro: (options = {}) => registryCodec('AVRO', options),
  protobuf: (options = {}) => registryCodec('PROTOBUF', options),
}

const OPTION_NAMES = [
  'registry',
  'schema',
  'references',
  'subject',
  'message',
  'register',
  'timeout',
]

/** It only names the registry of `withSystem` in errors. */
const TEST_REGISTRY_URL = 'http://registry.test'

interface FromRegistry {
  readonly content: RegistryContent
}

interface Loaded extends FromRegistry {
  readonly formats: typeof import('@actorlog/record-schemas')
  readonly cache: SchemaCache
  readonly own: ParsedSchema | undefined
}

interface LookupState<T> {
  result?: T
  pending?: Promise<void> | undefined
}

/** A result that is looked up once; again after a failure, or when the registry has lost its content. */
class Lookup<T extends FromRegistry> {
  readonly #work: () => Promise<T>
  readonly #real: LookupState<T> = {}
  readonly #inTests = new WeakMap<TestRegistry, LookupState<T>>()

  constructor(work: () => Promise<T>) {
    this.#work = work
  }

  /** Undefined once there is a result. */
  begin(): Promise<void> | undefined {
    const state = this.#state
    if (state.result?.content.isGone === false) return undefined
    if (state.pending !== undefined) return state.pending
    state.pending = this.#work().then((result) => {
      state.result = result
      state.pending = undefined
    })
    // Those who wait get the failure.
    state.pending.catch(() => {
      state.pending = undefined
    })
    return state.pending
  }

  async get(): Promise<T> {
    await this.begin()
    return this.now()
  }

  now(): T {
    const { result } = this.#state
    if (result !== undefined) return result
    throw invalid('the schema is not looked up yet: await prepareEncode() or prepareDecode(bytes)')
  }

  get #state(): LookupState<T> {
    const { current } = testRegistry
    if (current === undefined) return this.#real
    const state = this.#inTests.get(current) ?? {}
    this.#inTests.set(current, state)
    return state
  }
}

/** A registry, and the code to use it. */
interface Reached extends RegistryCode, FromRegistry {
  readonly connection: RegistryConnection
  readonly exchange?: Exchange
}

/** `name` is that of the codec. */
async function reach(name: string, given: RegistryCodecOptions['registry']): Promise<Reached> {
  if (testRegistry.current !== undefined) {
    const opened = await testRegistry.current.open()
    return { ...opened, connection: { url: TEST_REGISTRY_URL }, content: { isGone: false } }
  }
  const registry = given ?? process.env['SCHEMA_REGISTRY_URL']
  if (!registry) throw invalid(`codec.${name} needs the option registry, or SCHEMA_REGISTRY_URL`)
  const connection = typeof registry === 'string' ? { url: registry } : registry
  const code = await loadRegistryCode()
  return {
    ...code,
    connection,
    // The client checks the URL first, with an error that says what is wrong.
    get content() {
      return contentOf(connection.url)
    },
  }
}

function registryCodec<T>(
  schemaType: SchemaType,
  options: RegistryCodecOptions,
  convert?: (digits: string) => unknown,
): Codec<T> {
  const name = schemaType.toLowerCase()
  const unknown = Object.keys(options).find((it) => !OPTION_NAMES.includes(it))
  if (unknown !== undefined)
    throw invalid(
      `codec.${name} takes { registry, schema }${schemaType === 'JSON' ? ' or { largeIntegers }' : ''}, and no option '${unknown}'`,
    )
  const { schema, references = [], message, register = true } = options
  const timeoutMs = durationMs(options.timeout ?? '30s')
  const text = typeof schema === 'object' ? JSON.stringify(schema) : schema
  const given: NewSchema | undefined =
    text === undefined ? undefined : { schemaType, schema: text, references }
  testRegistry.hasCodecs = true
  const waiters = new LookupWaiters()
  let hasWarned = false
  const warn = (text: string): void => {
    if (!hasWarned) process.emitWarning(`codec.${name}: ${text}`, 'ActorlogWarning')
    hasWarned = true
  }
  const hooks: EncodeHooks = {
    warn,
    lossOfInstance,
    lossOfJson: (value) => jsonLossIn(value, 'written'),
  }
  const loaded = new Lookup(async (): Promise<Loaded> => {
    const reached = await reach(name, options.registry)
    const patience = {
      timeoutMs,
      get signal() {
        return waiters.signal
      },
    }
    const cache = new reached.client.SchemaCache(reached.connection, patience, reached.exchange)
    const { formats, content } = reached
    return { formats, cache, content, own: given && (await cache.parse(given, options.subject)) }
  })
  const expectFormat = (id: SchemaId, schema: ParsedSchema): ParsedSchema => {
    if (schema.schemaType === schemaType) return schema
    throw invalid(`schema ${id} is ${schema.schemaType.toLowerCase()}, not ${name}`)
  }
  const prepareDecode = (bytes: Uint8Array | null, subject?: string): Promise<void> | undefined => {
    const loading = loaded.begin()
    if (loading !== undefined) return loading.then(() => prepareDecode(bytes, subject))
    const { formats, cache } = loaded.now()
    const id = formats.frameOf(bytes)?.id
    return id === undefined ? undefined : cache.load(id, subject)
  }
  const decode = (bytes: Uint8Array | null, subject?: string): T => {
    const { formats, cache, own } = loaded.now()
    const frame = formats.frameOf(bytes)
    if (bytes === null) {
      if (own === undefined || takesNull(formats, own)) return null as T
      throw new Error('expected bytes, found null: wrap the codec in codec.nullable')
    }
    if (frame === undefined) throw new Error("the bytes do not begin with a schema's id")
    const writer = expectFormat(frame.id, cache.get(frame.id, subject))
    const { value, isInexact } = formats.decodeFramed(writer, frame.bytes, 'native', own)
    const root = { value }
    // Only JSON has it: Avro and Protobuf have no option that converts their bigints, or that the advice could name.
    const bigints = isInexact ? bigintsIn(root) : []
    if (convert !== undefined) for (const it of bigints) it.set(convert(`${it.value}`))
    else if (bigints.length > 0) noteBigintGiven()
    // The caller has named the type that its schema describes.
    return root.value as T
  }
  const forSubject = (subject: string | undefined): Codec<T> => {
    const writer = new Lookup(async (): Promise<RegisteredSchema & FromRegistry> => {
      if (subject === undefined) throw invalid(`outside topic(), codec.${name} needs a subject`)
      const { cache, own, content } = await loaded.get()
      if (given && own) {
        const id = await cache.idOf(subject, given, register)
        if (message === undefined) return { id, schema: own, content }
        // Readers count a message's position in the registry's text, which may order or spell out maps differently.
        await cache.load(id, subject)
        return { id, schema: cache.get(id, subject), content }
      }
      const latest = await cache.version(subject)
      return { id: latest.id, schema: expectFormat(latest.id, latest.schema), content }
    })
    return {
      name,
      prepareEncode: (signal) => waiters.add(signal, () => writer.begin()),
      encode: (value) => {
        const { id, schema } = writer.now()
        const { formats } = loaded.now()
        if (value === null && !takesNull(formats, schema))
          throw new Error('the schema has no place for null: wrap the codec in codec.nullable')
        const bytes = formats.encodeFramed(schema, id, value, message, hooks)
        return value === null ? null : bytes
      },
      prepareDecode: (bytes, signal) => waiters.add(signal, () => prepareDecode(bytes, subject)),
      decode: (bytes) => decode(bytes, subject),
      forTopic: (topic, part) => ({
        ...forSubject(options.subject ?? `${topic}-${part}`),
        prefixHeader: `__${part}_schema_id`,
      }),
    }
  }
  return forSubject(options.subject)
}

function takesNull(formats: Loaded['formats'], schema: ParsedSchema): boolean {
  try {
    formats.encodeFramed(schema, 0, null)
    return true
  } catch (error) {
    if (error instanceof formats.InvalidValueError) return false
    throw error
  }
}

function invalid(message: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', message)
}
