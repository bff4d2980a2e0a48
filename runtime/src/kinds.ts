// Kinds of actors by name and number: other threads can spawn them by name, and every ref identifies the protocol of
// its messages. All threads of a system have the same kinds in the same order.
import { assert } from '@actorlog/assert'
import type { MessageOf } from './actor.ts'
import { methodNumber, type ProtocolCodec } from './codec/codec.ts'
import { ActorError } from './errors.ts'
import type { MailboxOptions, Supervision } from './system.ts'
import type { ThreadScope } from './thread-local.ts'

/** A ref reserves 8 bits for the kind. */
const KINDS_MAX = 256

/** What an instance must be able to receive; its private messages are not checked here. */
export interface Receiver<P> {
  receive: (message: MessageOf<P>, context: never) => void
  signal?: (signal: never, context: never) => void
  inspect?: (depth?: 'whole') => object
}

/** The part of a kind that every thread needs, in the form that tables hold. */
export interface AnyOutline {
  readonly name: string
  /** Encodes messages between threads; without it, actors of this kind are reachable only from their own thread. */
  readonly codec?: ProtocolCodec
}

/** A kind as seen by threads that do not run its actors: enough to spawn them elsewhere and send them messages. */
export interface KindOutline<P, Props> extends AnyOutline {
  /** Never set: carries the protocol and the props' type for the compiler. */
  readonly types?: (props: Props) => Receiver<P>
}

/** A kind of actor that speaks the protocol `P`. */
export interface ActorKind<P, Props> extends KindOutline<P, Props> {
  /** Creates an instance, at the start and after each failure. It first receives the signal `started`. */
  readonly create: (props: Props, thread: ThreadScope) => Receiver<P>
  readonly mailbox?: MailboxOptions
  readonly supervision?: Supervision
}

/** Any kind, as tables hold it. */
// biome-ignore lint/suspicious/noExplicitAny: a table holds kinds of every protocol and props.
export type AnyKind = ActorKind<any, any>

/** Defines a kind: `actorKind<CounterProtocol, CounterProps>({ name: 'counter', create: … })`. */
export function actorKind<P, Props = undefined>(kind: ActorKind<P, Props>): ActorKind<P, Props> {
  return kind
}

/** Returns the `Uint8Array` fields of a message or reply. */
export type BytesOf = (body: object) => readonly Uint8Array[]

// The number of a message without a codec: a private one, or one of a kind without codec.
const NO_METHOD = 255

/** A system's kinds, numbered in the given order. */
export class KindTable<Kind extends AnyOutline = AnyKind> {
  readonly #kinds: readonly Kind[]
  readonly #numbers = new Map<string, number>()
  readonly #bytesOf: readonly (BytesOf | undefined)[]

  constructor(kinds: readonly Kind[]) {
    assert(kinds.length <= KINDS_MAX, 'a system has at most 256 kinds', { count: kinds.length })
    this.#kinds = kinds
    this.#bytesOf = kinds.map(bytesOfKind)
    for (const [number, kind] of kinds.entries()) {
      assert(!this.#numbers.has(kind.name), 'kinds have different names', { name: kind.name })
      this.#numbers.set(kind.name, number)
    }
  }

  /** The number of a kind; throws ACTOR_UNKNOWN_KIND if the system was started without it. */
  numberOf(kind: AnyOutline): number {
    const number = this.#numbers.get(kind.name)
    if (number === undefined || this.#kinds[number] !== kind) throw unlisted(kind)
    return number
  }

  /** The local kind for a kind or outline; throws ACTOR_UNKNOWN_KIND like `numberOf`. */
  of(outline: AnyOutline): Kind {
    const kind = this.named(outline.name)
    const isWhole = 'create' in outline
    if (isWhole ? kind !== outline : kind.codec !== outline.codec) throw unlisted(outline)
    return kind
  }

  at(number: number): Kind {
    const kind = this.#kinds[number]
    assert(kind !== undefined, 'a ref names a kind of its system', { number })
    return kind
  }

  /** Kind and message as one number, which identifies the codec of the reply. */
  methodOf(kind: number, type: string): number {
    const codec = this.#kinds[kind]?.codec
    return kind * 256 + ((codec && methodNumber(codec, type)) ?? NO_METHOD)
  }

  /** Finds the bytes in messages of a kind; undefined if none of its messages has any. */
  bytesOf(kind: number): BytesOf | undefined {
    return this.#bytesOf[kind]
  }

  bytesOfReply(method: number): BytesOf | undefined {
    return this.#kinds[method >>> 8]?.codec?.methods[method & 255]?.reply?.bytesOf
  }

  /** Looks a kind up by name, to spawn an actor on another thread's behalf. */
  named(name: string): Kind {
    const number = this.#numbers.get(name)
    if (number === undefined)
      throw new ActorError('ACTOR_UNKNOWN_KIND', `No kind is called '${name}' in this system.`)
    return this.at(number)
  }
}

function unlisted({ name }: AnyOutline): ActorError {
  const sentence = `The kind '${name}' is not in the list of kinds this system was started with.`
  return new ActorError('ACTOR_UNKNOWN_KIND', sentence)
}

function bytesOfKind(kind: AnyOutline): BytesOf | undefined {
  const { codec } = kind
  if (codec === undefined) return undefined
  if (!codec.methods.some((method) => method.message.bytesOf !== undefined)) return undefined
  return (message) => {
    const number = methodNumber(codec, (message as { readonly type: string }).type)
    return number === undefined ? [] : (codec.methods[number]?.message.bytesOf?.(message) ?? [])
  }
}
