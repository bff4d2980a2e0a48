// The refs of a thread. A ref is a value that messages can hold, and it passes its own messages to an outlet.

import { inspect } from 'node:util'
import { type Address, keyOf, labelOf } from '../api/address.ts'
import { checkKeys, invalid, limitOf } from '../api/options.ts'
import type { PoolRef, PoolStats } from '../api/pool-ref.ts'
import type { AnyMessages, AskOptions, Ref } from '../api/ref.ts'
import { WeakValues } from './weak-values.ts'

/** Validated `AskOptions`. */
export interface AskLimits {
  readonly timeoutMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

/** Sends the messages of one ref. */
export interface Outlet {
  /** Keeps the ref alive while messages are under way, so that later messages take the same outlet, in order. */
  ref?: Ref | undefined
  tell(message: string, args: unknown[]): Promise<void>
  ask(message: string, args: unknown[], limits: AskLimits): Promise<unknown>
  stream(message: string, args: unknown[], limits: AskLimits): AsyncIterableIterator<unknown>
  /** Stops the actors after the messages sent so far. */
  stop(): void
}

/** The outlet of a pool. */
export interface PoolOutlet extends Outlet {
  readonly members: Pick<PoolRef, 'broadcast'> & { route(key: unknown): Ref }
  stats(): PoolStats
}

/** The only enumerable property of a ref, and so all that a serializer writes of it. */
export const ADDRESS_KEY = '$actorlog.ref'

let onSerialized: ((ref: ThreadRef) => void) | undefined

/** Runs `serialize`, and returns the refs that it met. V8's serializer has no hook for objects of a class. */
export function refsMetBy(serialize: () => void): ThreadRef[] {
  const met: ThreadRef[] = []
  const outer = onSerialized
  onSerialized = (ref) => met.push(ref)
  try {
    serialize()
  } finally {
    onSerialized = outer
  }
  return met
}

type Send = (message: string, args: unknown[]) => Promise<unknown>
type SharedMethod = (this: Outlet, ...args: unknown[]) => Promise<unknown>

const NO_LIMITS: AskLimits = {}

type Methods = Record<string, (...args: unknown[]) => unknown>

/** A ref on the thread that uses it. */
export class ThreadRef implements Ref {
  readonly #address: Address
  readonly #outlet: Outlet
  readonly #table: RefTable
  #tell: Methods | undefined
  #ask: Methods | undefined

  constructor(address: Address, outlet: Outlet, table: RefTable) {
    this.#address = address
    this.#outlet = outlet
    this.#table = table
    Object.defineProperty(this, ADDRESS_KEY, ThreadRef.#addressProperty)
  }

  /** A getter for each ref would give each ref a hidden class of its own. */
  static readonly #addressProperty: PropertyDescriptor = {
    enumerable: true,
    get(this: object): Address | undefined {
      // A test runner may copy the getter to another object.
      if (!(#address in this)) return undefined
      onSerialized?.(this)
      return this.#address
    },
  }

  /** The parts of a ref of `table`; undefined for any other value. */
  static partsOf(ref: unknown, table: RefTable): { address: Address; outlet: Outlet } | undefined {
    // A proxy of a ref passes `instanceof`, but has no private fields.
    if (!(ref instanceof ThreadRef && #table in ref) || ref.#table !== table) return undefined
    return { address: ref.#address, outlet: ref.#outlet }
  }

  get name(): string {
    return this.#address.name
  }

  get id(): string {
    return this.#address.id
  }

  get tell(): AnyMessages {
    this.#tell ??= this.#address.isDurable
      ? this.#methods(this.#outlet.tell.bind(this.#outlet))
      : this.#bound('tell')
    return this.#tell
  }

  get ask(): AnyMessages {
    this.#ask ??=
      this.#address.isDurable || this.#address.streams ? this.#asks(NO_LIMITS) : this.#bound('ask')
    return this.#ask
  }

  with(options: AskOptions): { readonly ask: AnyMessages } {
    checkKeys(options, ['timeout', 'signal'], 'ref.with()')
    const { timeout, signal } = options
    const timeoutMs = timeout === undefined ? undefined : limitOf(timeout, 'timeout')
    return { ask: this.#asks({ timeoutMs, signal }) }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { byKey, isMember } = this.#address
    if (byKey === undefined && isMember !== true) await this.#table.stop(this)
  }

  toString(): string {
    return labelOf(this.#address)
  }

  toJSON(): string {
    return this.toString()
  }

  static {
    Reflect.set(ThreadRef.prototype, inspect.custom, function (this: ThreadRef) {
      return `Ref(${this})`
    })
  }

  /** Bound, and own properties, so that `const { add } = ref.tell` and `{ ...ref.ask }` work. */
  #bound(how: 'tell' | 'ask'): Methods {
    const methods: Methods = {}
    for (const message of this.#address.messages)
      methods[message] = this.#table.methodsOf(message)[how].bind(this.#outlet)
    return methods
  }

  #asks(limits: AskLimits): Methods {
    const methods = this.#methods((message, args) => this.#outlet.ask(message, args, limits))
    for (const message of this.#address.streams ?? [])
      methods[message] = (...args) => this.#outlet.stream(message, args, limits)
    return methods
  }

  #methods(send: Send): Methods {
    const methods: Methods = {}
    const call = this.#address.isDurable ? this.#table.checked(send, this.#address) : send
    for (const message of this.#address.messages)
      methods[message] = (...args) => call(message, args)
    return methods
  }
}

class ThreadPoolRef extends ThreadRef implements PoolRef {
  readonly #channel: PoolOutlet

  constructor(address: Address, outlet: Outlet, table: RefTable) {
    super(address, outlet, table)
    this.#channel = outlet as PoolOutlet
  }

  get broadcast(): PoolRef['broadcast'] {
    return this.#channel.members.broadcast
  }

  route(key: unknown): Ref {
    return this.#channel.members.route(key)
  }

  stats(): PoolStats {
    return this.#channel.stats()
  }
}

export const isRef = (object: object): boolean => object instanceof ThreadRef

/** The refs of one thread: one object per address, for as long as it is in use. */
export class RefTable {
  /** Adds the check of the arguments that a durable actor gets. */
  readonly checked: (send: Send, address: Address) => Send
  /** Stops an actor or a pool, and resolves when it has stopped. */
  stop: (ref: Ref) => Promise<void>
  readonly #refs = new WeakValues<ThreadRef>()
  /** The refs of actors by key, by name and then by that key, so that a look-up makes no text. */
  readonly #byKey = new Map<string, WeakValues<ThreadRef>>()
  readonly #methods = new Map<string, Record<'tell' | 'ask', SharedMethod>>()
  readonly #outletOf: (address: Address) => Outlet

  constructor(
    outletOf: (address: Address) => Outlet,
    checked: RefTable['checked'],
    stop: RefTable['stop'],
  ) {
    this.checked = checked
    this.stop = stop
    this.#outletOf = outletOf
  }

  refOf(address: Address): Ref {
    const refs = address.byKey === undefined ? this.#refs : this.byKey(address.name)
    const key = address.byKey === undefined ? keyOf(address) : address.id
    let ref = refs.get(key)
    if (ref === undefined) {
      const outlet = this.#outletOf(address)
      ref = new (address.isPool ? ThreadPoolRef : ThreadRef)(address, outlet, this)
      outlet.ref = ref
      refs.set(key, ref)
    }
    return ref
  }

  /** The refs in use of the actors by key of one definition. */
  byKey(name: string): WeakValues<ThreadRef> {
    return this.#byKey.getOrInsertComputed(name, () => new WeakValues())
  }

  /** All refs share the functions that send a message of this name. */
  methodsOf(message: string): Record<'tell' | 'ask', SharedMethod> {
    let methods = this.#methods.get(message)
    if (methods === undefined) {
      methods = {
        tell(...args) {
          return this.tell(message, args)
        },
        ask(...args) {
          return this.ask(message, args, NO_LIMITS)
        },
      }
      this.#methods.set(message, methods)
    }
    return methods
  }

  has(value: unknown): boolean {
    return ThreadRef.partsOf(value, this) !== undefined
  }

  /** The parts of a ref that a caller passed in; throws if it is none of this system's. */
  partsOf(ref: unknown): { address: Address; outlet: Outlet } {
    const parts = ThreadRef.partsOf(ref, this)
    if (parts === undefined) throw invalid('The argument is not a ref of this system.')
    return parts
  }
}
