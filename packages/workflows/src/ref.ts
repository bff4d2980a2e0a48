// The address of a run.
import { ActorError, codeOf, limitOf, storableLimit, type Thread } from '@actorlog/runtime/actors'
import { doorsOfThread, randomId } from '@actorlog/stateful-engine/cluster'
import {
  checkRun,
  type EntityCallOptions,
  type EntityRef,
  refOf,
  type Sender,
  type SignalValue,
  signalMessage,
  TOKEN_LENGTH,
  type ToldWorkflow,
  toldWorkflowOf,
  type ValueArgument,
  type WorkflowDefinition,
} from '@actorlog/stateful-engine/messages'
import type { SignalAnswer } from './context.ts'
import { CONFIRMATION, type Outcome, type ResultAnswer, unwrap } from './store/records.ts'
import type { WorkflowRun } from './tools/descriptions.ts'

/** A run of a workflow, wherever it runs. `start`, `signal` and `cancel` resolve when the cluster has stored them. */
export interface WorkflowRef<Input = unknown, Result = unknown, Signals = Record<string, unknown>>
  extends ToldWorkflow<Input, Signals> {
  /** Like `start`, but waits for a process that runs the workflow. Resolves with false if the id was started before. */
  tryStart(...input: ValueArgument<Input>): Promise<boolean>
  /**
   * Calls the run's handler of this name, which `this.on` sets, and resolves with its result once that is committed.
   */
  ask<Name extends keyof Signals & string>(
    name: Name,
    ...value: ValueArgument<SignalValue<Signals[Name]>>
  ): Promise<SignalAnswer<Signals[Name]>>
  /** How far the run has come. */
  status(): Promise<WorkflowRun>
  /** Waits for the end, however long. Rejects with ACTOR_FAILED, whose `cause` was thrown, or with ACTOR_CANCELLED. */
  result(): Promise<Result>
  /** The same run, with options for each call. Only a `timeout` or a `signal` limits the wait for the result. */
  with(options: EntityCallOptions): WorkflowRef<Input, Result, Signals>
}

type Messages = Record<'start' | 'signal' | 'cancel', (...args: unknown[]) => boolean> & {
  request(name: string, value: Outcome, key: string | null): Outcome
  status(): WorkflowRun
  result(timeoutMs: number): ResultAnswer
}

/**
 * Each ask for a result waits twice as long as the one before, up to this many ask timeouts. Behind a backlog that is
 * longer than one, every answer would come too late, and the repeated asks would keep the backlog from shrinking.
 */
const RESULT_TIMEOUTS_MAX = 8
const HOUR_MS = 3_600_000
const CONFIRMATION_TIMEOUT_MS = 2000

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
  checkRun(definition, id ?? '')
  const name = definition.workflow
  const newToken = (): string => randomId(doorsOfThread(thread).random, TOKEN_LENGTH)
  const wrap = (entity: EntityRef<Messages>, timeoutMs?: number, key?: string): WorkflowRef => {
    const told = toldWorkflowOf(definition, id, {
      newToken,
      // Only a signal needs the key: the other calls can be repeated as they are.
      tell: (message, args) =>
        (message === 'signal' ? entity.with({ idempotencyKey: key }) : entity).tell[message](
          ...args,
        ),
    })
    const late =
      (what: string, why = '') =>
      (error: unknown): never => {
        const { outcome } = Object(error)
        if (codeOf(error) !== 'ACTOR_ASK_DEADLINE' || outcome !== 'unknown') throw error
        const text = `${name}/${id} has not ${what} within ${timeoutMs ?? thread.askTimeoutMs} ms. ${why}If status() gets no answer, no process runs the workflow '${name}'.`
        throw new ActorError('ACTOR_ASK_DEADLINE', text, { outcome })
      }
    return {
      ...told,
      start: (input) => rejecting(() => told.start(input)),
      signal: (signal, value) => rejecting(() => told.signal(signal, value)),
      async tryStart(input) {
        let isFirst = false
        const tell = async (_: string, args: unknown[]): Promise<void> => {
          isFirst = await entity.ask.start(...args).catch(late('taken its start', 'It still may. '))
        }
        await toldWorkflowOf(definition, id, { newToken, tell }).start(input)
        return isFirst
      },
      async ask(signal, value) {
        const why = `It still may. status() tells whether the run has a handler for it, which this.on('${signal}', …) sets. `
        const asked = entity.ask.request(...signalMessage(signal, value), key ?? null)
        return unwrap(await asked.catch(late(`answered '${signal}'`, why)))
      },
      status: () => entity.ask.status().catch(late('given its status')),
      async result() {
        const unanswered = (error: unknown): undefined => {
          if (timeoutMs === undefined && codeOf(error) === 'ACTOR_ASK_DEADLINE') return undefined
          return late('ended', 'It goes on, and status() tells what it waits for. ')(error)
        }
        // The run forgets a caller that does not ask again.
        for (let times = 1; ; times = Math.min(2 * times, RESULT_TIMEOUTS_MAX)) {
          const timeout =
            timeoutMs ??
            storableLimit(
              Math.min(times * thread.askTimeoutMs, Math.max(thread.askTimeoutMs, HOUR_MS)),
            )
          const asked = times === 1 ? entity : entity.with({ timeout })
          const outcome = await asked.ask.result(timeout).catch(unanswered)
          // Without the confirmation the run's process reports the failure too, so its error is of no use here.
          if (outcome?.mustConfirm)
            await Promise.allSettled([
              entity.with({ timeout: CONFIRMATION_TIMEOUT_MS }).ask.result(CONFIRMATION),
            ])
          if (outcome !== undefined) return unwrap(outcome)
        }
      },
      with(options) {
        // For its checks.
        entity.with(options)
        const { idempotencyKey = key, ...limits } = options
        const { timeout = timeoutMs } = limits
        const limitMs =
          timeout === undefined ? undefined : storableLimit(limitOf(timeout, 'timeout'))
        return wrap(entity.with(limits), limitMs, idempotencyKey)
      },
    }
  }
  return wrap(refOf<Messages>(sender, definition, id))
}

/** Not an async function, whose promise would be an unhandled rejection where the tell's own is only an event. */
function rejecting(tell: () => Promise<void>): Promise<void> {
  try {
    return tell()
  } catch (error) {
    return Promise.reject(error)
  }
}
