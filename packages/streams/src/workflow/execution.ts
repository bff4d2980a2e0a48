// One call of a workflow's function. It goes on only when it is given an outcome, and then as far as it can, so the
// same outcomes in the same order lead it the same way. Nothing is stored or performed here.
import { types } from 'node:util'
import type { Duration } from '@actorlog/client'
import { delayOf, invalid, millisOf } from '@actorlog/runtime/actors'
import { checkObject, type Retry, retryOf } from '../handlers/retry.ts'
import { checkName, ID_BYTES_MAX, NAME_BYTES_MAX } from '../messages/limits.ts'
import { decodeValue, encodeValue } from '../state/values.ts'
import { CallPromise } from './call-promise.ts'
import type {
  ReceiveOptions,
  WorkflowContext,
  WorkflowDefinition,
  WorkflowStepContext,
  WorkflowStepOptions,
} from './context.ts'
import { checkValue } from './limits.ts'
import { type Entry, type Outcome, thrownOutcome, unwrap, valueOutcome } from './records.ts'
import { checkDefinition } from './ref.ts'
import type { WorkflowSettings } from './settings.ts'

/** A step's function, with its options. */
export interface StepWork {
  readonly type: 'step'
  readonly work: (step: WorkflowStepContext) => unknown
  readonly retry: Retry
  readonly timeoutMs: number
  readonly isCancellable: boolean
}

type Work =
  | StepWork
  | {
      readonly type: 'sleep' | 'receive'
      readonly dueAt: ((now: number) => number) | undefined
      /** Of a receive that was given a list. */
      readonly names?: readonly string[]
    }
  | {
      readonly type: 'child'
      readonly definition: WorkflowDefinition
      readonly id: string | undefined
      readonly input: Outcome
      readonly inputBytes: number
    }

/** What the function has called, and has no outcome of yet. */
export type Call = Work & {
  readonly name: string
  readonly count: number
  settle(outcome: Outcome): void
  /** Whether it has lost a race, and nothing else waits for it. */
  hasLost(): boolean
}

/** Taken now, before a test's fake timers can replace it. */
const { nextTick } = process

/** Tells the calls of one run apart. No name has a NUL. */
export function callId({ type, name, count }: Pick<Entry, 'type' | 'name' | 'count'>): string {
  return `${type}\0${name}\0${count}`
}

/** "the step 'charge'", for errors. */
export function describeCall({
  type,
  name,
  count,
}: Pick<Entry, 'type' | 'name' | 'count'>): string {
  return `the ${type} '${name}'${count > 1 ? ` (call ${count})` : ''}`
}

/** Resolves when no promise callback is left: a tick that one of them asks for waits for all. */
export async function afterMicrotasks(): Promise<void> {
  await undefined
  await new Promise<void>((resolve) => nextTick(resolve))
}

/** The function, from its call until it ends or is dropped. */
export class Execution {
  /** By `callId`, the calls that `take` has not been called for, in their order. */
  readonly calls: Map<string, Call> = new Map()
  /** Set when the function has returned or thrown. */
  end: Outcome | undefined
  /** What it has done between two outcomes, which no replay could repeat. */
  strayed: string | undefined
  onStrayed: () => void = () => {}
  readonly #settings: WorkflowSettings
  readonly #counts = new Map<string, number>()
  #isAdvancing = false

  constructor(settings: WorkflowSettings) {
    this.#settings = settings
  }

  begin(id: string, version: number, input: Outcome): Promise<void> {
    const context = this.#contextOf(id, version)
    const run = async (): Promise<Outcome> => {
      const result = await this.#settings.run.call(context, unwrap(input))
      checkValue(result, `The result of ${this.#settings.name}/${id}`)
      return valueOutcome(result)
    }
    const ended = (outcome: Outcome): void => {
      if (this.#isAdvancing) this.end = outcome
      else this.#stray('has ended')
    }
    return this.#advance(() => run().then(ended, (error: unknown) => ended(thrownOutcome(error))))
  }

  take(id: string): Call | undefined {
    const call = this.calls.get(id)
    this.calls.delete(id)
    return call
  }

  /** Takes that call and all later ones, as one call whose outcome they all get. */
  takeFrom(id: string): Call | undefined {
    const first = this.calls.get(id)
    if (first === undefined) return undefined
    const all = [...this.calls.values()]
    const taken = all.slice(all.indexOf(first))
    for (const call of taken) this.calls.delete(callId(call))
    const settle = (outcome: Outcome): void => {
      for (const call of taken) call.settle(outcome)
    }
    return { ...first, settle }
  }

  /** The outcome becomes the function's own, which it may change. */
  deliver(call: Call, outcome: Outcome): Promise<void> {
    return this.#advance(() => call.settle(outcome))
  }

  async #advance(resume: () => unknown): Promise<void> {
    this.#isAdvancing = true
    resume()
    await afterMicrotasks()
    this.#isAdvancing = false
  }

  #stray(what: string): void {
    if (this.strayed !== undefined || this.end !== undefined) return
    this.strayed = what
    this.onStrayed()
  }

  #call(name: string, work: Work): Promise<unknown> {
    const { type } = work
    checkName(name, `The name of a ${type}`, NAME_BYTES_MAX)
    if (!this.#isAdvancing) {
      this.#stray(`has called the ${type} '${name}' within a step, or`)
      throw invalid(`The ${type} '${name}' is called within a step, or after another await.`)
    }
    const count = (this.#counts.get(`${type}\0${name}`) ?? 0) + 1
    this.#counts.set(`${type}\0${name}`, count)
    const promise: CallPromise = new CallPromise((resolve) => {
      const settle = (outcome: Outcome): void => resolve(Promise.resolve(outcome).then(unwrap))
      const hasLost = (): boolean => promise.hasLost
      this.calls.set(callId({ type, name, count }), { ...work, name, count, settle, hasLost })
    })
    return promise
  }

  #contextOf(id: string, version: number): WorkflowContext
  #contextOf(id: string, version: number): Record<keyof WorkflowContext, unknown> {
    const settings = this.#settings
    return {
      id,
      version,
      step: (name: string, work: StepWork['work'], options: WorkflowStepOptions = {}) => {
        if (typeof work !== 'function')
          throw invalid("step() takes a name and a function: this.step('pay', () => pay()).")
        checkObject(options, ['retry', 'timeout', 'cancellable'], 'The last argument of step()')
        const { timeout = settings.stepTimeoutMs, cancellable: isCancellable = true } = options
        if (typeof isCancellable !== 'boolean') throw invalid("'cancellable' takes true or false.")
        const retry = retryOf(options.retry, settings.retry)
        const timeoutMs = millisOf(timeout, 'timeout')
        return this.#call(name, { type: 'step', work, retry, timeoutMs, isCancellable })
      },
      sleep: (name: string, duration: Duration | Date) => {
        if (duration === undefined)
          throw invalid("sleep() takes a name and a duration: this.sleep('pause', '1h').")
        return this.#call(name, { type: 'sleep', dueAt: dueAtOf(duration, 'duration') })
      },
      receive: (name: string | readonly string[], options: ReceiveOptions = {}) => {
        checkObject(options, ['timeout'], 'The last argument of receive()')
        const { timeout } = options
        const dueAt = timeout === undefined ? undefined : dueAtOf(timeout, 'timeout')
        if (typeof name === 'string') return this.#call(name, { type: 'receive', dueAt })
        if (!Array.isArray(name) || name.length === 0)
          throw invalid('receive() takes the name of a signal, or a list of at least one.')
        for (const each of name) checkName(each, 'The name of a signal', NAME_BYTES_MAX)
        return this.#call(name.join('|'), { type: 'receive', dueAt, names: [...name] })
      },
      child: (
        name: string,
        definition: WorkflowDefinition,
        given: unknown,
        options: { id?: string } = {},
      ) => {
        checkDefinition(definition)
        checkObject(options, ['id'], 'The last argument of child()')
        if (options.id !== undefined) checkName(options.id, 'The id of a child', ID_BYTES_MAX)
        if (options.id === id && definition.workflow === settings.name)
          throw invalid('A run cannot be its own child.')
        checkValue(given, `The input of the child '${name}'`)
        // A copy, as the function may go on to change it.
        const encoded = encodeValue(valueOutcome(given))
        const [input, inputBytes] = [decodeValue<Outcome>(encoded), encoded.length]
        return this.#call(name, { type: 'child', definition, id: options.id, input, inputBytes })
      },
    }
  }
}

function dueAtOf(time: Duration | Date, option: string): (now: number) => number {
  if (!types.isDate(time)) {
    const delayMs = delayOf(time, option)
    return (now) => Math.ceil(now + delayMs)
  }
  const at = time.getTime()
  if (Number.isNaN(at)) throw invalid(`'${option}' is an invalid date.`)
  return () => at
}
