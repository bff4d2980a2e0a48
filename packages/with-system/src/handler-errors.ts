// Adds the errors of handlers to that of a failed test. No caller gets the error of a tell, a processor or a step, so
// the test itself may have seen only that an output is missing.
import {
  type ActorEvent,
  type HandlerOrigin,
  isError,
  messageOf,
  setMessage,
  stackOf,
} from '@actorlog/runtime/actors'

type Place = Pick<HandlerOrigin, 'name' | 'id' | 'handler'>

interface Noted {
  /** The first of the actors that have had this error. */
  readonly place: Place
  readonly message: string
  /** The line of the stack at which it was made. */
  readonly site: string | undefined
}

const NOTED_MAX = 10

/** The first different errors of one run. */
export class HandlerErrors {
  readonly #noted: Noted[] = []
  #hasMore = false

  /** An error that only repeats or quotes an earlier one of its definition is left out. */
  add({ name, id, handler }: Place, error: unknown): void {
    const message = messageOf(error)
    if (this.#noted.some((it) => it.place.name === name && message.includes(it.message))) return
    const site = /^\s+(at .*)$/m.exec(stackOf(error) ?? '')?.[1]
    if (this.#noted.length === NOTED_MAX) this.#hasMore = true
    else this.#noted.push({ place: { name, id, handler }, message, site })
  }

  addEvent(event: ActorEvent): void {
    if (event.type === 'actorFailed') this.add(event, event.error)
    else if (event.type === 'workflowFailed') this.add({ ...event, handler: 'run' }, event.error)
    else if (event.type === 'deadLetter' && event.error !== undefined)
      this.add({ ...event, handler: event.message }, event.error)
  }

  /** The test's own error where that can be changed, so that a runner still shows what it has compared. */
  explained(error: unknown): unknown {
    const own = messageOf(error)
    const untold = this.#noted.filter(({ message }) => !own.includes(message))
    if (untold.length === 0) return error
    const message = [
      own.trimEnd(),
      'Before the test failed, handlers had thrown:',
      ...untold.flatMap(linesOf),
      ...(this.#hasMore ? ['  and further errors'] : []),
    ].join('\n')
    const isChanged = isError(error) && setMessage(error, message)
    return isChanged ? error : new Error(message, { cause: error })
  }
}

/** The site is in brackets, or a runner would take it for the place of the test's own error. */
function linesOf({ place: { name, id, handler }, message, site }: Noted): string[] {
  const line = `  ${name}/${id} in '${handler}': ${message.replaceAll('\n', '\n    ')}`
  return site === undefined ? [line] : [line, `    [${site}]`]
}
