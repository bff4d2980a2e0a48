// The services of one thread: it opens each once, gives them to handlers, and closes them.
import { ActorError } from '../../errors.ts'
import { inEmptyContext } from '../async-context.ts'
import { invalid } from '../options.ts'
import { type Packed, pack, unpack } from '../values/packed.ts'
import { messageOf } from '../values/thrown.ts'
import {
  type AnyService,
  isService,
  type ServiceDefinition,
  type ServiceProvider,
  type ServiceUser,
} from './service.ts'

/** By the name of a service. */
export type ServiceSettings = ReadonlyMap<string, Packed>

/** What can be sent to a thread of a system's services. */
export function serviceSettingsOf(providers: readonly ServiceProvider[]): ServiceSettings {
  return new Map(
    providers.flatMap(({ service, source }) =>
      'settings' in source ? [[service.name, source.settings]] : [],
    ),
  )
}

/** One for each thread of a system. */
export class ThreadServices {
  readonly #settings: ServiceSettings
  readonly #closeFailed: (name: string, error: unknown) => void
  readonly #values = new Map<string, unknown>()
  /** An attempt that fails is removed, so that the next one opens anew. */
  readonly #openings = new Map<string, Promise<void>>()
  /** What this thread has opened and not begun to close, in order. */
  readonly #opened: AnyService[] = []
  #isClosed = false

  constructor(settings: ServiceSettings, closeFailed: (name: string, error: unknown) => void) {
    this.#settings = settings
    this.#closeFailed = closeFailed
  }

  /** Only the caller's thread has the values of `withValue`. */
  takeValues(providers: readonly ServiceProvider[]): void {
    for (const { service, source } of providers)
      if ('value' in source) this.#values.set(service.name, source.value)
  }

  /** Opens none if this thread cannot have them all: the system then refuses their user, or runs it elsewhere. */
  async open({ services = [] }: ServiceUser): Promise<void> {
    const lacking = services.filter(({ name }) => !this.#values.has(name))
    if (!lacking.every(({ name }) => this.#settings.has(name))) return
    for (const service of lacking) {
      const { name } = service
      // Its callbacks outlive the caller that happens to need it first.
      const opening = this.#openings.get(name) ?? inEmptyContext(() => this.#open(service))
      this.#openings.set(name, opening)
      await opening.catch((cause: unknown) => {
        if (this.#openings.get(name) === opening) this.#openings.delete(name)
        const text = `The service '${name}' could not be opened: ${messageOf(cause)}`
        throw new ActorError('ACTOR_NOT_LOADABLE', text, { cause })
      })
    }
  }

  /** An undeclared service is refused also if it is open, as that would depend on the thread's other actors. */
  get<Value, Settings>(user: ServiceUser, service: ServiceDefinition<Value, Settings>): Value
  get(user: ServiceUser, service: AnyService): unknown {
    if (!isService(service))
      throw invalid('this.service() takes what service() returns, as in this.service(Bank).')
    if (user.services?.includes(service) !== true)
      throw invalid(
        `The service '${service.name}' is not declared. Add it to 'services' of the definition, or export it from the module of a plain pool.`,
      )
    if (!this.#values.has(service.name))
      throw invalid(`The service '${service.name}' is not open on this thread.`)
    return this.#values.get(service.name)
  }

  /** The last one first. Never rejects. A second call does not wait for a `close` that hangs. */
  async close(): Promise<void> {
    this.#isClosed = true
    for (let next = this.#opened.pop(); next !== undefined; next = this.#opened.pop()) {
      const value = this.#values.get(next.name)
      this.#values.delete(next.name)
      try {
        await next.options?.close?.(value)
      } catch (error) {
        this.#closeFailed(next.name, error)
      }
    }
  }

  async #open(service: AnyService): Promise<void> {
    if (this.#isClosed) throw new Error('The system is closed.')
    const shared = unpack(this.#settings.get(service.name), undefined)
    // A copy, so that no attempt sees what an earlier one did to the settings.
    const value = await service.options?.open(unpack(pack(shared, undefined), undefined))
    if (value === undefined) throw new Error("Its 'open' has returned nothing. Return the service.")
    this.#values.set(service.name, value)
    this.#opened.push(service)
    if (this.#isClosed) await this.close()
  }
}
