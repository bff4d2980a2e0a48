// Warns of two mistakes that make a lookup wrong without an error: a key of another type than the table's keys, and a
// JSON `null` that was meant as a tombstone.
import { inspect } from 'node:util'
import { type AnyTopic, type Client, encodeToText, textDecoderOf } from '@actorlog/client'
import { latin1, utf8Of } from '@actorlog/io-node/byte-strings'
import { warnOnce } from '@actorlog/stateful-engine/cluster'
import { shownBytes } from './key-conflicts.ts'
import { Sampler } from './sampler.ts'

/** One for each table of a task. */
export class TableCheck {
  readonly #topic: AnyTopic
  readonly #host: { readonly client: Client; readonly owner: string }
  readonly #has: (bytes: string, time: number) => boolean
  readonly #misses = new Sampler()

  /** `has` tells whether the table has a value for the bytes of a key, a character per byte. */
  constructor(
    topic: AnyTopic,
    host: { readonly client: Client; readonly owner: string },
    has: (bytes: string, time: number) => boolean,
  ) {
    this.#topic = topic
    this.#host = host
    this.#has = has
  }

  /** A lookup has found nothing. */
  missed(key: unknown, time: number): void {
    if (!this.#misses.isDue()) return
    const found = this.#otherForms(key).find((bytes) => this.#has(bytes, time))
    if (found === undefined) return
    const given = inspect(key instanceof Uint8Array ? Buffer.from(key) : key, {
      maxStringLength: 100,
    })
    this.#warn(
      'keys',
      `has no key ${given} (${key instanceof Uint8Array ? 'bytes' : `a ${typeof key}`}), so the lookup finds nothing. But it has a key that is written as ${shownBytes(found)}. Give get() the type of the table's keys, as with String(key) or Number(key), and give the table's topic the key codec that it was written with.`,
    )
  }

  /** The table has read a record. */
  read(key: Uint8Array, value: Uint8Array | null): void {
    if (value?.length !== 'null'.length || latin1(value) !== 'null') return
    // To another codec than JSON, that is a text like any other.
    if (attempt(() => this.#topic.value.decode(value)) !== null) return
    this.#warn(
      'null',
      `has the JSON text null as the value of the key ${shownBytes(latin1(key))}. That is no tombstone, so a lookup gives null and not undefined. To delete the key, send a tombstone, as codec.json() does for null.`,
    )
  }

  /** The bytes that the key would have as a string or a number, with the table's codec or as text. */
  #otherForms(key: unknown): string[] {
    const isPrimitive = ['string', 'number', 'bigint'].includes(typeof key)
    if (!isPrimitive && !(key instanceof Uint8Array)) return []
    const text = key instanceof Uint8Array ? Buffer.from(key).toString() : String(key)
    const texts = [text, JSON.stringify(text)].map(utf8Of)
    // A codec of text has no further forms, and each key that it refuses would cost an error.
    if (textDecoderOf(this.#topic.key) !== undefined) return texts
    const numbers = /^(0|-?[1-9]\d{0,29})$/.test(text) ? [BigInt(text), Number(text)] : []
    const encoded = [text, ...numbers.filter((it) => String(it) === text)].map((each) =>
      attempt(() => encodeToText(this.#topic.key, each)),
    )
    return [
      ...texts,
      ...encoded.flatMap((part) => (part instanceof Uint8Array ? latin1(part) : [])),
    ]
  }

  #warn(cause: string, text: string): void {
    const { client, owner } = this.#host
    const table = `The table '${this.#topic.name}' of ${owner}`
    warnOnce(client, `${table} ${cause}`, `${table} ${text}`)
  }
}

/** Undefined if a codec refuses. */
function attempt(convert: () => unknown): unknown {
  try {
    return convert()
  } catch {
    return undefined
  }
}
