// How spans and metrics name a message to an entity.
import type { OperationStart, TraceHeaders } from '@actorlog/client'
import type { Target } from './ref.ts'
import { namesOf } from './topics.ts'

/** `trace` is the context of the sender's own message. */
export function callStart(
  type: 'send' | 'create',
  name: 'ask' | 'tell',
  { kind, id }: Target,
  message: string,
  trace?: TraceHeaders,
): OperationStart {
  const topic = namesOf(kind.name).inbox
  return { type, name, topic, template: `${kind.name}.${message}`, key: id, trace }
}
