// What a run does with schemas: it encodes feeds by those of their topics, and decodes records for `expect`.

import type { FeedParams } from '@actorlog/chaos/plan'
import { ScenarioError } from '@actorlog/chaos/scenario'
import { type ContentDecoder, feedRecords, hasOwnValues } from '@actorlog/chaos-run'
import type { MadeRecord } from '@actorlog/chaos-run/runner'
import { ActorlogError } from '@actorlog/client'
import { sampleValue } from '@actorlog/record-schemas'
import type { RegistryConnection } from '@actorlog/schema-registry/client'
import {
  type DecodedParts,
  decodedText,
  namesSchema,
  PARTS,
  RecordDecoder,
  withText,
} from '@actorlog/schema-registry/record-decoder'
import { RecordEncoder } from '@actorlog/schema-registry/record-encoder'
import { messageOf } from './run-context.ts'

const LOOKUP_MS = 60_000

/** Makes the records of step `n` of a feed. */
export type FeedMaker = (n: number) => readonly MadeRecord[]

/** The schemas of one run. */
export class RunSchemas {
  /** That of the run's cluster, once it has started. */
  connection: RegistryConnection | undefined
  /** Why records could not be compared. */
  readonly inconclusive: string[] = []
  readonly #warn: (message: string) => void
  readonly #decoder: RecordDecoder
  readonly #pending = new Set<Promise<unknown>>()
  #hasWarned = false

  constructor(warn: (message: string) => void, signal: AbortSignal) {
    this.#warn = warn
    this.#decoder = new RecordDecoder({
      registry: async () => this.connection,
      timeoutMs: LOOKUP_MS,
      signal,
      failed: (why) => void this.inconclusive.push(`records could not be decoded: ${why}`),
    })
  }

  readonly decode: ContentDecoder = (given, done) => {
    if (!namesSchema(given)) return
    // The tap's memory is used again before a lookup ends.
    const copy = (bytes: Uint8Array | null): Uint8Array | null => bytes && Buffer.from(bytes)
    const headers = given.headers.map(({ key, value }) => ({ key, value: copy(value) }))
    const record = { key: copy(given.key), value: copy(given.value), headers }
    const use = (parts: DecodedParts): void => {
      if (parts.value && 'error' in parts.value && !this.#hasWarned) {
        this.#hasWarned = true
        this.#warn(`a value looks framed, and is compared as bytes: ${parts.value.error}`)
      }
      done(withText(record, parts, decodedText))
    }
    const decoded = this.#decoder.decode(record)
    if (!(decoded instanceof Promise)) return use(decoded)
    const pending: Promise<unknown> = decoded.then(use).finally(() => this.#pending.delete(pending))
    this.#pending.add(pending)
  }

  /** Resolves when every record so far is decoded. */
  async settled(): Promise<void> {
    await Promise.all(this.#pending)
  }

  /** Throws a ScenarioError if the feed's records do not fit its topic's schemas. */
  async feedMaker(feed: FeedParams, signal: AbortSignal): Promise<FeedMaker> {
    const [keys, values] = await this.#encodersOf(feed.topic, signal)
    const make: FeedMaker = (n) => {
      const timestamp = Date.now()
      return feedRecords(feed, n, timestamp).map(({ key, value, ...rest }) => {
        const encoded = (
          by: RecordEncoder | undefined,
          text: string,
          isGiven: boolean,
        ): string | Uint8Array => {
          if (by === undefined) return text
          return isGiven
            ? by.encodeText(text)
            : by.encode(
                sampleValue(by.registered.schema, {
                  n: n + (feed.first ?? 1) - 1,
                  text: key,
                  timestamp,
                }),
              )
        }
        const isRaw = value === null || rest.kind === 'malformed'
        return {
          ...rest,
          key: encoded(keys, key, /^([{["]|[\d.]+$)/.test(key)),
          value: isRaw ? value : encoded(values, value, hasOwnValues(feed)),
        }
      })
    }
    try {
      for (let n = 1; n <= feed.values.length; n++) make(n)
    } catch (error) {
      const hint = hasOwnValues(feed) ? '' : '; it was made up, so give the feed a value'
      throw new ScenarioError(`the feed of ${feed.topic}`, messageOf(error) + hint)
    }
    return make
  }

  async #encodersOf(topic: string, signal: AbortSignal): Promise<(RecordEncoder | undefined)[]> {
    if (this.connection === undefined) return []
    const { SchemaCache } = await import('@actorlog/schema-registry/client')
    const cache = new SchemaCache(this.connection, { timeoutMs: LOOKUP_MS, signal })
    const encoders = PARTS.map(async (part) => {
      try {
        return new RecordEncoder(await cache.version(`${topic}-${part}`), part)
      } catch (error) {
        if (!(error instanceof ActorlogError && error.code === 'SUBJECT_NOT_FOUND')) throw error
        if (part === 'value')
          this.#warn(`there is no subject ${topic}-value, so its feed is not encoded`)
        return undefined
      }
    })
    return await Promise.all(encoders)
  }
}
