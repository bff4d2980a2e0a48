// The services of one thread: it opens them, gives them to handlers, and closes them.

import { messageOf } from '@actorlog/io-node/errors'
import type { ActorDoors } from '../../actor-doors.ts'
import { queueMicrotask } from '../../core/ticks.ts'
import { ActorError } from '../../errors.ts'
import { invalid } from '../api/options.ts'
import { inEmptyContext } from '../scheduling/async-context.ts'
import { settlesWithin } from '../scheduling/time-limit.ts'
import { type Packed, pack, unpack } from '../values/packed.ts'
import * as onDemand from './on-demand.ts'
import type { ServiceRecovery } from './recovery.ts'
import {
  type AnyService,
  isService,
  type ServiceDefinition,
  type ServiceProvider,
  type ServiceUser,
} from './service.ts'

/** The time that a thread's services get after that of `system.close` has run out. */
export const HASTY_CLOSE_MS = 1000

/** `handler` is the function of the service that has thrown or reported the error. */
export type ServiceFailed = (name: string, error: unknown, handler: string) => void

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
  /** False while all is well, so that a message costs only this test. */
  isDisturbed = false
  readonly #doors: ActorDoors
  readonly #settings: ServiceSettings
  readonly #failed: ServiceFailed
  readonly #values = new Map<string, unknown>()
  /** An attempt that fails is removed, so that the next one opens anew. */
  readonly #openings = new Map<string, Promise<void>>()
  /** What this thread has opened and not begun to close, in order. */
  readonly #opened: AnyService[] = []
  /** The calls of `close` that have not settled, each with the name of its service. */
  readonly #closings = new Map<Promise<void>, string>()
  readonly #recoveries: ServiceRecovery[] = []
  readonly #broken = new Map<string, ServiceRecovery>()
  readonly #waiters = new Set<{ wake(): void }>()
  #isClosed = false

  constructor(doors: ActorDoors, settings: ServiceSettings, failed: ServiceFailed) {
    this.#doors = doors
    this.#settings = settings
    this.#failed = failed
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
      throw (
        this.#broken.get(service.name)?.error ??
        invalid(`The service '${service.name}' is not open on this thread.`)
      )
    return this.#values.get(service.name)
  }

  /** Whether a service of `user` is broken or closed. If so, `waiter` is woken when any has been opened again. */
  holdsUp({ services = [] }: ServiceUser, waiter: { wake(): void }): boolean {
    if (services.every(({ name }) => this.#values.has(name))) return false
    this.#waiters.add(waiter)
    return true
  }

  /** Resolves when all services of `user` are open. */
  whenOpen(user: ServiceUser): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        if (!this.holdsUp(user, { wake })) resolve()
      }
      wake()
    })
  }

  /** What a call should wait for that must not wait long. Undefined unless a service of `user` has just broken. */
  briefWait({ services }: ServiceUser): Promise<unknown> | undefined {
    if (!this.isDisturbed) return undefined
    const waits = services?.flatMap(({ name }) => this.#broken.get(name)?.briefWait ?? []) ?? []
    return waits.length === 0 ? undefined : Promise.all(waits)
  }

  /** The time of `close` is over, so the hooks `stop` must run without their broken services. */
  endBriefWaits(): void {
    for (const recovery of this.#broken.values()) recovery.endBriefWait()
  }

  /** The names of the services whose `close` has not finished. */
  get unclosed(): string[] {
    return [...this.#closings.values(), ...this.#opened.map(({ name }) => name)]
  }

  /** The last one first. Never rejects. A second call does not wait for a `close` that hangs. */
  async close(patienceMs?: number): Promise<void> {
    this.#isClosed = true
    this.isDisturbed = true
    for (const recovery of this.#recoveries) recovery.end()
    this.#broken.clear()
    for (let next = this.#opened.pop(); next !== undefined; next = this.#opened.pop()) {
      const value = this.#values.get(next.name)
      // A broken value has been closed already.
      if (!this.#values.delete(next.name)) continue
      const closing: Promise<void> = this.#close(next, value).then(
        () => void this.#closings.delete(closing),
      )
      this.#closings.set(closing, next.name)
      await (patienceMs === undefined ? closing : settlesWithin(this.#doors, patienceMs, closing))
    }
  }

  /** A `close` that hangs does not keep the others from being called. Resolves with what is `unclosed` in the end. */
  async closeInHaste(): Promise<string[]> {
    const called = this.close(HASTY_CLOSE_MS / (this.#opened.length + 1))
    await settlesWithin(
      this.#doors,
      HASTY_CLOSE_MS,
      called.then(() => Promise.all(this.#closings.keys())),
    )
    return this.unclosed
  }

  async #close({ name, options }: AnyService, value: unknown): Promise<void> {
    try {
      await options?.close?.(value)
    } catch (error) {
      this.#failed(name, error, 'close')
    }
  }

  async #open(service: AnyService): Promise<void> {
    if (this.#isClosed) throw new Error('The system is closed.')
    const value = await this.#make(service)
    this.#values.set(service.name, value)
    this.#opened.push(service)
    if (this.#isClosed) await this.close()
    else if (service.options?.watch !== undefined) this.#recoveryOf(service).watch(value)
  }

  async #make(service: AnyService): Promise<unknown> {
    const shared = unpack(this.#settings.get(service.name), undefined)
    // A copy, so that no attempt sees what an earlier one did to the settings.
    const value = await service.options?.open(unpack(pack(shared, undefined), undefined))
    if (value === undefined) throw new Error("Its 'open' has returned nothing. Return the service.")
    return value
  }

  #recoveryOf(service: AnyService): ServiceRecovery {
    const { name } = service
    const recovery: ServiceRecovery = new onDemand.ServiceRecovery(service, {
      doors: this.#doors,
      open: () => this.#make(service),
      close: (value) => this.#close(service, value),
      failed: (handler, error) => this.#failed(name, error, handler),
      broke: () => {
        this.#values.delete(name)
        this.#broken.set(name, recovery)
        this.isDisturbed = true
      },
      recovered: (value) => {
        this.#values.set(name, value)
        this.#broken.delete(name)
        this.isDisturbed = this.#broken.size > 0
        // No handler may get the value before it is watched.
        for (const waiter of this.#waiters) queueMicrotask(() => waiter.wake())
        this.#waiters.clear()
      },
    })
    this.#recoveries.push(recovery)
    return recovery
  }
}
