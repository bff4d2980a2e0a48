// For `withSystem`: finds a step whose variable the function changes after the call. A step begins later than its call,
// and each attempt reads the variable anew. Only the function's own code runs between two looks, so what steps and the
// test change is not mistaken for that.
import { types } from 'node:util'
import type { Call } from '../function/calls.ts'
import type { Observer } from '../function/execution.ts'
import type { Mistake } from '../function/unread.ts'
import { textOf, valuesOf } from './step-variables.ts'

/** A look takes a millisecond, so of many open steps only the first few are watched. */
const WATCHED_MAX = 8

type Step = Extract<Call, { type: 'step' }>
/** `text` is that of a list or the like, until the function first waits. Later the step may have read it. */
type Look = Map<string, { value: unknown; text: string | undefined }>

/** One for each call of a function. */
export class LateVariables implements Observer {
  readonly #open = new Map<Call, [Step, Look]>()

  called(call: Call): void {
    if (call.type !== 'step' || this.#open.size === WATCHED_MAX) return
    const look = lookAt(call, true)
    if (look.size > 0) this.#open.set(call, [call, look])
  }

  resuming(ended: readonly Call[]): void {
    for (const call of ended) this.#open.delete(call)
    for (const [step] of this.#open.values()) this.#open.set(step, [step, lookAt(step, false)])
  }

  suspended(): Mistake[] {
    return [...this.#open.values()].flatMap(([step, before]): Mistake[] => {
      const now = valuesOf(step.work)
      // A variable without a value so far is assigned for the first time.
      const [name] =
        [...before].find(([its, { value, text }]) => {
          if (!Object.is(now.get(its), value)) return value !== undefined
          return text !== undefined && text !== textOf(value)
        }) ?? []
      if (name === undefined) return []
      this.#open.delete(step)
      const text = `The step '${step.name}' reads the variable '${name}', which the function has changed since it called the step. A step begins later than its call, so it may get the new value. Give it a const of its own.`
      return [{ text, level: 'warning' }]
    })
  }
}

function lookAt({ work }: Step, withContents: boolean): Look {
  const look: Look = new Map()
  for (const [name, value] of valuesOf(work)) {
    const isCollection = Array.isArray(value) || types.isMap(value) || types.isSet(value)
    look.set(name, { value, text: withContents && isCollection ? textOf(value) : undefined })
  }
  return look
}
