// Decides which definitions of a system with workers run on the caller's thread after all, because a worker would
// run other code or lack a service.
import { invalid } from '../api/options.ts'
import { type AnyDefinition, isDefinition } from '../definitions/definition.ts'
import { type Outline, outlineOf } from '../definitions/keys.ts'
import { importableUrlOf } from '../imports/load-definition.ts'
import { signatureOf } from '../inference/index.ts'
import { type Interceptor, isInterceptor } from '../interceptors/interceptor.ts'
import { type InterceptorSource, sourceOfInterceptor } from '../interceptors/sources.ts'
import { type AnyService, lackingService, type ServiceProvider } from '../services/service.ts'

/** Of one system. */
export class CallerThreadRules {
  /** Of the definitions in `sameAsExport`. */
  readonly declaredNames: readonly string[]
  readonly #providers: ReadonlyMap<string, ServiceProvider>
  readonly #unexported = new WeakSet<AnyDefinition>()
  readonly #signatures = new WeakMap<Outline, string | undefined>()
  readonly #warned = new Set<string>()
  /** The origins of the definitions in `sameAsExport`. */
  readonly #declared: ReadonlySet<unknown>

  constructor(
    providers: readonly ServiceProvider[],
    sameAsExport: readonly (AnyDefinition | Interceptor)[],
  ) {
    const hasOrigin = (each: unknown): boolean => isDefinition(each) || isInterceptor(each)
    if (!Array.isArray(sameAsExport) || !sameAsExport.every(hasOrigin))
      throw invalid("'sameAsExport' takes an array of definitions, such as [hasher].")
    this.declaredNames = sameAsExport.filter(isDefinition).map(({ name }) => name)
    this.#declared = new Set(sameAsExport.map(({ origin }) => origin))
    this.#providers = new Map(providers.map((each) => [each.service.name, each]))
  }

  /** Throws if the system lacks a service of the definition. */
  keeps(definition: AnyDefinition): boolean {
    const { services = [] } = definition.behavior
    if (services.length === 0) return this.#unexported.has(definition)
    const label = `definition '${definition.name}'`
    for (const service of services) this.#checkSame(service, label)
    const names = services.map(({ name }) => name)
    return this.keepsUserOf(names, label) || this.#unexported.has(definition)
  }

  /** A value cannot be sent to a thread. Throws if the system lacks a service. `label` follows 'the'. */
  keepsUserOf(services: readonly string[], label: string): boolean {
    const sources = services.map((name) => this.#providerOf(name, label).source)
    return sources.some((source) => 'value' in source)
  }

  /** What a worker compares with the export of the definition's module. As JSON, which is quick to send and compare. */
  signatureOf(definition: AnyDefinition): string | undefined {
    const outline = outlineOf(definition)
    if (!this.#signatures.has(outline)) {
      const isDeclared = this.#declared.has(definition.origin)
      this.#signatures.set(outline, JSON.stringify(signatureOf(definition, isDeclared)))
    }
    return this.#signatures.get(outline)
  }

  /** The same for an interceptor of the system. Throws if a worker could not import it. */
  sourceOf(interceptor: Interceptor): InterceptorSource {
    const url = importableUrlOf(interceptor.module ?? '')
    return sourceOfInterceptor(interceptor, url, this.#declared.has(interceptor.origin))
  }

  /** A worker has found a definition under this name that is not known to be the same. */
  notExported(definition: AnyDefinition): void {
    const { name, module } = definition
    this.#unexported.add(definition)
    if (this.#warned.size === this.#warned.add(name).size) return
    const cure = this.#declared.has(definition.origin)
      ? 'The two have other handlers, services or topics.'
      : 'If the two are the same, as in two bundles or in a source and its build, keep the threads with "sameAsExport: [definition]" in System.start().'
    process.emitWarning(
      `The given definition '${name}' is not known to be the definition that ${module} exports on a worker thread, so it runs on the caller's thread. ${cure} To give a definition its database, its settings or a fake, export it once with "services: [Bank]", where Bank = service('bank', { open }). Then pass "services: [Bank.withSettings({ url })]" or "[Bank.withValue(fake)]" to System.start().`,
      'ActorWarning',
    )
  }

  #checkSame(service: AnyService, label: string): void {
    if (this.#providerOf(service.name, label).service !== service)
      throw invalid(
        `The ${label} declares another service named '${service.name}' than the system was given. Call service() once for each name, and import its result.`,
      )
  }

  #providerOf(name: string, label: string): ServiceProvider {
    const provider = this.#providers.get(name)
    if (provider === undefined) throw lackingService(label, name)
    return provider
  }
}
