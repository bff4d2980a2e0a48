// The parsed schemas of a registry, by id and by subject. Calls are repeated while the registry is unavailable.

import { setTimeout as delay } from 'node:timers/promises'
import { ActorlogError, type CallOptions } from '@actorlog/client'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import {
  InvalidSchemaError,
  InvalidValueError,
  type ParsedSchema,
  parseSchema,
  type SchemaId,
} from '@actorlog/record-schemas'
import {
  inContext,
  type NewSchema,
  SchemaRegistryClient,
  type WriteRule,
} from './registry-client.ts'
import type { Exchange, RegistryConnection } from './transport.ts'

const SCHEMAS_MAX = 10_000
const CHARACTERS_MAX = 64_000_000
/** An id that is unknown now may be imported later. */
const UNKNOWN_MS = 10_000
const BACKOFF_MS = { first: 50, max: 1_000 }
/** The answers that are about the schema, and not about the registry. */
const UNUSABLE = /^(SCHEMA_NOT_FOUND|SUBJECT_NOT_FOUND|VERSION_NOT_FOUND|INVALID_SCHEMA)$/

/** A schema, and the id under which records name it. */
export interface RegisteredSchema {
  readonly id: number
  readonly schema: ParsedSchema
}

type Entry = { readonly size: number } & (
  | { readonly schema: ParsedSchema }
  | { readonly problem: string; readonly until: number }
)

/** How long one lookup is tried, and what ends it early. */
interface Patience {
  readonly timeoutMs: number
  /** Read for each attempt: a lookup goes on if an aborted signal has been replaced. */
  readonly signal?: AbortSignal | undefined
}

/** One registry. */
export class SchemaCache {
  readonly #client: SchemaRegistryClient
  readonly #patience: Patience
  readonly #entries = new Map<string, Entry>()
  readonly #loading = new Map<string, Promise<void>>()
  #size = 0

  constructor(connection: RegistryConnection, patience: Patience, exchange?: Exchange) {
    this.#client = new SchemaRegistryClient(connection, exchange)
    this.#patience = patience
  }

  /**
   * Undefined once `get` can answer. Rejects only if the registry does not say what the id is. `subject` is that
   * of the record's topic, which tells in which context the id is.
   */
  load(id: SchemaId, subject?: string): Promise<void> | undefined {
    const key = keyOf(id, subject)
    const entry = this.#entries.get(key)
    if (entry !== undefined && ('schema' in entry || performance.now() < entry.until))
      return undefined
    const loading =
      this.#loading.get(key) ?? this.#fetch(id, subject).finally(() => this.#loading.delete(key))
    this.#loading.set(key, loading)
    return loading
  }

  /** Throws InvalidValueError if the registry has no such schema. */
  get(id: SchemaId, subject?: string): ParsedSchema {
    const entry = this.#entries.get(keyOf(id, subject))
    if (entry !== undefined && 'schema' in entry) return entry.schema
    throw new InvalidValueError(entry?.problem ?? `schema ${id} has not been looked up`)
  }

  /** To write with. Rejects if the subject has a rule for writing. */
  version(subject: string, version: number | 'latest' = 'latest'): Promise<RegisteredSchema> {
    return this.#retried(async (call) => {
      const found = await this.#client.version(subject, version, call)
      for (const each of new Set([version, 'latest'] as const))
        await this.#refuseWriteRules(subject, each, call)
      return {
        id: found.id,
        schema: (await this.#parse(inContext(found, found.subject), call)).schema,
      }
    })
  }

  /** With its references, which the registry has. Whether it is valid as a new schema is the registry's to say. */
  async parse(schema: NewSchema, subject?: string): Promise<ParsedSchema> {
    return (await this.#retried((call) => this.#parse(inContext(schema, subject), call))).schema
  }

  /** Registers the schema under the subject, or only looks it up there. Rejects for a rule, as `version` does. */
  idOf(subject: string, schema: NewSchema, registers: boolean): Promise<number> {
    return this.#retried(async (call) => {
      const id = registers
        ? await this.#client.register(subject, schema, call)
        : (await this.#client.lookUp(subject, schema, call)).id
      // Only now, as a first version gets the default rules of the registry's config.
      await this.#refuseWriteRules(subject, 'latest', call)
      return id
    })
  }

  /** Rejects if the schema, as `load` finds it, or the subject `target` has a rule for writing. */
  expectWritable(id: SchemaId, subject: string | undefined, target: string): Promise<void> {
    return this.#retried(async (call) => {
      const rules = await inAnySubject(id, subject, (within) =>
        this.#client.writeRulesById(id, { ...call, subject: within }),
      )
      refuseRules(`schema ${id}`, rules)
      await this.#refuseWriteRules(target, 'latest', call).catch((error: unknown) => {
        if (!(error instanceof ActorlogError && error.code === 'SUBJECT_NOT_FOUND')) throw error
      })
    })
  }

  async #refuseWriteRules(
    subject: string,
    version: number | 'latest',
    call: CallOptions,
  ): Promise<void> {
    refuseRules(`the subject '${subject}'`, await this.#client.writeRules(subject, version, call))
  }

  async #parse(
    given: NewSchema,
    call: CallOptions,
  ): Promise<{ schema: ParsedSchema; size: number }> {
    const source = await this.#client.withReferences(given, call)
    const size = (source.references ?? []).reduce(
      (sum, it) => sum + it.schema.length,
      source.schema.length,
    )
    try {
      return { schema: parseSchema({ ...source, lenient: true }), size }
    } catch (cause) {
      if (!(cause instanceof InvalidSchemaError)) throw cause
      throw new ActorlogError('INVALID_SCHEMA', `invalid schema: ${cause.message}`, { cause })
    }
  }

  async #fetch(id: SchemaId, subject: string | undefined): Promise<void> {
    const key = keyOf(id, subject)
    const entry: Entry = await this.#retried(async (call) =>
      this.#parse(await this.#definition(id, subject, call), call),
    ).catch((error: unknown) => {
      if (!(error instanceof ActorlogError && UNUSABLE.test(error.code))) throw error
      const problem =
        error.code === 'SCHEMA_NOT_FOUND'
          ? `${this.#client.url} has no schema ${id}`
          : `schema ${id} cannot be used: ${error.message}`
      return { problem, until: performance.now() + UNKNOWN_MS, size: problem.length }
    })
    this.#size += entry.size - (this.#entries.get(key)?.size ?? 0)
    this.#entries.delete(key)
    for (const [oldest, { size }] of this.#entries) {
      if (this.#entries.size < SCHEMAS_MAX && this.#size <= CHARACTERS_MAX) break
      this.#entries.delete(oldest)
      this.#size -= size
    }
    this.#entries.set(key, entry)
  }

  #definition(id: SchemaId, subject: string | undefined, call: CallOptions): Promise<NewSchema> {
    return inAnySubject(id, subject, (within) =>
      this.#client.schemaById(id, { ...call, subject: within }),
    )
  }

  async #retried<T>(attempt: (call: CallOptions) => Promise<T>): Promise<T> {
    const { timeoutMs } = this.#patience
    const end = performance.now() + timeoutMs
    for (let failures = 0; ; failures++) {
      const pauseMs = exponentialBackoffMs(BACKOFF_MS.first, failures, BACKOFF_MS.max)
      const { signal } = this.#patience
      try {
        const timeout = Math.max(BACKOFF_MS.max, Math.round(end - performance.now()))
        return await attempt({ timeout, ...(signal && { signal }) })
      } catch (error) {
        const mayPass = signal?.aborted || (error instanceof ActorlogError && error.retriable)
        if (!mayPass || performance.now() + pauseMs >= end) throw error
      }
      // Only an abort rejects it, and the next line reports that.
      await delay(pauseMs, undefined, { signal }).catch(() => {})
      this.#patience.signal?.throwIfAborted()
    }
  }
}

/** A record's schema may be under any subject, and not every registry then goes on to look there. */
async function inAnySubject<T>(
  id: SchemaId,
  subject: string | undefined,
  ask: (subject: string | undefined) => Promise<T>,
): Promise<T> {
  try {
    return await ask(subject)
  } catch (error) {
    const isRefused = error instanceof ActorlogError && /NOT_FOUND|FORBIDDEN/.test(error.code)
    if (!isRefused || subject === undefined || typeof id === 'string') throw error
    return await ask(undefined)
  }
}

/** We run no rule, so a field that is to be encrypted would be written in clear text. */
function refuseRules(owner: string, [rule]: readonly WriteRule[]): void {
  if (rule === undefined) return
  const text = `${owner} has the rule '${rule.name}' of the type ${rule.type}, which actorlog cannot run`
  const hint = "write with one of Confluent's serializers, or disable the rule"
  throw new ActorlogError('INVALID_SCHEMA', text, { hint, outcome: 'not-written' })
}

function keyOf(id: SchemaId, subject = ''): string {
  return typeof id === 'string' ? id : `${id} ${subject}`
}
