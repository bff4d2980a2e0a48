// The methods of `this` in a workflow's function. They check their arguments, and describe the call. Pure.

import { createHash } from 'node:crypto'
import type { Duration } from '@actorlog/client'
import { DATE_OR_INSTANT, type DateOrInstant, epochMsOf } from '@actorlog/io-interfaces'
import { printable } from '@actorlog/io-node/inspect-values'
import { delayOf, invalid, millisOf } from '@actorlog/runtime/actors'
import { checkObject, type Retry, retryOf } from '@actorlog/stateful-engine/handlers'
import {
  checkName,
  checkRun,
  ID_BYTES_MAX,
  NAME_BYTES_MAX,
  storedValue,
  toldWorkflowOf,
  type WorkflowDefinition,
} from '@actorlog/stateful-engine/messages'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type {
  ReceiveOptions,
  WorkflowContext,
  WorkflowStepContext,
  WorkflowStepOptions,
} from '../context.ts'
import type { WorkflowSettings } from '../settings.ts'
import { PROGRESS_BYTES_MAX } from '../store/limits.ts'
import type { Draws, Entry, Outcome, RunState } from '../store/records.ts'

/** A step's function, with its options. */
export interface StepWork {
  readonly type: 'step'
  readonly work: (step: WorkflowStepContext) => unknown
  readonly retry: Retry
  readonly timeoutMs: number
  readonly isCancellable: boolean
}

/** What a call asks for. `args` are encoded, as the function may go on to change its values. */
export type Work =
  | StepWork
  | {
      readonly type: 'sleep' | 'receive' | 'condition'
      readonly dueAt: ((now: number) => number) | undefined
      /** Of a receive that was given a list. */
      readonly names?: readonly string[]
      readonly isMet?: () => unknown
    }
  | {
      readonly type: 'child'
      readonly definition: WorkflowDefinition
      readonly id: string | undefined
      readonly args: string
    }
  | {
      readonly type: 'send'
      readonly definition: WorkflowDefinition
      readonly id: string
      readonly message: 'start' | 'signal' | 'cancel'
      readonly args: string
    }

/** What the function has called, and has no outcome of yet. */
export type Call = Work & {
  readonly name: string
  /** That of a send is lowered if a replay skips an earlier one. */
  count: number
  /** It has lost a race, and nothing else waits for it. */
  hasLost: boolean
  /** It has a `then` with a callback, or an async function awaits it. Known once it has lost. */
  hasCallback?: boolean
  /** The `losses` of the function's races that cannot concern it, since its branch has begun after them. */
  readonly losses: number
  /** The function's outcomes and draws when it made the call. */
  readonly after: number
  readonly drawn: Draws | undefined
}

/** What a function is begun with. */
export interface Origin {
  readonly id: string
  readonly token: string
  readonly version: number
  readonly startedAt: number
  readonly input: Outcome
  readonly rules?: RunState['rules']
  readonly hasStrictRules?: RunState['hasStrictRules']
}

/** Where the calls go. */
export interface CallTaker {
  call(name: string, work: Work): Promise<unknown>
  on(name: string, handler: (value: unknown) => unknown): void
  continueAsNew(input: Outcome): Promise<never>
  setProgress(progress: Outcome): void
  log(write: () => unknown): void
  readNow(): number
  /** Returns what tells the draw from the others of its method. */
  draw(method: keyof Draws): string
  readonly runningHandlers: number
  readonly stepCount: number
}

type CallName = Pick<Entry, 'type' | 'name' | 'count' | 'repeats'>

const KEY_LENGTH = 32
/** Of the token, in the id of a child. */
const SUFFIX_LENGTH = 16

/** Tells the calls of one run apart. No name has a NUL. */
export function callId({ type, name, count }: CallName): string {
  return `${type}\0${name}\0${count}`
}

/** "the step 'charge'", for errors. */
export function describeCall({ type, name, count }: CallName): string {
  return `the ${type} '${name}'${count > 1 ? ` (call ${count})` : ''}`
}

/** Hex digits that only this run has for `use`: the `key` of a step, the token of a child, or a random value. */
export function keyOf(token: string, use: CallName | string): string {
  const text = `${token}\0${typeof use === 'string' ? use : useOf(use)}`
  return createHash('sha256').update(text).digest('hex').slice(0, KEY_LENGTH)
}

/** A number from 0 to below 1, as `Math.random` gives it. */
export function fractionOf(key: string): number {
  return Number.parseInt(key.slice(0, 13), 16) / 2 ** 52
}

/** A UUID of version 4. */
export function uuidOf(key: string): string {
  return key.replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-')
}

function useOf(call: CallName): string {
  return call.repeats === undefined ? callId(call) : `${callId(call)}\0${call.repeats}`
}

/** The id of the run that a child or a send goes to. */
export function targetOf(
  { id, token }: Pick<Origin, 'id' | 'token'>,
  call: Extract<Call, { args: string }>,
  entry: CallName = call,
): string {
  if (call.id !== undefined) return call.id
  const own = keyOf(token, entry)
  const readable = `${id}/${call.name}-${own.slice(0, SUFFIX_LENGTH)}`
  return Buffer.byteLength(readable) > ID_BYTES_MAX ? own : readable
}

/** Whether a run waits for the call after its function has returned. A step may lie behind a send. */
export function isWaitedFor(
  { type, hasLost }: Call,
  { hasStrictRules }: Pick<Origin, 'hasStrictRules'>,
): boolean {
  return !hasLost && (type === 'step' || type === 'send' || (type === 'child' && !!hasStrictRules))
}

/** Whether the call may depend on a variable without a replay showing it. */
export function usesVariables({ type }: Pick<Entry, 'type'>): boolean {
  return type !== 'receive' && type !== 'condition' && type !== 'handler'
}

/**
 * For a trial: whether the call is a condition that would let the function go on. One whose test throws would not. That
 * is no error of the run, as the trial tests it at another time, or without a signal.
 */
export function isMet(call: Call | undefined): boolean {
  try {
    return call?.type === 'condition' && Boolean(call.isMet?.())
  } catch {
    return false
  }
}

/** The names of the signals that the call waits for. */
export function signalsOf(call: Call): readonly string[] {
  return call.type === 'receive' ? (call.names ?? [call.name]) : []
}

export function copyOf<Value>(value: Value): Value {
  return decodeValue(encodeValue(value))
}

export function contextOf(
  settings: WorkflowSettings,
  origin: Origin,
  to: CallTaker,
): WorkflowContext
export function contextOf(
  settings: WorkflowSettings,
  { id, version, token }: Origin,
  to: CallTaker,
): Record<keyof WorkflowContext, unknown> & { service?: () => never } {
  const draw = (method: keyof Draws): string => keyOf(token, `${method} ${to.draw(method)}`)
  const call = (name: string, work: Work): Promise<unknown> => {
    checkName(name, `The name of a ${work.type}`, NAME_BYTES_MAX)
    return to.call(name, work)
  }
  return {
    id,
    version,
    get now() {
      return to.readNow()
    },
    get runningHandlers() {
      return to.runningHandlers
    },
    get stepCount() {
      return to.stepCount
    },
    service: () => {
      throw invalid(
        "A workflow is replayed, so it uses a service only in a step: this.step('pay', ({ service }) => service(Bank).charge()).",
      )
    },
    random: () => fractionOf(draw('random')),
    uuid: () => uuidOf(draw('uuid')),
    step: (name: string, work: StepWork['work'], options: WorkflowStepOptions = {}) => {
      if (typeof work !== 'function')
        throw invalid("step() takes a name and a function: this.step('pay', () => pay()).")
      checkObject(options, ['retry', 'timeout', 'cancellable'], 'The last argument of step()')
      const { timeout = settings.stepTimeoutMs, cancellable: isCancellable = true } = options
      if (typeof isCancellable !== 'boolean') throw invalid("'cancellable' takes true or false.")
      const retry = retryOf(options.retry, settings.retry)
      const timeoutMs = millisOf(timeout, 'timeout')
      return call(name, { type: 'step', work, retry, timeoutMs, isCancellable })
    },
    sleep: (name: string, duration: Duration | DateOrInstant) => {
      if (duration === undefined)
        throw invalid("sleep() takes a name and a duration: this.sleep('pause', '1h').")
      return call(name, { type: 'sleep', dueAt: dueAtOf(duration, 'duration') })
    },
    receive: (name: string | readonly string[], options: ReceiveOptions = {}) => {
      const dueAt = timeoutOf(options, 'receive')
      if (typeof name === 'string') return call(name, { type: 'receive', dueAt })
      if (!Array.isArray(name) || name.length === 0)
        throw invalid('receive() takes the name of a signal, or a list of at least one.')
      for (const each of name) checkName(each, 'The name of a signal', NAME_BYTES_MAX)
      return call(name.join('|'), { type: 'receive', dueAt, names: [...name] })
    },
    on: (name: string, handler: (value: unknown) => unknown) => {
      checkName(name, 'The name of a signal', NAME_BYTES_MAX)
      if (typeof handler !== 'function')
        throw invalid("on() takes a name and a function: this.on('add', (item) => …).")
      to.on(name, handler)
    },
    condition: (name: string, isMet: () => unknown, options: ReceiveOptions = {}) => {
      if (typeof isMet !== 'function')
        throw invalid("condition() takes a name and a function: this.condition('paid', () => …).")
      return call(name, { type: 'condition', dueAt: timeoutOf(options, 'condition'), isMet })
    },
    log: (...values: unknown[]) => {
      const [write] = values
      const isOwn = values.length === 1 && typeof write === 'function'
      to.log(() => (isOwn ? write() : console.log(...values.map((it) => printable(it)))))
    },
    setProgress: (value: unknown) =>
      to.setProgress(copyOf(storedValue(value, 'The progress', PROGRESS_BYTES_MAX))),
    child: (
      name: string,
      definition: WorkflowDefinition,
      given: unknown,
      options: { id?: string } = {},
    ) => {
      checkRun(definition)
      checkObject(options, ['id'], 'The last argument of child()')
      if (options.id !== undefined) checkName(options.id, 'The id of a child', ID_BYTES_MAX)
      if (options.id === id && definition.workflow === settings.name)
        throw invalid('A run cannot be its own child.')
      const args = encodeValue(storedValue(given, `The input of the child '${name}'`))
      return call(name, { type: 'child', definition, id: options.id, args })
    },
    workflow: (definition: WorkflowDefinition, its: string) =>
      toldWorkflowOf(definition, its, {
        // `callRun` makes the token from the send's entry.
        newToken: () => '',
        tell: (message, args) => {
          const work = { type: 'send', definition, id: its, message } as const
          const name = message === 'signal' ? `signal ${args[0]}` : message
          return to.call(name, { ...work, args: encodeValue(args) }).then(() => {})
        },
      }),
    continueAsNew: (input: unknown) =>
      to.continueAsNew(copyOf(storedValue(input, 'The input of continueAsNew()'))),
  }
}

function timeoutOf(options: ReceiveOptions, method: string): ((now: number) => number) | undefined {
  checkObject(options, ['timeout'], `The last argument of ${method}()`)
  return options.timeout === undefined ? undefined : dueAtOf(options.timeout, 'timeout')
}

function dueAtOf(time: Duration | DateOrInstant, option: string): (now: number) => number {
  const at = epochMsOf(time)
  if (at === undefined) {
    const delayMs = delayOf(time, option, `${DATE_OR_INSTANT}; or `)
    return (now) => Math.ceil(now + delayMs)
  }
  if (Number.isNaN(at)) throw invalid(`'${option}' is an invalid date.`)
  return () => at
}
