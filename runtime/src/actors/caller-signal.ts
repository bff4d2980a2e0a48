// `this.callerSignal`. A handler that computes does not let the event loop run, so reading the signal looks for news.
import type { Envelope } from './hosted-actor.ts'

/** The controller of the signal of one message. */
export function callerControllerOf(envelope: Envelope): AbortController {
  const controller = new AbortController()
  const { signal } = controller
  const isAborted = (): boolean => Reflect.get(AbortSignal.prototype, 'aborted', signal)
  let isLooking = false
  const look = (): boolean => {
    // `abort` reads `aborted` too.
    if (isLooking || isAborted()) return isAborted()
    isLooking = true
    if (envelope.isAborted === true || envelope.from?.hasAborted(envelope.ask)) controller.abort()
    isLooking = false
    return isAborted()
  }
  const throwIfAborted = (): void => {
    if (look()) throw signal.reason
  }
  Object.defineProperties(signal, {
    aborted: { get: look },
    throwIfAborted: { value: throwIfAborted },
  })
  return controller
}
