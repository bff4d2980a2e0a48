// `workflow()`: a kind of entity whose handlers are ours, and whose work is the user's function.
import type { Duration } from '@actorlog/client'
import { defineKind, HandlerContext, NAME, PARTITIONS } from '@actorlog/entities'
import type { HandlerCall } from '@actorlog/entities/extension'
import {
  checkInteger,
  checkKeys,
  checkNoGenerator,
  invalid,
  millisOf,
} from '@actorlog/runtime/actors'
import { type EntityRetryOptions, RETRY, retryOf } from '@actorlog/stateful-engine/handlers'
import type { WorkflowDefinition } from '@actorlog/stateful-engine/messages'
import { checkName, NAME_BYTES_MAX, WAITING_MAX } from '@actorlog/stateful-engine/messages'
import { PROGRAM_OPTIONS, type ProgramOptions } from '@actorlog/stateful-engine/program'
import type { WorkflowContext } from './context.ts'
import { scheduleOf, type WorkflowSchedule } from './decisions/schedule.ts'
import { isPermanent, Runs } from './partition/runs.ts'
import { PROBE } from './replay/findings.ts'
import { SETTINGS, type WorkflowSettings } from './settings.ts'
import { CHANGES, kindOfWorkflow, type RunMessage } from './store/kind.ts'
import { FORMAT_VERSION, newRunState, type RunState } from './store/records.ts'

/** The parts of a workflow. */
export interface WorkflowOptions<Input, Result, Signals = Record<string, unknown>>
  extends ProgramOptions<'inbox' | 'changelog' | 'replies' | 'deadLetters'> {
  /** The file that exports the definition, as `import.meta.url` or `__filename`. Worker threads import it. */
  readonly module?: string | URL
  /** It is replayed after a wait or a crash, so all that has an effect or can differ belongs in `this.step`. */
  run(this: WorkflowContext<Signals, NoInfer<Input>>, input: Input): Result
  /** How a step that throws is tried again. Default: 3 attempts, with a pause of 100 ms that doubles up to 30 s. */
  readonly retry?: EntityRetryOptions
  /** The limit on each attempt at a step. Default 5 min. */
  readonly stepTimeout?: Duration
  /**
   * How long after its end a run is deleted, which frees its id. `Infinity` keeps it. Default 7 days, but a run that
   * has failed without a refusal or a cancellation stays until you retry or delete it.
   */
  readonly keep?: Duration
  /** New runs keep it as `this.version`. Code with a lower version holds them. Default 1. */
  readonly version?: number
  /** The most threads that can share the workflow. It counts only when the topics are created. Default 8. */
  readonly partitions?: number
  /** The most steps of one partition that run at once. Default 1,000. */
  readonly concurrency?: number
  /** Starts runs by a cron expression or an interval, from when a process first runs the workflow. */
  readonly schedule?: WorkflowSchedule<Input> &
    (undefined extends NoInfer<Input> ? unknown : { readonly input: unknown })
  /**
   * The signals that start a run, without an input, if their id has none that is open. It replaces one that has ended,
   * unless that has failed without a refusal or a cancellation.
   */
  readonly startOn?: undefined extends NoInfer<Input>
    ? readonly NoInfer<keyof Signals & string>[]
    : never
}

const OWN_KEYS = ['run', 'retry', 'stepTimeout', 'keep', 'version', 'concurrency', 'schedule']
const KEYS = ['module', ...OWN_KEYS, 'startOn', 'partitions', ...PROGRAM_OPTIONS]
const CONCURRENCY = 1000

/**
 * Defines a workflow: an async function that survives crashes. A process that calls `system.run` runs it.
 *
 * @example
 * ```ts
 * const welcome = workflow('welcome', {
 *   async run(address: string) {
 *     await this.sleep('pause', '10ms')
 *     return await this.step('mail', ({ key }) => `sent ${key} to ${address}`)
 *   },
 * })
 * await using system = await System.start({ cluster })
 * await system.run(welcome)
 * const run = system.workflow(welcome, 'user-1')
 * await run.start('ada@example.com')
 * console.log(await run.result())
 * ```
 */
export function workflow<Input = void, Result = unknown, Signals = Record<string, unknown>>(
  name: string,
  options: WorkflowOptions<Input, Result, Signals>,
): WorkflowDefinition<Input, Awaited<Result>, Signals>
export function workflow(
  name: string,
  options: WorkflowOptions<unknown, unknown>,
): WorkflowDefinition {
  if (typeof name !== 'string' || !NAME.test(name))
    throw invalid(
      `The name of a workflow has 1 to 200 of the characters a-z A-Z 0-9 . _ -, unlike '${name}'.`,
    )
  const owner = `The workflow '${name}'`
  if (typeof options?.run !== 'function') throw invalid(`${owner} needs 'run', an async function.`)
  checkKeys(options, KEYS, owner)
  const { run, retry, stepTimeout = '5m', keep, version = 1, ...others } = options
  const { concurrency = CONCURRENCY, schedule, startOn = [], ...ofKind } = others
  checkNoGenerator(run, `${owner} has a 'run' that`)
  checkInteger(version, 'version', 1)
  checkInteger(concurrency, 'concurrency', 1, WAITING_MAX)
  if (!Array.isArray(startOn)) throw invalid("'startOn' takes a list of names, such as ['event'].")
  for (const signal of startOn) checkName(signal, 'The name of a signal', NAME_BYTES_MAX)
  const settings: WorkflowSettings = {
    name,
    run,
    version,
    definedAt: Date.now(),
    retry: retryOf(retry, RETRY),
    stepTimeoutMs: millisOf(stepTimeout, 'stepTimeout'),
    keepMs: keep === undefined || keep === Number.POSITIVE_INFINITY ? keep : millisOf(keep, 'keep'),
    concurrency,
    partitions: options.partitions ?? PARTITIONS,
    startOn: [...startOn],
    schedule: schedule === undefined ? undefined : scheduleOf(schedule),
  }
  const definition = defineKind(
    kindOfWorkflow(name),
    { ...ofKind, ...KIND },
    `workflow '${name}'`,
    (host) => new Runs(host, settings),
    // A caller asks for the result again after each timeout, which is no error.
    ['attempted', 'resume', 'expire', 'result', 'schedule'],
  )
  return Object.assign({ ...definition, workflow: name }, { [SETTINGS]: settings })
}

function handlerOf(
  handle: (runs: Runs, call: HandlerCall, state: RunState, args: unknown[]) => unknown,
): (state: RunState, ...args: unknown[]) => unknown {
  return function (this: HandlerContext, state, ...args) {
    const call = HandlerContext.callOf(this)
    if (!(call.extension instanceof Runs)) throw invalid('That is no partition of a workflow.')
    return handle(call.extension, call, state, args)
  }
}

/** The same for every workflow. */
const KIND = {
  state: newRunState,
  version: FORMAT_VERSION,
  on: {
    ...Object.fromEntries(
      CHANGES.map((message) => [
        message,
        handlerOf((runs, call, state, args) =>
          runs.handle(call, state, { type: message, args } as RunMessage),
        ),
      ]),
    ),
    schedule: handlerOf((runs, call, state) => runs.schedule(call, state)),
    tick: handlerOf((runs, call, state) => runs.tick(call, state)),
    status: handlerOf((runs, call, state, [what]) =>
      what === PROBE ? runs.probe(call, state) : runs.status(call, state),
    ),
    result: handlerOf((runs, call, state, [ms]) => runs.result(call, state, Number(ms))),
  },
  handlers: { status: { readOnly: true }, result: { readOnly: true } },
  // No handler waits, so none must queue behind others.
  concurrency: WAITING_MAX,
  grace: 0,
  // An outcome that is given up would leave its run waiting. What may pass is the lookup of a child's topics.
  retry: {
    attempts: Number.POSITIVE_INFINITY,
    if: (error: unknown) => !isPermanent(error),
  },
}
