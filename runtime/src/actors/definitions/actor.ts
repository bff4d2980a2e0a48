// `actor()`, and the checks of a definition's options.
import { types } from 'node:util'
import { invalid, limitOf } from '../api/options.ts'
import { checkSpawnSettings } from '../api/spawn-settings.ts'
import { nextOrigin } from '../inference/index.ts'
import { checkInterceptors } from '../interceptors/interceptor.ts'
import { checkDeclared } from '../services/service.ts'
import {
  type ActorDefinition,
  type ActorOptions,
  type AnyDefinition,
  type Handlers,
  type HookThis,
  isStream,
  type MessagesOf,
  STRATEGIES,
} from './definition.ts'

const HOOKS = ['state', 'start', 'stop', 'terminated', 'restarted'] as const
const KEYS: readonly string[] = [
  'module',
  'on',
  'supervise',
  'strategy',
  'idleTimeout',
  'strict',
  'mailbox',
  'services',
  'interceptors',
  ...HOOKS,
]

/** Defines an actor. Nothing runs until it is spawned. */
export function actor<
  State,
  On extends Handlers<never>,
  Input = undefined,
  Event = never,
  Strict extends boolean = false,
>(
  name: string,
  options: ActorOptions<State, On, Input, Event, Strict> & HookThis<On, Event, Strict>,
): ActorDefinition<MessagesOf<On>, Input> {
  if (typeof name !== 'string' || name === '')
    throw invalid("An actor needs a name: actor('counter', { module, state, on }).")
  if (typeof options?.on !== 'object' || options.on === null)
    throw invalid(`The actor '${name}' needs 'on', an object of handlers.`)
  for (const key of Object.keys(options)) {
    if (!KEYS.includes(key))
      throw invalid(
        `The actor '${name}' has an unknown option '${key}'. Every actor has: ${KEYS.join(', ')}.`,
      )
  }
  checkOwnHandlers(name, options.on)
  for (const [message, handler] of Object.entries(options.on)) {
    if (typeof handler !== 'function')
      throw invalid(`The handler '${message}' of the actor '${name}' is not a function.`)
    if (!isStream(handler))
      checkNoGenerator(handler, `The handler '${message}' of the actor '${name}'`)
  }
  for (const hook of HOOKS) {
    if (options[hook] !== undefined && typeof options[hook] !== 'function')
      throw invalid(`'${hook}' of the actor '${name}' must be a function.`)
    checkNoGenerator(options[hook], `'${hook}' of the actor '${name}'`)
  }
  if (options.strategy !== undefined && !STRATEGIES.includes(options.strategy))
    throw invalid(`'strategy' takes ${STRATEGIES.join(', ')}, not '${options.strategy}'.`)
  if (options.idleTimeout !== undefined) limitOf(options.idleTimeout, 'idleTimeout')
  checkSpawnSettings(options)
  checkDeclared(options, `definition '${name}'`)
  checkInterceptors(options, `definition '${name}'`)
  const module = options.module?.toString()
  const origin = module === undefined ? undefined : nextOrigin(name, module)
  return { kind: 'actorlog.actor', name, module, behavior: options, origin }
}

/** The methods of a class are no handlers: they take no state, and their `this` is the instance. */
function checkOwnHandlers(name: string, on: object): void {
  const prototype: object | null = Object.getPrototypeOf(on)
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return
  const method = Object.getOwnPropertyNames(prototype).find((key) => key !== 'constructor')
  if (method === undefined || Object.values(on).some((each) => typeof each === 'function')) return
  throw invalid(
    `'on' of the actor '${name}' has no handlers of its own. Keep an instance in the state: state: () => new Api(), on: { ${method}: (api, ...args) => api.${method}(...args) }.`,
  )
}

/** `{ ...counter, on }` looks like a stub, but still has the handlers of `counter`. */
export function checkNoAddedParts(definition: AnyDefinition): void {
  const parts = ['on', 'state', 'apply', 'run', 'process', 'services', 'interceptors']
  const part = parts.find((it) => it in definition)
  if (part === undefined) return
  throw invalid(
    `'${part}' was added to the finished definition '${definition.name}', where it would have no effect. Make a new definition, or give a fake through service().`,
  )
}

/** Calling a generator runs none of its code. `subject` begins a sentence. */
export function checkNoGenerator(handler: unknown, subject: string): void {
  if (types.isGeneratorFunction(handler))
    throw invalid(`${subject} is a generator, which would never run. Use an async function.`)
}
