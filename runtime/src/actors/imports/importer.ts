// The imports of one worker thread. It tells the main thread how each goes, which decides what follows a failure
// (`recovery.ts`), and keeps the actors of the thread's previous start until their definitions are there.

import { isInstance, messageOf } from '@actorlog/io-node/errors'
import { ActorError } from '../../errors.ts'
import type { AnyDefinition } from '../definitions/definition.ts'
import { isExport, type Signature, signatureOf } from '../inference/index.ts'
import type { Cell } from '../life/cell.ts'
import type { Host, SpawnOrder, WantedDefinition } from '../life/host.ts'
import { type Endpoint, MAIN } from '../thread/endpoint.ts'
import { HandlerTimeout, withDeadline } from '../thread/handler-deadline.ts'
import { packThrown, type Thrown, unpackThrown } from '../values/thrown.ts'
import type { DefinitionLoader } from './load-definition.ts'
import { type ImportReport, OTHER_DEFINITION, type Source, sourceKey, sourceOf } from './source.ts'

/** Loads each definition of a thread once, unless the main thread has it repeat a failed import. */
export class Importer {
  readonly #host: Host
  readonly #endpoint: Endpoint
  readonly #loader: DefinitionLoader
  readonly #loads = new Map<string, Promise<AnyDefinition>>()
  /** The keys of the loads that have rejected. */
  readonly #rejected = new Set<string>()
  /** By name, the latest order whose definition was the export. */
  readonly #accepted = new Map<
    string,
    { readonly order: WantedDefinition; readonly definition: AnyDefinition }
  >()
  readonly #waiting = new Map<string, Cell[]>()

  constructor(host: Host, loader: DefinitionLoader) {
    this.#host = host
    this.#endpoint = host.endpoint
    this.#loader = loader
    host.endpoint.serve('import', (_, source: Source) => {
      if (this.#rejected.delete(sourceKey(source))) this.#loads.delete(sourceKey(source))
      void this.load(source)
    })
    host.endpoint.serve('refuse', (_, source: Source, error: Thrown) =>
      this.#refuse(source, unpackThrown(error, host.endpoint.refs)),
    )
  }

  /** The actor takes messages from now on, and starts when its definition has been loaded. */
  respawn(order: SpawnOrder, hasRun: boolean): void {
    const key = sourceKey(sourceOf(order))
    const actors = this.#waiting.get(key) ?? []
    actors.push(this.#host.respawn(order, hasRun))
    this.#waiting.set(key, actors)
  }

  /** Its rejection need not be handled. */
  load(source: Source): Promise<AnyDefinition> {
    const key = sourceKey(source)
    const known = this.#loads.get(key)
    if (known !== undefined) return known
    for (const actor of this.#waiting.get(key) ?? []) actor.awaitDefinition()
    this.#report(source, { state: 'importing' })
    this.#loader.forgetFailure(source.module)
    const loading = this.#loader.load(source).catch((error: unknown) => {
      this.#rejected.add(key)
      throw this.#loader.remembersFailure(source.module) ? this.#rememberedError(error) : error
    })
    this.#loads.set(key, loading)
    loading.then(
      (definition) => {
        // This callback is the first, so no actor of the definition has started.
        this.#endpoint.interceptors = this.#loader.interceptors
        this.#report(source, { state: 'loaded' })
        for (const actor of this.#waiting.get(key) ?? []) actor.start(definition)
        this.#waiting.delete(key)
      },
      (error: unknown) => this.#failed(source, error),
    )
    return loading
  }

  /** For a caller that waits. */
  async loadInTime(source: Source): Promise<AnyDefinition> {
    const { asks } = this.#endpoint
    const limit = { asks, handlerTimeoutMs: importLimitOf(this.#endpoint) }
    try {
      return await withDeadline(limit, `import ${source.module}`, this.load(source))
    } catch (error) {
      if (isInstance(error, HandlerTimeout)) this.#failed(source, error)
      throw error
    }
  }

  /** The definition that the caller has given, and no other. */
  loadGiven(order: WantedDefinition): AnyDefinition | Promise<AnyDefinition> {
    const known = this.#accepted.get(order.address.name)
    const isSame =
      known !== undefined &&
      known.order.module === order.module &&
      known.order.signature === order.signature
    return isSame ? known.definition : this.#loadAndCompare(order)
  }

  /**
   * The same for an actor that the main thread has not spawned. If the import has failed, or may have ended this
   * thread's previous start, the main thread first does what it does before a spawn.
   */
  loadUnlisted(wanted: WantedDefinition): AnyDefinition | Promise<AnyDefinition> {
    const endpoint = this.#endpoint
    const source = sourceOf(wanted)
    const key = sourceKey(source)
    const isSuspect = this.#loads.has(key) ? this.#rejected.has(key) : endpoint.fatalCalls
    if (!isSuspect) return this.loadGiven(wanted)
    return endpoint
      .call(MAIN, source.name, 'retryImport', source)
      .then(() => this.loadGiven(wanted))
  }

  /** Rejects unless the export is the definition that has this signature. */
  async loadExport(source: Source, signature: string | undefined): Promise<AnyDefinition> {
    return checkedExport(await this.loadInTime(source), source, signature)
  }

  async #loadAndCompare(order: WantedDefinition): Promise<AnyDefinition> {
    const definition = await this.loadExport(sourceOf(order), order.signature)
    this.#accepted.set(order.address.name, { order, definition })
    return definition
  }

  #rememberedError(error: unknown): ActorError {
    const { index } = this.#endpoint
    const text = `${messageOf(error)}\nWorker thread ${index} remembers this error from an earlier import, and Node lets only a new thread try again. Once the cause is gone, call system.killWorker(${index}), which restarts that thread's actors with a fresh state. To avoid this, connect in a service() or an actor's 'start', and not while a module loads.`
    return new ActorError('ACTOR_NOT_LOADABLE', text, { cause: Object(error).cause })
  }

  #failed(source: Source, error: unknown): void {
    this.#refuse(source, error)
    this.#report(source, { state: 'failed', error: packThrown(error, this.#endpoint.refs) })
  }

  #refuse(source: Source, error: unknown): void {
    for (const actor of this.#waiting.get(sourceKey(source)) ?? []) actor.cannotLoad(error)
  }

  /** It leaves at once, as the module's code may end this thread. */
  #report(source: Source, report: ImportReport): void {
    this.#endpoint.notify(MAIN, 'imported', source, report)
    this.#endpoint.peers.flush()
  }
}

/** A short `handlerTimeout` is not meant for a module that is compiled as it loads. */
export function importLimitOf({ handlerTimeoutMs, askTimeoutMs }: Endpoint): number {
  return Math.max(handlerTimeoutMs, askTimeoutMs)
}

/** Throws unless the export is the definition that has this signature. */
export function checkedExport(
  definition: AnyDefinition,
  source: Source,
  signature: string | undefined,
): AnyDefinition {
  const given: Signature | undefined = signature && JSON.parse(signature)
  if (isExport(given, signatureOf(definition))) return definition
  const text = `${source.module} exports another '${definition.name}' than the given definition.`
  throw new ActorError('ACTOR_NOT_LOADABLE', text, { cause: OTHER_DEFINITION })
}
