// Finds a definition on a worker thread, by importing its module. TypeScript that neither Node nor an inherited
// loader can run goes through the tool that the project has installed: tsx, or Vite (as under vitest).

import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { pathToFileURL } from 'node:url'
import { isInstance, messageOf } from '@actorlog/io-node/errors'
import { ActorError } from '../../errors.ts'
import { whileImporting } from '../../threads/vitals.ts'
import { type AnyDefinition, isDefinition } from '../definitions/definition.ts'
import { definitionOfModule } from '../definitions/plain-module.ts'
import { forgetLoads } from '../inference/index.ts'
import type { Interceptor } from '../interceptors/interceptor.ts'
import * as interceptors from '../interceptors/on-demand.ts'
import type { InterceptorSource } from '../interceptors/sources.ts'
import type { ThreadServices } from '../services/thread-services.ts'
import { codeOf } from '../values/thrown.ts'
import * as onDemand from './on-demand.ts'
import type { Source } from './source.ts'
import type { Exports, Import } from './typescript-loaders.ts'

/** Node refuses with these before it runs any of a module's code, so another loader may try. */
const NEEDS_LOADER: readonly unknown[] = [
  'ERR_UNKNOWN_FILE_EXTENSION',
  'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX',
  'ERR_UNSUPPORTED_NODE_MODULES_TYPE_STRIPPING',
  'ERR_UNSUPPORTED_DIR_IMPORT',
  'ERR_MODULE_NOT_FOUND',
]
const TYPESCRIPT = /\.[cm]?tsx?$/
const TYPESCRIPT_HINT =
  'To run TypeScript on worker threads, install tsx (npm install -D tsx), use only types that Node can strip, or compile first.'

/** The `module` of a definition as a URL; throws if a worker could not import it. */
export function moduleUrlOf({ name, module }: AnyDefinition): string {
  const url = module === undefined ? undefined : importableUrlOf(module)
  if (url !== undefined) return url
  const problem =
    module === undefined
      ? "has no 'module'"
      : `has the 'module' '${module}', which is no file URL or absolute path`
  throw new ActorError(
    'ACTOR_NOT_LOADABLE',
    `The ${labelOf(name)} ${problem}, so a worker thread cannot load it. Add "module: import.meta.url" (in CommonJS: __filename) and export it, or start the system with "workers: 0". A bundle in CommonJS loses import.meta.url; with esbuild, add --define:import.meta.url=__filename.`,
  )
}

/** Undefined for a relative path or a package's name, whose meaning depends on the file that imports it. */
export function importableUrlOf(module: string): string | undefined {
  if (isAbsolute(module)) return pathToFileURL(module).href
  return /^(file|data):/.test(module) ? module : undefined
}

/** A workflow is an actor by a name that its author has never written. */
function labelOf(name: string): string {
  const workflow = /^workflow\.(.+)/.exec(name)?.[1]
  return workflow === undefined ? `actor '${name}'` : `workflow '${workflow}'`
}

/** Loads the definitions of one thread. */
export class DefinitionLoader {
  /** Those of the system, once a definition has loaded. Undefined for none. */
  interceptors: readonly Interceptor[] | undefined
  readonly #interceptorSources: readonly InterceptorSource[]
  readonly #tsx: string | undefined
  readonly #services: ThreadServices
  readonly #modules = new Map<string, Promise<Exports>>()
  /** By module, what its last import has thrown, and how many have failed. */
  readonly #failures = new Map<string, { readonly cause: unknown; readonly count: number }>()
  /** The modules whose import has failed, and may go otherwise if it is repeated. */
  readonly #repeatable = new Set<string>()
  /** The modules that have failed with an error which Node had kept from an earlier import. */
  readonly #remembered = new Set<string>()
  #fallback: Promise<Import | undefined> | undefined

  /** `tsx` is the URL of that tool's loader, if the main thread runs under it. */
  constructor(
    tsx: string | undefined,
    services: ThreadServices,
    interceptorSources: readonly InterceptorSource[] = [],
  ) {
    this.#interceptorSources = interceptorSources
    this.#tsx = tsx
    this.#services = services
  }

  /** A definition has loaded when its services are open, so a failure to open recovers as a failed import does. */
  async load(source: Source): Promise<AnyDefinition> {
    const definition = await this.find(source)
    if (this.#interceptorSources.length > 0) this.interceptors ??= await this.#findInterceptors()
    await whileImporting(() => this.#services.open(definition.behavior))
    return definition
  }

  #findInterceptors(): Promise<Interceptor[]> {
    const found = this.#interceptorSources.map(async (source) => {
      const subject = `the interceptor '${source.name}' from ${source.module}`
      const exported = valuesOf(await this.#exportsOf(source.module, subject))
      return interceptors.interceptorAmong(exported, source)
    })
    return Promise.all(found)
  }

  /** Imports the definition, and opens no service. */
  async find({ module, isPlainModule, name }: Source): Promise<AnyDefinition> {
    if (isPlainModule) return definitionOfModule(module, await this.#exportsOf(module, module))
    const values = valuesOf(await this.#exportsOf(module, `the ${labelOf(name)} from ${module}`))
    const found = new Set(values.filter(isDefinition).filter((each) => each.name === name))
    const [definition] = found
    if (definition !== undefined && found.size === 1) return definition
    throw new ActorError(
      'ACTOR_NOT_LOADABLE',
      definition === undefined
        ? `${module} does not export the ${labelOf(name)}. Worker threads find it among the exports: write "export" before its "const". If a function makes it from a database or a fake, use service() for those. If this file is a bundle, export it from the bundle's entry point too. A split bundle needs "type": "module" in package.json.`
        : `${module} exports ${found.size} definitions of the ${labelOf(name)}. Give each its own name.`,
    )
  }

  /** Has the next `load` run the module again, if its import has failed. */
  forgetFailure(module: string): void {
    for (const each of this.#neededFor(module))
      if (this.#repeatable.delete(each)) this.#modules.delete(each)
  }

  /** Whether only another thread can import the module. */
  remembersFailure(module: string): boolean {
    return this.#neededFor(module).some((each) => this.#remembered.has(each))
  }

  #neededFor(module: string): string[] {
    return [module, ...this.#interceptorSources.map((source) => source.module)]
  }

  /** `subject` is what an error says could not be loaded. */
  #exportsOf(module: string, subject: string): Promise<Exports> {
    const loading = this.#modules.get(module) ?? whileImporting(() => this.#attempt(module))
    this.#modules.set(module, loading)
    return loading.catch((cause: unknown) => {
      const text = `A worker thread cannot load ${subject}: ${messageOf(cause)}${hintOf(module, cause)}`
      throw new ActorError('ACTOR_NOT_LOADABLE', text, { cause })
    })
  }

  /**
   * Node keeps a failure by its URL, so a query has the module run again. That makes no second instance, as the first
   * has never loaded. The modules that it imports keep their URLs, and one that has failed throws the same error.
   */
  async #attempt(module: string): Promise<Exports> {
    const count = this.#failures.get(module)?.count ?? 0
    const earlier = [...this.#failures.values()].map(({ cause }) => cause)
    try {
      return await this.#import(count === 0 ? module : urlOfAttempt(module, count + 1))
    } catch (cause) {
      forgetLoads()
      this.#failures.set(module, { cause, count: count + 1 })
      if (isInstance(cause, Object) && earlier.includes(cause)) this.#remembered.add(module)
      else this.#repeatable.add(module)
      throw cause
    }
  }

  async #import(url: string): Promise<Exports> {
    const tsx = this.#tsx === undefined ? undefined : await this.#loader(url)
    if (tsx !== undefined) return tsx(url)
    try {
      return await import(url)
    } catch (error) {
      const fallback = mayNeedLoader(url, error) ? await this.#loader(url) : undefined
      if (fallback === undefined) throw error
      return fallback(url)
    }
  }

  #loader(url: string): Promise<Import | undefined> {
    this.#fallback ??= onDemand.findLoader(url, this.#tsx)
    return this.#fallback
  }
}

/** The exports of a CommonJS module are the fields of its default export. */
function valuesOf(exports: Exports): unknown[] {
  return [...Object.values(exports), ...Object.values(exports['default'] ?? {})]
}

/**
 * Type stripping keeps an import of a type that is not marked as one, and then fails to link. It also runs a file with
 * `import` as an ES module, which lacks the `__filename` and `require` that a project for CommonJS counts on.
 */
function mayNeedLoader(url: string, error: unknown): boolean {
  if (NEEDS_LOADER.includes(codeOf(error))) return true
  const mayBeOfStripping = isInstance(error, SyntaxError) || isInstance(error, ReferenceError)
  return mayBeOfStripping && TYPESCRIPT.test(new URL(url).pathname)
}

/** A query would be a part of the code of a `data:` URL. */
function urlOfAttempt(module: string, attempt: number): string {
  const url = new URL(module)
  if (url.protocol === 'file:') url.searchParams.append('attempt', `${attempt}`)
  return url.href
}

function hintOf(module: string, cause: unknown): string {
  const isTypeScript = TYPESCRIPT.test(module) || codeOf(cause) === 'ERR_UNKNOWN_FILE_EXTENSION'
  if (isTypeScript && module.startsWith('file:') && !existsSync(new URL(module)))
    return '\nThe file does not exist. If your code is compiled, name the file that the compiler has written.'
  if (isTypeScript && mayNeedLoader(module, cause)) return `\n${TYPESCRIPT_HINT}`
  if (/\.(test|spec)\.\w+$/.test(module))
    return '\nA worker cannot import a test file. Move the actor to a file of its own, or use "workers: 0".'
  return ''
}
