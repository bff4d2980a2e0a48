// The address of an entity, with a method for each of its messages.
import type { Duration } from '@actorlog/client'
import {
  type Asks,
  checkKeys,
  invalid,
  limitOf,
  storableLimit,
  type Tells,
} from '@actorlog/runtime/actors'
import type { RunnableDefinition } from '../engine/group/partition-actor.ts'
import { DELETION, labelOf } from './envelopes.ts'
import { checkName, ID_BYTES_MAX, NAME_BYTES_MAX } from './limits.ts'
import type { Kind } from './topics.ts'

/** Options of a call to an entity. `timeout` and `signal` end only the wait: the message may still be handled. */
export interface EntityCallOptions {
  /** Calls to this entity with the same key are applied once, and get the same answer. */
  readonly idempotencyKey?: string | undefined
  /**
   * The call rejects with ACTOR_ASK_DEADLINE after this time. Without it the system's `askTimeout` applies, which for a
   * handler's ask begins again whenever the backlog ahead of it shrinks.
   */
  readonly timeout?: Duration
  /** Aborting it rejects the call with the signal's reason. */
  readonly signal?: AbortSignal
}

/** An entity, wherever it runs. */
export interface EntityRef<Messages> {
  /** The name of its kind. */
  readonly name: string
  /** The id of the entity within its kind. */
  readonly id: string
  /** Sends a message, and resolves when the cluster has stored it. In a handler it is part of the commit. */
  readonly tell: Tells<Messages>
  /**
   * Resolves with the handler's result once that is committed. It rejects with the handler's `RefusalError`, or for
   * another error with ACTOR_FAILED.
   */
  readonly ask: Asks<Messages>
  /**
   * Deletes the state and the timers, after the entity's earlier messages. Those that are held or would be retried are
   * given up. It resolves once that is committed. In a handler it is a tell.
   */
  delete(): Promise<void>
  /** The same entity, with options for each call. */
  with(options: EntityCallOptions): EntityRef<Messages>
}

/** What `entity` returns, and `system.run` and `system.entity` take. */
export interface EntityDefinition<Messages = unknown> extends RunnableDefinition {
  /** The name, messages and topics of the kind. @internal */
  readonly entity: Kind
  /** Carries the types for the compiler, and is never set. */
  readonly messageTypes?: Messages
}

/** An entity, and the validated options of a call. */
export interface Target {
  readonly kind: Kind
  readonly id: string
  readonly idempotencyKey?: string | undefined
  readonly timeoutMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

/** Sends the messages of refs. */
export interface Sender {
  /** Its tells are part of a handler's commit. */
  readonly isInCommit?: boolean
  tell(target: Target, message: string, args: unknown[]): Promise<void>
  ask(target: Target, message: string, args: unknown[]): Promise<unknown>
}

type Methods = Record<string, (...args: unknown[]) => Promise<unknown>>

/** The messages' types follow from the handlers of the definition. */
export function refOf<Messages>(
  sender: Sender,
  definition: { readonly entity: Kind },
  id: string,
): EntityRef<Messages>
export function refOf(
  sender: Sender,
  definition: { readonly entity: Kind },
  id: string,
): EntityRef<object> {
  const kind = definition?.entity
  if (kind?.messages === undefined)
    throw invalid('The first argument must be a definition, as entity() returns it.')
  checkName(id, `The id of an entity '${kind.name}'`, ID_BYTES_MAX)
  return new TargetRef(sender, { kind, id })
}

class TargetRef implements EntityRef<object> {
  readonly name: string
  readonly id: string
  readonly #sender: Sender
  readonly #target: Target
  #tell: Methods | undefined
  #ask: Methods | undefined

  constructor(sender: Sender, target: Target) {
    this.name = target.kind.name
    this.id = target.id
    this.#sender = sender
    this.#target = target
  }

  get tell(): Methods {
    this.#tell ??= this.#methods('tell')
    return this.#tell
  }

  get ask(): Methods {
    this.#ask ??= this.#methods('ask')
    return this.#ask
  }

  delete(): Promise<void> {
    const sender = this.#sender
    if (sender.isInCommit) return sender.tell(this.#target, DELETION, [])
    return sender.ask(this.#target, DELETION, []).then(() => {})
  }

  with(options: EntityCallOptions): TargetRef {
    if (typeof options !== 'object' || options === null)
      throw invalid('with() takes an object: { idempotencyKey, timeout, signal }.')
    checkKeys(options, ['idempotencyKey', 'timeout', 'signal'], 'with()')
    const target = this.#target
    const { idempotencyKey = target.idempotencyKey, signal = target.signal, timeout } = options
    if (idempotencyKey !== undefined) checkName(idempotencyKey, "'idempotencyKey'", NAME_BYTES_MAX)
    const timeoutMs =
      timeout === undefined ? target.timeoutMs : storableLimit(limitOf(timeout, 'timeout'))
    return new TargetRef(this.#sender, {
      kind: target.kind,
      id: target.id,
      idempotencyKey,
      timeoutMs,
      signal,
    })
  }

  toString(): string {
    return labelOf(this.name, this.id)
  }

  #methods(how: 'tell' | 'ask'): Methods {
    const methods: Methods = {}
    for (const message of this.#target.kind.messages)
      methods[message] = (...args) => this.#sender[how](this.#target, message, args)
    return methods
  }
}
