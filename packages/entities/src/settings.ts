// The options of a kind as its tasks use them. Pure.
import { checkNoGenerator, invalid } from '@actorlog/runtime/actors'
import {
  checkObject,
  type EntityRetryOptions,
  RETRY,
  type Retry,
  retryOf,
} from '@actorlog/stateful-engine/handlers'
import type { Kind } from '@actorlog/stateful-engine/messages'
import { RETRY_MS } from '@actorlog/stateful-engine/messages'
import type { Versioning } from '@actorlog/stateful-engine/state'

/** The options of one handler. */
export interface EntityHandlerOptions {
  /** What it leaves out is taken from the kind's `retry`. */
  readonly retry?: EntityRetryOptions
  /** It changes nothing, so an ask for it is answered from the committed state even while the entity is busy. */
  readonly readOnly?: boolean
}

/** A handler with its options. */
export interface Handler {
  /** A method rather than a function, so that handlers of any types fit. */
  handle(state: unknown, ...args: unknown[]): unknown
  readonly retry: Retry
  readonly isReadOnly: boolean
}

/** What the tasks of one kind share. */
export interface EntitySettings {
  readonly kind: Kind
  readonly handlers: ReadonlyMap<string, Handler>
  readonly state: () => unknown
  readonly versioning: Versioning
  readonly concurrency: number
  readonly keepKeysMs: number
  readonly waitForHandlerMs: number
  readonly graceMs: number
}

interface GivenHandlers {
  readonly on: Readonly<Record<string, Handler['handle']>>
  readonly retry?: EntityRetryOptions
  readonly handlers?: Readonly<Record<string, EntityHandlerOptions | undefined>>
}

/** Nobody waits for a tell or a timer, so it outlasts an outage. */
const TELL_RETRY: Retry = { ...RETRY, minMs: RETRY_MS }

/** Throws for options that are not valid. `owner` begins a sentence. */
export function handlersOf(given: GivenHandlers, owner: string): Map<string, Handler> {
  const { on, handlers: options = {} } = given
  const common = retryOf(given.retry, TELL_RETRY)
  checkObject(options, Object.keys(on), "'handlers'")
  const handlers = new Map<string, Handler>()
  for (const [message, handle] of Object.entries(on)) {
    if (typeof handle !== 'function')
      throw invalid(`${owner} has a handler '${message}' that is not a function.`)
    checkNoGenerator(handle, `${owner} has a handler '${message}' that`)
    const own = (Object.hasOwn(options, message) ? options[message] : undefined) ?? {}
    checkObject(own, ['retry', 'readOnly'], `'handlers.${message}'`)
    const { retry, readOnly = false } = own
    if (typeof readOnly !== 'boolean') throw invalid("'readOnly' takes true or false.")
    handlers.set(message, { handle, retry: retryOf(retry, common), isReadOnly: readOnly })
  }
  return handlers
}
