// The handlers of an actor's definition as one thread calls them. They are wrapped once, so that a message costs
// nothing more where there is no interceptor.

import {
  type ActorContext,
  type AnyDefinition,
  type Behavior,
  isStream,
} from '../../definitions/definition.ts'
import { intercept, interceptorsOf } from '../../interceptors/intercept.ts'
import type { InterceptedCall, Interceptor } from '../../interceptors/interceptor.ts'
import type { Endpoint } from '../../thread/endpoint.ts'
import { discardUnsent } from '../../values/handles.ts'
import { discard } from '../../values/packed.ts'
import { HandlerContext } from '../handler-context.ts'

type On = Behavior['on']

const wrapped = new WeakMap<Endpoint, WeakMap<AnyDefinition, On>>()

/** The messages of a partition are the library's own. Its task intercepts the user's handlers. */
export function handlersOn(thread: Endpoint, definition: AnyDefinition): On {
  const { name, behavior, isPartition } = definition
  const interceptors = isPartition === true ? undefined : interceptorsOf(thread, behavior)
  if (interceptors === undefined) return behavior.on
  const ofThread = wrapped.get(thread) ?? new WeakMap<AnyDefinition, On>()
  const on =
    ofThread.get(definition) ??
    Object.fromEntries(
      Object.entries(behavior.on).map(([message, handler]) => [
        message,
        wrap(thread, interceptors, name, message, handler),
      ]),
    )
  wrapped.set(thread, ofThread.set(definition, on))
  return on
}

function wrap(
  { table, clock }: Endpoint,
  interceptors: readonly Interceptor[],
  name: string,
  message: string,
  handler: On[string],
): On[string] {
  function handle(this: ActorContext, state: unknown, ...args: unknown[]): Promise<unknown> {
    const service: InterceptedCall['service'] = (definition) => this.service(definition)
    const call = { kind: 'actor', name, id: this.id, message, args, state, service } as const
    const packed = HandlerContext.packedArgumentsOf(this)
    let hasBegun = false
    let result: unknown
    const begin = (): unknown => {
      hasBegun = true
      result = table.calls.during(call, clock.now(), () => handler.call(this, state, ...args))
      return result
    }
    // An interceptor may refuse the message, or throw after the handler has returned.
    return intercept(interceptors, call, begin, () => {
      if (hasBegun) Promise.resolve(result).then(discardUnsent, () => {})
      else discard(packed)
    })
  }
  if (!isStream(handler)) return handle
  return async function* (this: ActorContext, state, ...args) {
    return yield* (await handle.call(this, state, ...args)) as AsyncGenerator
  }
}
