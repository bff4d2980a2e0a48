// What `system.pool` does: it chooses the threads of a pool's members, and has the system spawn them.
import { assert } from '@actorlog/assert'
import { checkKeys, invalid } from '../../api/options.ts'
import type { Ref } from '../../api/ref.ts'
import { type AnyDefinition, checkIdentity } from '../../definitions/definition.ts'
import { type ModuleContents, nameOfModule } from '../../definitions/plain-module.ts'
import { importableUrlOf } from '../../imports/load-definition.ts'
import { OTHER_DEFINITION, plainSourceOf, type Source } from '../../imports/source.ts'
import { MAIN } from '../../thread/endpoint.ts'
import type { CallerThreadRules } from '../caller-thread.ts'
import type { Blueprint, Placement } from '../placement.ts'
import type { Workers } from '../workers.ts'
import {
  type ModulePoolOptions,
  POOL_OPTIONS,
  type PoolOptions,
  type PoolSettings,
  poolSettingsOf,
} from './pool-options.ts'

/** What pools use of their system. */
export interface PoolsHost {
  readonly workers: Workers
  readonly inline: Workers
  readonly rules: CallerThreadRules
  checkOpen(): void
  hostsOf(definition: AnyDefinition): Workers
  sourceOf(definition: AnyDefinition): Source
  blueprintOf(definition: AnyDefinition): Blueprint
  place(hosts: Workers, source: Source, count: number): number[]
  spawn(blueprint: Blueprint, placement: Placement, input?: unknown): Promise<Ref>
}

/** A pool that is about to be spawned. */
interface Plan extends PoolSettings {
  readonly id: string
  readonly source: Source
  readonly input?: unknown
}

/** The first of a pool's own threads, which runs one of its services and then ends again. */
type Check = <Result>(service: string, ...args: unknown[]) => Promise<Result>

/** One for each system that has had a pool. */
export class Pools {
  readonly #host: PoolsHost
  #modulePools = 0

  constructor(host: PoolsHost) {
    this.#host = host
  }

  async ofDefinition(
    definition: AnyDefinition,
    id: string,
    options: PoolOptions & { input?: unknown },
  ): Promise<Ref> {
    const host = this.#host
    checkIdentity(definition, id)
    checkKeys(options, ['input', ...POOL_OPTIONS], 'pool()')
    host.checkOpen()
    const source = host.sourceOf(definition)
    const plan = { ...poolSettingsOf(definition, options), id, source, input: options.input }
    const blueprint = host.blueprintOf(definition)
    const spawn = (own?: readonly number[]): Promise<Ref> =>
      this.#spawn(blueprint, plan, host.hostsOf(definition), own)
    if (plan.threads !== undefined && host.hostsOf(definition) !== host.inline)
      return await this.#withThreads(plan, plan.threads, async (check, own) => {
        await check('checkExport', source, host.rules.signatureOf(definition)).catch((error) => {
          if (Object(error).cause !== OTHER_DEFINITION) throw error
          host.rules.notExported(definition)
        })
        return await spawn(own)
      })
    // Otherwise nothing is awaited, so that the pool can be looked up as soon as this is called.
    const retried = host.hostsOf(definition).imports?.retry(source)
    if (retried !== undefined) await retried
    return await spawn()
  }

  async ofModule(given: string, options: ModulePoolOptions): Promise<Ref> {
    const host = this.#host
    const module = importableUrlOf(given)
    if (module === undefined)
      throw invalid(
        `pool() takes a definition, or a file's URL or absolute path, not '${given}'. Write new URL('./work.js', import.meta.url).`,
      )
    checkKeys(options, ['id', ...POOL_OPTIONS], 'The pool of a module')
    const { id = `${++this.#modulePools}` } = options
    if (typeof id !== 'string' || id === '') throw invalid("'id' takes a string that is not empty.")
    host.checkOpen()
    const plan = { ...poolSettingsOf(undefined, options), id, source: plainSourceOf(module) }
    const spawn = (contents: ModuleContents, own?: readonly number[]): Promise<Ref> => {
      const { functions: messages, streams, services } = contents
      const hosts = host.rules.keepsUserOf(services, `pool of ${module}`)
        ? host.inline
        : host.workers
      const outline = { name: nameOfModule(module), messages, streams }
      return this.#spawn({ outline, module, definition: undefined }, plan, hosts, own)
    }
    if (plan.threads !== undefined && host.workers !== host.inline)
      return await this.#withThreads(plan, plan.threads, async (check, own) =>
        spawn(await check('contents', module), own),
      )
    const retried = host.workers.imports?.retry(plan.source)
    if (retried !== undefined) await retried
    return await spawn(await host.workers.contentsOf(module))
  }

  /** Reserves threads, and frees them again unless `spawn` has put members there. */
  async #withThreads(
    { id, source, idleTimeoutMs }: Plan,
    count: number,
    spawn: (check: Check, own: readonly number[]) => Promise<Ref>,
  ): Promise<Ref> {
    const threads = this.#host.workers.openPoolThreads?.()
    assert(threads !== undefined, 'only a system with workers gives a pool threads')
    const own = await threads.reserve({ pool: { name: source.name, id }, count, idleTimeoutMs })
    const check: Check = (service, ...args) =>
      threads.check(own[0] as number, source.module, service, ...args)
    try {
      return await spawn(check, own)
    } finally {
      threads.releaseUnused(own)
    }
  }

  /** Places the members only now, as other pools may have been placed meanwhile. */
  #spawn(
    blueprint: Blueprint,
    plan: Plan,
    hosts: Workers,
    own: readonly number[] | undefined,
  ): Promise<Ref> {
    const host = this.#host
    const { id, source, settings, jobTimeoutMs, input } = plan
    const threads = host.workers === host.inline ? undefined : plan.threads
    const { size = threads ?? host.workers.indexes.length } = plan
    const workers =
      own === undefined || hosts === host.inline
        ? host.place(hosts, source, size)
        : Array.from({ length: size }, (_, member) => own[member % own.length] as number)
    if (threads !== undefined && workers.includes(MAIN))
      process.emitWarning(
        `The pool '${source.name}' runs on the caller's thread, where 'threads' has no effect.`,
        'ActorWarning',
      )
    const limit = jobTimeoutMs !== undefined && { jobTimeoutMs }
    return host.spawn(blueprint, { id, settings, workers, isPool: true, ...limit }, input)
  }
}
