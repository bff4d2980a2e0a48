// Starts, signals and cancellations of a workflow's run, as anything that can tell an entity sends them. Pure.
import { ActorError, invalid } from '@actorlog/runtime/actors'
import type { RunnableDefinition } from '../engine/group/partition-actor.ts'
import { encodeValue } from '../state/values.ts'
import { checkName, ID_BYTES_MAX, NAME_BYTES_MAX } from './limits.ts'
import type { Kind } from './topics.ts'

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

/** The argument for a value, which can be left out if it may be undefined. */
export type ValueArgument<Value> = undefined extends Value ? [value?: Value] : [value: Value]

/** The value of a signal. A function type describes one that is answered. */
export type SignalValue<Signal> = Signal extends (...args: infer Args) => unknown
  ? Args extends []
    ? undefined
    : Args[0]
  : Signal

/** A run as a handler, a processor or another run sees it. Each call is part of the commit, so it is made once. */
export interface ToldWorkflow<Input = unknown, Signals = Record<string, unknown>> {
  /** The name of the workflow. */
  readonly name: string
  /** The id of the run. */
  readonly id: string
  /** Starts the run. Does nothing if this id has been started, whatever its input was. */
  start(...input: ValueArgument<Input>): Promise<void>
  /** Sends a value for `this.receive` or `this.on`. The run keeps it until then, even before its start. */
  signal<Name extends keyof Signals & string>(
    name: Name,
    ...value: ValueArgument<SignalValue<Signals[Name]>>
  ): Promise<void>
  /** Aborts the running steps, and then throws ACTOR_CANCELLED into the function. Does nothing after its end. */
  cancel(): Promise<void>
}

/** How the calls of a `ToldWorkflow` leave. */
export interface RunTeller {
  tell(message: 'start' | 'signal' | 'cancel', args: unknown[]): Promise<void>
  /** Tells the run from an earlier one with its id. */
  newToken(): string
}

/** An input, a signal, or the result of a step or a run. It leaves room in a record for the rest of an entry. */
export const RESULT_BYTES_MAX = 900_000
export const TOKEN_LENGTH = 16

export function checkRun(definition: { readonly workflow: string }, id?: string): void {
  if (typeof definition?.workflow !== 'string')
    throw invalid('That is not the definition of a workflow, as workflow() returns it.')
  if (id !== undefined) checkName(id, `The id of a run of '${definition.workflow}'`, ID_BYTES_MAX)
}

/** The value as it is stored. Throws unless that is possible. `what` begins a sentence. */
export function storedValue(
  value: unknown,
  what: string,
  bytesMax: number = RESULT_BYTES_MAX,
): { readonly value?: unknown } {
  const refused = (why: string, cause?: unknown): ActorError =>
    new ActorError('ACTOR_NOT_ENCODABLE', `${what} ${why}`, { outcome: 'not-written', cause })
  let encoded: string
  try {
    encoded = encodeValue(value)
  } catch (error) {
    if (!(error instanceof ActorError)) throw error
    const why = error.message.replace(/^A value cannot be stored: /, '')
    throw refused(`cannot be stored: ${why}`, error.cause)
  }
  if (encoded.length > bytesMax)
    throw refused(
      `has ${encoded.length} bytes; the limit is ${bytesMax}. Store it elsewhere, and pass on where.`,
    )
  // Without the field, it stays JSON.
  return value === undefined ? {} : { value }
}

/** The arguments of the message. Throws if they cannot be stored. */
export function signalMessage(
  name: string,
  value: unknown,
): [string, { readonly value?: unknown }] {
  checkName(name, 'The name of a signal', NAME_BYTES_MAX)
  return [name, storedValue(value, `The signal '${name}'`)]
}

/** The types follow from the definition. Its methods throw at once if a value cannot be stored. */
export function toldWorkflowOf<Input, Signals>(
  definition: WorkflowDefinition<Input, unknown, Signals>,
  id: string,
  teller: RunTeller,
): ToldWorkflow<Input, Signals>
export function toldWorkflowOf(
  definition: WorkflowDefinition,
  id: string,
  { tell, newToken }: RunTeller,
): ToldWorkflow {
  checkRun(definition, id ?? '')
  const name = definition.workflow
  return {
    name,
    id,
    start: (input) =>
      tell('start', [newToken(), storedValue(input, `The input of ${name}/${id}`), null]),
    signal: (signal, value) => tell('signal', signalMessage(signal, value)),
    cancel: () => tell('cancel', [null]),
  }
}
