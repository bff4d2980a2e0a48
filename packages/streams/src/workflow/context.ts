// The types that the code of a workflow sees.
import type { Duration } from '@actorlog/client'
import type { RunnableDefinition } from '../engine/group/partition-actor.ts'
import type { EntityRetryOptions } from '../handlers/retry.ts'
import type { EntityDefinition, EntityRef } from '../messages/ref.ts'
import type { Kind } from '../messages/topics.ts'

/** What `workflow` returns, and `system.run`, `system.workflow` and `this.child` take. */
export interface WorkflowDefinition<
  Input = unknown,
  Result = unknown,
  Signals = Record<string, unknown>,
> extends RunnableDefinition {
  /** The name of the workflow. */
  readonly workflow: string
  /** The kind of entity that its runs are. @internal */
  readonly entity: Kind
  /** Carries the types for the compiler, and is never set. */
  readonly runTypes?: readonly [Input, Result, Signals]
}

/** The argument of a step's function. */
export interface WorkflowStepContext {
  /** The same in every attempt at this step, and in no other step. Pass it on as an idempotency key. */
  readonly key: string
  /** The number of this attempt, counted from 1. One that a crash has interrupted does not count. */
  readonly attempt: number
  /** Aborted when the run is cancelled or ends, the attempt takes too long, or the partition has moved. */
  readonly signal: AbortSignal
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
  /** With false, a cancellation lets the step finish, and is thrown from a later call. Default true. */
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

/** Options of `this.receive`. */
export interface ReceiveOptions {
  /** After this time it resolves with undefined. */
  readonly timeout?: Duration
}

/** `this` in the function of a workflow, which may await nothing else. `Signals` has the value of each signal. */
export interface WorkflowContext<Signals = Record<string, unknown>> {
  /** The id of this run. */
  readonly id: string
  /** The workflow's `version` when this run started. Newer code takes the old way for older runs by it. */
  readonly version: number
  /** Calls `work` until it succeeds or has no attempts left, and stores its result or its last error. */
  step<Result>(
    name: string,
    work: (step: WorkflowStepContext) => Result,
    options?: WorkflowStepOptions,
  ): Promise<Awaited<Result>>
  /** Waits for a time, or until a date. */
  sleep(name: string, duration: Duration | Date): Promise<void>
  /** Takes the oldest signal of this name, or waits for one. With a list of names, it gives `{ name, value }`. */
  readonly receive: string extends keyof Signals ? ReceiveAny : ReceiveTyped<Signals>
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
}
