// Puts the interceptors of a system and of a processor around the processor's functions.
import { type Interceptor, intercept, interceptorsOf } from '@actorlog/runtime/actors'
import type { Task } from '@actorlog/stateful-engine/program'
import { keyShown } from '../records/shown-keys.ts'
import type { ProcessorSettings, Steps } from '../settings.ts'
import type { StepContext } from './step-context.ts'

/** A method rather than a function, so that functions of any types fit. */
type Handler = { handle(...args: unknown[]): unknown }['handle']

/** Whether each gets the state first. The other functions only compute a value, such as a key or a time. */
const HANDLERS = [
  ['process', true],
  ['closed', true],
  ['join', false],
  ['unmatched', false],
  ['late', false],
  ['invalid', false],
] as const

/** The settings themselves where there is no interceptor. */
export function intercepted(settings: ProcessorSettings, task: Task): ProcessorSettings {
  const interceptors = interceptorsOf(task.thread, task.program)
  if (interceptors === undefined) return settings
  const steps: Steps = Object.create(settings.steps)
  for (const [message, hasState] of HANDLERS) {
    const handler = settings.steps[message]
    if (handler === undefined) continue
    const value = wrap(interceptors, settings, { message, handler, hasState })
    Object.defineProperty(steps, message, { value })
  }
  const timers = [...settings.handlers].map(
    ([message, handler]) =>
      [message, wrap(interceptors, settings, { message, handler, hasState: true })] as const,
  )
  return { ...settings, steps, handlers: new Map(timers) }
}

function wrap(
  interceptors: readonly Interceptor[],
  settings: ProcessorSettings,
  { message, handler, hasState }: { message: string; handler: Handler; hasState: boolean },
): Handler {
  return function (this: StepContext, ...given) {
    return intercept(
      interceptors,
      {
        kind: 'processor',
        name: settings.name,
        id: this.step === undefined ? '' : keyShown(this.step, settings),
        message,
        args: hasState ? given.slice(1) : given,
        state: hasState ? given[0] : undefined,
        service: (definition) => this.service(definition),
      },
      () => handler.apply(this, given),
    )
  }
}
