// `interceptor()`: code that runs around each handler of a definition, or of a whole system.
import { checkKeys, invalid } from '../api/options.ts'
import { nextOrigin, type Origin } from '../inference/index.ts'
import type { ServiceContext } from '../services/service.ts'

/** The actor whose handler is about to run. */
export interface InterceptedActor extends ServiceContext {
  /** 'actor' also stands for durable actors and the members of pools. */
  readonly kind: 'actor' | 'entity' | 'processor' | 'workflow'
  /** The name of the definition. */
  readonly name: string
  /** The id of the actor, entity or run. In a processor it is the key, as text. */
  readonly id: string
  /** The state that the handler gets, if it gets one. */
  readonly state: unknown
}

/** One call of a handler. With `Messages`, a test of `message` tells the compiler the types of `args`. */
export type InterceptedCall<Messages = Record<string, (...args: unknown[]) => unknown>> =
  InterceptedActor &
    {
      [Name in keyof Messages & string]: {
        /** The name of the handler, or of the workflow's step. */
        readonly message: Name
        /** The arguments of the handler, without the state. */
        readonly args: Messages[Name] extends (...args: infer Args) => unknown
          ? Readonly<Args>
          : never
      }
    }[keyof Messages & string]

/** The parts of an interceptor. */
export interface InterceptorOptions<Call = InterceptedCall> {
  /** The file that exports it, as `import.meta.url` or `__filename`. Only a system with worker threads needs it. */
  readonly module?: string | URL
  /** Calls `next` once, which runs the handler and settles as it does. Throw a `RefusalError` to refuse the message. */
  around(call: Call, next: () => Promise<unknown>): unknown
}

/** What `interceptor` returns: an item of `interceptors`, in a definition or in `System.start`. */
export interface Interceptor {
  /** Marks the object as an interceptor. */
  readonly kind: 'actorlog.interceptor'
  /** The name that the interceptor was given. */
  readonly name: string
  /** The module that worker threads load it from, if it names one. */
  readonly module: string | undefined
  /** @internal */
  readonly options: InterceptorOptions<unknown>
  /** How this thread has made it; undefined without a module. @internal */
  readonly origin: Origin | undefined
}

/** The option that systems and all kinds of definitions have. */
export interface Intercepted {
  /** They run around each handler, the first outermost. Those of the system come before those of a definition. */
  readonly interceptors?: readonly Interceptor[]
}

/**
 * Defines code that runs around handlers, as for logging, timing or authorization.
 *
 * @example
 * ```ts
 * const logged = interceptor('logged', {
 *   async around({ name, id, message }, next) {
 *     console.log(`${name}/${id} has answered ${message} with ${await next()}`)
 *   },
 * })
 * const echo = actor('echo', { interceptors: [logged], on: { say: (_, word: string) => word } })
 * await using system = await System.start({ workers: 0 })
 * await (await system.spawn(echo, 'cave')).ask.say('hello')
 * ```
 */
export function interceptor<Messages = Record<string, (...args: unknown[]) => unknown>>(
  name: string,
  options: InterceptorOptions<InterceptedCall<Messages>>,
): Interceptor {
  if (typeof name !== 'string' || name === '')
    throw invalid("An interceptor needs a name: interceptor('timing', { module, around }).")
  const owner = `The interceptor '${name}'`
  if (typeof options?.around !== 'function')
    throw invalid(`${owner} needs 'around', a function of the call and 'next'.`)
  checkKeys(options, ['module', 'around'], owner)
  const module = options.module?.toString()
  const origin = module === undefined ? undefined : nextOrigin(`interceptor ${name}`, module)
  return { kind: 'actorlog.interceptor', name, module, options, origin }
}

export function isInterceptor(value: unknown): value is Interceptor {
  return Object(value).kind === 'actorlog.interceptor'
}

/** `label` follows 'the'. */
export function checkInterceptors({ interceptors = [] }: Intercepted, label: string): void {
  if (!Array.isArray(interceptors) || !interceptors.every(isInterceptor))
    throw invalid(
      `'interceptors' of the ${label} takes a list of what interceptor() returns, such as [timing].`,
    )
}
