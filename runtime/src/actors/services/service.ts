// `service()`: something that handlers use and that cannot be sent to a thread, such as a database or a bank. A
// definition declares its services, and whoever starts the system says what stands behind each.
import { checkKeys, invalid } from '../api/options.ts'
import { isParcel, type Packed, pack } from '../values/packed.ts'

/** The parts of a service. */
export interface ServiceOptions<Value, Settings> {
  /** Makes the service. Each thread calls it before the first actor that declares the service starts there. */
  open(settings: Settings): Value | PromiseLike<Value>
  /** Gets each value that `open` has made. When it calls `broken` or throws, the value is closed and another opened. */
  watch?(value: NoInfer<Value>, broken: (error?: unknown) => void): unknown
  /** Runs when the value has broken, or when the system closes, after its actors. A thread that dies closes nothing. */
  close?(value: NoInfer<Value>): unknown
}

/** What a definition needs of a service, whatever its types. */
export interface AnyService {
  /** Marks the object as the definition of a service. */
  readonly kind: 'actorlog.service'
  /** The name that the service was given. */
  readonly name: string
  /** Undefined for a service that is always given as a value. @internal */
  readonly options: ServiceOptions<unknown, unknown> | undefined
}

/** What `service` returns. A definition lists it in `services`, and a handler passes it to `this.service`. */
export interface ServiceDefinition<Value = unknown, Settings = void> extends AnyService {
  /** Has each thread open the service from these settings, which are copied as a message is. */
  withSettings(settings: Settings): ServiceProvider
  /** Gives this very value, such as a fake, and never closes it. Its users then run on the caller's thread. */
  withValue(value: Value): ServiceProvider
}

/** What stands behind a service in one system: an item of `services` in `System.start` or `withSystem`. */
export interface ServiceProvider {
  /** The service that is provided. */
  readonly service: AnyService
  /** @internal */
  readonly source: { readonly settings: Packed } | { readonly value: unknown }
}

/** The option that all kinds of definitions have. */
export interface ServiceUser {
  /** The services that the handlers use. A system that lacks any of them refuses the definition. */
  readonly services?: readonly AnyService[]
}

/** The part of a handler's context that gives it its services. */
export interface ServiceContext {
  /** This thread's value of a service that the definition lists in `services`. */
  service<Value, Settings>(definition: ServiceDefinition<Value, Settings>): Value
}

/**
 * Defines a service. Without options, it can only be given by `withValue`.
 *
 * @example
 * ```ts
 * const Greeter = service('greeter', { open: (word: string) => (name: string) => `${word}, ${name}` })
 * const host = actor('host', {
 *   services: [Greeter],
 *   on: {
 *     greet(_, name: string) {
 *       return this.service(Greeter)(name)
 *     },
 *   },
 * })
 * await using system = await System.start({ workers: 0, services: [Greeter.withSettings('Hello')] })
 * console.log(await (await system.spawn(host, 'door')).ask.greet('world'))
 * ```
 */
export function service<Value, Settings = void>(
  name: string,
  options?: ServiceOptions<Value, Settings>,
): ServiceDefinition<Value, Settings> {
  if (typeof name !== 'string' || name === '')
    throw invalid("A service needs a name: service('bank', { open, close }).")
  const owner = `The service '${name}'`
  if (options !== undefined) checkOptions(options, owner)
  const definition: ServiceDefinition<Value, Settings> = {
    kind: 'actorlog.service',
    name,
    options,
    withSettings(given) {
      if (options === undefined)
        throw invalid(`${owner} has no 'open' that could take settings. Use withValue().`)
      const settings = pack(given, undefined, 'settings')
      if (isParcel(settings) && settings.transferred.length > 0)
        throw invalid(`${owner} is opened on each thread, so its settings cannot use transfer().`)
      return { service: definition, source: { settings } }
    },
    withValue(value) {
      if (value === undefined) throw invalid(`${owner} was given no value in withValue().`)
      return { service: definition, source: { value } }
    },
  }
  return definition
}

function checkOptions(options: ServiceOptions<unknown, unknown>, owner: string): void {
  if (typeof options?.open !== 'function') throw invalid(`${owner} needs 'open', a function.`)
  checkKeys(options, ['open', 'watch', 'close'], owner)
  for (const name of ['watch', 'close'] as const)
    if (options[name] !== undefined && typeof options[name] !== 'function')
      throw invalid(`${owner} has a '${name}' that is not a function.`)
}

export function isService(value: unknown): value is AnyService {
  return Object(value).kind === 'actorlog.service'
}

/** Checks `services` of a definition. `label` follows 'the'. */
export function checkDeclared({ services = [] }: ServiceUser, label: string): void {
  if (!Array.isArray(services) || !services.every(isService))
    throw invalid(
      `'services' of the ${label} takes a list of what service() returns, such as [Bank]. Settings and values belong in System.start().`,
    )
}

/** Checks `services` of a system. */
export function checkProviders(providers: readonly ServiceProvider[]): void {
  if (!Array.isArray(providers) || !providers.every((each) => isService(each?.service)))
    throw invalid(
      "'services' takes a list such as [Bank.withSettings({ url }), Mail.withValue(fake)].",
    )
  const names = providers.map((each) => each.service.name)
  const twice = names.find((name, at) => names.indexOf(name) !== at)
  if (twice !== undefined) throw invalid(`'services' has two services named '${twice}'.`)
}

/**
 * There is no default, so that a test which forgets its fake does not reach the real service. `label` follows 'the'.
 */
export function lackingService(label: string, service: string): Error {
  return invalid(
    `The ${label} needs the service '${service}'. Add its withSettings(…) or withValue(…) to 'services' of System.start() or withSystem().`,
  )
}
