// `broadcast()`: the name and the messages of sets of subscribers. It is plain data, so each thread may make its own.
import { invalid } from '../../api/options.ts'

/** What `broadcast` returns, and `subscribe` and `publish` take. */
export interface Broadcast<Messages = UntypedMessages> {
  /** Marks the object as the definition of a broadcast. */
  readonly kind: 'actorlog.broadcast'
  /** The name that the broadcast was given. */
  readonly name: string
  /** The names of its messages. */
  readonly messages: readonly string[]
  /** Carries the types for the compiler, and is never set. */
  readonly types?: Messages
}

// biome-ignore lint/suspicious/noExplicitAny: such a broadcast accepts every argument.
type UntypedMessages<Name extends string = string> = Record<Name, (...args: any[]) => void>

/**
 * Defines a broadcast. Each of its keys has a set of subscribers, which need a handler for each of the messages.
 *
 * @example
 * ```ts
 * const chat = broadcast<{ said(who: string, text: string): void }>('chat', ['said'])
 * await using system = await System.start()
 * await system.publish(chat, 'lobby').said('ada', 'hello')
 * ```
 */
export function broadcast<const Name extends string>(
  name: string,
  messages: readonly Name[],
): Broadcast<UntypedMessages<Name>>
export function broadcast<Messages extends object>(
  name: string,
  messages: readonly (keyof Messages & string)[],
): Broadcast<Messages>
export function broadcast(name: string, messages: readonly string[]): Broadcast<unknown> {
  if (!isName(name)) throw invalid("A broadcast needs a name: broadcast('chat', ['said']).")
  if (!Array.isArray(messages) || messages.length === 0 || !messages.every(isName))
    throw invalid(
      `The broadcast '${name}' needs the names of its messages: broadcast('${name}', ['said']).`,
    )
  return { kind: 'actorlog.broadcast', name, messages: [...messages] }
}

function isName(name: unknown): boolean {
  return typeof name === 'string' && name !== ''
}
