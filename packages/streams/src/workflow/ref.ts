// The address of a run.
import { codeOf, invalid, millisOf, type Thread } from '@actorlog/runtime/actors'
import { doorsOfThread, randomId } from '../cluster/thread-client.ts'
import { checkName, ID_BYTES_MAX, NAME_BYTES_MAX } from '../messages/limits.ts'
import { type EntityCallOptions, type EntityRef, refOf, type Sender } from '../messages/ref.ts'
import type { WorkflowDefinition } from './context.ts'
import type { WorkflowRun } from './descriptions.ts'
import type { RunMessages } from './kind.ts'
import { checkValue } from './limits.ts'
import { type Outcome, unwrap, valueOutcome } from './records.ts'

/** The argument for a value, which can be left out if it may be undefined. */
type ValueArgument<Value> = undefined extends Value ? [value?: Value] : [value: Value]

/** A run of a workflow, wherever it runs. `start`, `signal` and `cancel` resolve when the cluster has stored them. */
export interface WorkflowRef<Input = unknown, Result = unknown, Signals = Record<string, unknown>> {
  /** The name of the workflow. */
  readonly name: string
  /** The id of the run. */
  readonly id: string
  /** Starts the run. Does nothing if this id has been started, whatever its input was. */
  start(...input: ValueArgument<Input>): Promise<void>
  /** Sends a value for `this.receive`. The run keeps it until then, even before its start. */
  signal<Name extends keyof Signals & string>(
    name: Name,
    ...value: ValueArgument<Signals[Name]>
  ): Promise<void>
  /** Aborts the running steps, and then throws ACTOR_CANCELLED into the function. Does nothing after its end. */
  cancel(): Promise<void>
  /** How far the run has come. */
  status(): Promise<WorkflowRun>
  /** Waits for the end, however long. Rejects with ACTOR_FAILED, whose `cause` was thrown, or with ACTOR_CANCELLED. */
  result(): Promise<Result>
  /** The same run, with options for each call. Only a `timeout` or a `signal` limits the wait for the result. */
  with(options: EntityCallOptions): WorkflowRef<Input, Result, Signals>
}

type Messages = { [Name in keyof RunMessages]: (...args: RunMessages[Name]) => void } & {
  status(): WorkflowRun
  result(timeoutMs: number): Outcome
}

const TOKEN_LENGTH = 16

export function checkDefinition(definition: WorkflowDefinition): void {
  if (typeof definition?.workflow !== 'string')
    throw invalid('That is not the definition of a workflow, as workflow() returns it.')
}

/** The arguments of the message. Throws if they cannot be stored. */
export function signalMessage(name: string, value: unknown): RunMessages['signal'] {
  checkName(name, 'The name of a signal', NAME_BYTES_MAX)
  checkValue(value, `The signal '${name}'`)
  return [name, valueOutcome(value)]
}

/** The types follow from the definition. */
export function workflowRefOf<Input, Result, Signals>(
  thread: Thread,
  sender: Sender,
  definition: WorkflowDefinition<Input, Result, Signals>,
  id: string,
): WorkflowRef<Input, Result, Signals>
export function workflowRefOf(
  thread: Thread,
  sender: Sender,
  definition: WorkflowDefinition,
  id: string,
): WorkflowRef {
  checkDefinition(definition)
  const name = definition.workflow
  checkName(id, `The id of a run of '${name}'`, ID_BYTES_MAX)
  const wrap = (entity: EntityRef<Messages>, timeoutMs?: number, key?: string): WorkflowRef => ({
    name,
    id,
    start: (input) =>
      told(() => {
        checkValue(input, `The input of ${name}/${id}`)
        const token = randomId(doorsOfThread(thread).random, TOKEN_LENGTH)
        return entity.tell.start(token, valueOutcome(input), null)
      }),
    signal: (signal, value) =>
      told(() => entity.with({ idempotencyKey: key }).tell.signal(...signalMessage(signal, value))),
    cancel: () => entity.tell.cancel(null),
    status: () => entity.ask.status(),
    async result() {
      const unanswered = (error: unknown): undefined => {
        if (timeoutMs !== undefined || codeOf(error) !== 'ACTOR_ASK_DEADLINE') throw error
        return undefined
      }
      // The run forgets a caller that does not ask again.
      for (;;) {
        const outcome = await entity.ask.result(timeoutMs ?? thread.askTimeoutMs).catch(unanswered)
        if (outcome !== undefined) return unwrap(outcome)
      }
    },
    with(options) {
      // For its checks. Only a signal needs the key: the other calls can be repeated as they are.
      entity.with(options)
      const { idempotencyKey = key, ...limits } = options
      const { timeout = timeoutMs } = limits
      const limitMs = timeout === undefined ? undefined : millisOf(timeout, 'timeout')
      return wrap(entity.with(limits), limitMs, idempotencyKey)
    },
  })
  return wrap(refOf<Messages>(sender, definition, id))
}

/** Not an async function, whose promise would be an unhandled rejection where the tell's own is only an event. */
function told(tell: () => Promise<void>): Promise<void> {
  try {
    return tell()
  } catch (error) {
    return Promise.reject(error)
  }
}
