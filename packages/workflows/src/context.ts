// The types that the code of a workflow sees.

import type { Duration } from '@actorlog/client'
import type { DateOrInstant } from '@actorlog/io-interfaces'
import type { ServiceContext } from '@actorlog/runtime/actors'
import type { EntityRetryOptions } from '@actorlog/stateful-engine/handlers'
import type {
  EntityDefinition,
  EntityRef,
  SignalValue,
  ToldWorkflow,
  ValueArgument,
  WorkflowDefinition,
} from '@actorlog/stateful-engine/messages'

/** The argument of a step's function. */
export interface WorkflowStepContext extends ServiceContext {
  /** The same in every attempt at this step, and in no other step. Pass it on as an idempotency key. */
  readonly key: string
  /** The number of this attempt, counted from 1. One that a crash has interrupted does not count. */
  readonly attempt: number
  /** Aborted when the run is cancelled or ends, the attempt takes too long, or the partition has moved. */
  readonly signal: AbortSignal
  /** What an earlier attempt has saved last; undefined if none has. */
  // biome-ignore lint/suspicious/noExplicitAny: as with `JSON.parse`, only the caller knows the type.
  readonly checkpoint: any
  /** Stores how far the step has come, and resolves when that is committed. The asks made so far count as done. */
  saveCheckpoint(value: unknown): Promise<void>
  /** An entity. Each ask is applied once, however often the step is attempted. */
  entity<Messages>(
    definition: EntityDefinition<Messages>,
    id: string,
  ): Pick<EntityRef<Messages>, 'name' | 'id' | 'ask' | 'with'>
}

/** Options of one step. */
export interface WorkflowStepOptions {
  /** What it leaves out is taken from the workflow's `retry`. */
  readonly retry?: EntityRetryOptions
  /** The limit on each attempt, in place of the workflow's `stepTimeout`. */
  readonly timeout?: Duration
  /** With false, the step finishes even if the run is cancelled or its function ends. Default true. */
  readonly cancellable?: boolean
}

/** `this.receive` where the signals have no types: the value's type is the caller's claim. */
export interface ReceiveAny {
  <Value = unknown>(name: string): Promise<Value>
  <Value = unknown>(name: string, options: ReceiveOptions): Promise<Value | undefined>
  <Value = unknown>(names: readonly string[]): Promise<{ name: string; value: Value }>
  <Value = unknown>(
    names: readonly string[],
    options: ReceiveOptions,
  ): Promise<{ name: string; value: Value } | undefined>
}

/** `this.receive` where the signals have types. */
export interface ReceiveTyped<Signals> {
  <Name extends keyof Signals & string>(name: Name): Promise<Signals[Name]>
  <Name extends keyof Signals & string>(
    name: Name,
    options: ReceiveOptions,
  ): Promise<Signals[Name] | undefined>
  <Name extends keyof Signals & string>(
    names: readonly Name[],
  ): Promise<{ [Each in Name]: { name: Each; value: Signals[Each] } }[Name]>
  <Name extends keyof Signals & string>(
    names: readonly Name[],
    options: ReceiveOptions,
  ): Promise<{ [Each in Name]: { name: Each; value: Signals[Each] } }[Name] | undefined>
}

/** Options of `this.receive` and `this.condition`. */
export interface ReceiveOptions {
  /** After this time, or at this date, a receive resolves with undefined and a condition with false. */
  readonly timeout?: Duration | DateOrInstant
}

/** What a handler returns, and `ask` resolves with. */
export type SignalAnswer<Signal> = Signal extends (...args: never) => infer Answer
  ? Awaited<Answer>
  : unknown

/** A function, a `Response`, a `URL`, `Headers`, a stream, and their like: all of their data is hidden. */
type Emptied =
  | ((...args: never) => unknown)
  | Record<'arrayBuffer', () => unknown>
  | Record<'getReader', () => unknown>
  | Record<'append' | 'has', (...args: never) => unknown>
  | Record<'searchParams', Record<'append', (...args: never) => unknown>>

/** The members of `Value` that would be emptied, down to a few levels. */
type EmptiedIn<Value, Depth extends unknown[] = []> = 0 extends 1 & Value
  ? never
  : Value extends Emptied
    ? Value
    : Depth['length'] extends 3
      ? never
      : Value extends readonly (infer Item)[]
        ? EmptiedIn<Item, [0, ...Depth]>
        : Value extends Record<string, unknown>
          ? EmptiedIn<Value[keyof Value], [0, ...Depth]>
          : never

/** It cannot be awaited. Return what you need of the value, such as `response.json()` or `url.href`. */
export interface StepResultCannotBeStored {
  /** Takes no callback, so that the compiler refuses an `await`. */
  then(advice: 'Return plain data from the step, such as response.json() or url.href'): never
}

/**
 * `this` in the function of a workflow, which may await nothing else. `Signals` has the value of each signal, and
 * `Input` is that of the function.
 */
export interface WorkflowContext<
  Signals = Record<string, unknown>,
  // biome-ignore lint/suspicious/noExplicitAny: a context that names no input must fit a function with any input.
  Input = any,
> {
  /** The id of this run. */
  readonly id: string
  /** The workflow's `version` when this run started. Newer code takes the old way for older runs by it. */
  readonly version: number
  /** When the function got its last outcome, or began, in ms since 1970. `Date` follows it. */
  readonly now: number
  /** The calls of handlers that have not ended. Wait for 0 before the function ends. */
  readonly runningHandlers: number
  /** The entries of the journal so far. Call `continueAsNew` long before there are 10,000. */
  readonly stepCount: number
  /** Like `Math.random()` in the function, but with a sequence that no logger draws from, and that a replay checks. */
  random(): number
  /** Like `randomUUID()` in the function, but with a sequence that no logger draws from, and that a replay checks. */
  uuid(): string
  /** Calls `work` until it succeeds or has no attempts left, and stores its result or its last error. */
  step<Result>(
    name: string,
    work: (step: WorkflowStepContext) => Result,
    ...refused: [EmptiedIn<Awaited<Result>>] extends [never]
      ? [never, never]
      : [options?: WorkflowStepOptions]
  ): StepResultCannotBeStored
  step<Result>(
    name: string,
    work: (step: WorkflowStepContext) => Result,
    options?: WorkflowStepOptions,
  ): Promise<Awaited<Result>>
  /** Waits for a time, or until a date. */
  sleep(name: string, duration: Duration | DateOrInstant): Promise<void>
  /** Takes the oldest signal of this name, or waits for one. With a list of names, it gives `{ name, value }`. */
  readonly receive: string extends keyof Signals ? ReceiveAny : ReceiveTyped<Signals>
  /** Has `handler` called for each signal and each `ask` of this name. Its result is the answer of the `ask`. */
  on<Name extends keyof Signals & string>(
    name: Name,
    handler: (
      // biome-ignore lint/suspicious/noExplicitAny: without types, that of the value is the handler's claim.
      value: string extends keyof Signals ? any : SignalValue<Signals[Name]>,
    ) => SignalAnswer<Signals[Name]> | PromiseLike<SignalAnswer<Signals[Name]>>,
  ): void
  /** Resolves with true once `isMet` returns true. That is tested after each outcome and signal. */
  condition(name: string, isMet: () => unknown, options?: ReceiveOptions): Promise<boolean>
  /** Calls `write`, as in `this.log(() => logger.info('paid'))`, except in a replay. It must not change the run. */
  log(write: () => unknown): void
  /** Prints as `console.log` does, except in a replay. */
  log(...values: unknown[]): void
  /** Stores a value that `status()`, the commands and the console show. A step may call it too. */
  setProgress(value: unknown): void
  /** Starts a run of a workflow, and resolves with its result. Without an `id`, it gets one that begins with ours. */
  child<Input, Result>(
    name: string,
    definition: WorkflowDefinition<Input, Result, unknown>,
    input: NoInfer<Input>,
    options?: {
      /** The id of its run. If that exists, its result is awaited and `input` is not used. */
      readonly id?: string
    },
  ): Promise<Result>
  /** Any run, to start, signal or cancel it. One that is started in this way outlives ours. */
  workflow<Input, Others>(
    definition: WorkflowDefinition<Input, unknown, Others>,
    id: string,
  ): ToldWorkflow<Input, Others>
  /** Ends the function, and calls it again with this input and an empty journal. The stored signals are kept. */
  continueAsNew(...input: ValueArgument<Input>): Promise<never>
}
