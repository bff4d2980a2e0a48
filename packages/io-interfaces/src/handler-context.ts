// The context that `consumer.run` gives a handler may be passed on as the options of any call that takes a signal. The
// mark is on its signal, so that the context stays plain data and `{ ...context, timeout }` has the mark too.

const handlerSignals = new WeakSet<object>()

/** Marks a signal that handlers get in their context. */
export function markHandlerSignal(signal: AbortSignal): void {
  handlerSignals.add(signal)
}

/** Whether `name` is no option, but a field that `options` has because it is a handler's context. */
export function isFieldOfHandlerContext(options: object, name: string): boolean {
  return name === 'attempt' && 'signal' in options && handlerSignals.has(Object(options.signal))
}
