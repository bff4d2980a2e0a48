// Modules as functions, so that each virtual thread can have its own instances of them, with its own globals.
// Node's loader cannot do that: it keeps one instance of a module, and loads it asynchronously.
import { readFileSync } from 'node:fs'
import { createRequire, stripTypeScriptTypes } from 'node:module'
import { pathToFileURL } from 'node:url'
import { type Context, createContext, Script } from 'node:vm'

type Exports = Record<string, unknown>
type Factory = (exports: Exports, load: (specifier: string) => unknown, url: string) => void

/** A JavaScript realm with a queue of microtasks of its own. It has no state of a thread, so it is used again. */
export interface Realm {
  readonly context: Context
  readonly Promise: PromiseConstructor
  readonly Object: ObjectConstructor
  readonly Array: ArrayConstructor
  /** Runs `work` as a microtask of this realm. */
  later(work: () => void): void
  /** `work` as a function of this realm. A promise runs its reaction in the realm of the reacting function. */
  bound(work: (value: unknown) => void): (value: unknown) => void
  factoriesFor(globals: object): Readonly<Record<string, Factory>>
}

/** Options of `Modules`. */
export interface ModulesOptions {
  /** The files that threads start with or import by their URL. */
  readonly entries: readonly string[]
  /** The names that each thread defines for itself. */
  readonly globals: readonly string[]
  /** The file of a package, if it is not the one that Node would find. */
  readonly packages: Readonly<Record<string, string>>
  /** Changes the text of a module before it is compiled. */
  readonly edit: (path: string, text: string) => string
}

const DRAIN = new Script('')
/** Looking these up in the global object of a context would go through Node's interceptors each time. */
const INTRINSICS = 'Array, Error, JSON, Map, Math, Number, Object, Promise, Reflect, Set, String'

/** All modules that some entries reach, compiled once. */
export class Modules {
  readonly #options: ModulesOptions
  readonly #bodies = new Map<string, string>()
  readonly #script: Script
  readonly #freeRealms: Realm[] = []

  constructor(options: ModulesOptions) {
    this.#options = options
    for (const entry of options.entries) this.#add(entry)
    const factories = [...this.#bodies].map(
      ([url, body]) => `${JSON.stringify(url)}: (__exports, __load, __url) => {\n${body}\n}`,
    )
    this.#script = new Script(
      `'use strict'; (({ ${INTRINSICS} }) => ({ Promise, Object, Array,
        later: (work) => void Promise.resolve().then(() => work()),
        bound: (work) => (value) => work(value),
        factoriesFor: ({ ${options.globals.join(', ')} }) => ({ ${factories.join(',\n')} }),
      }))(globalThis)`,
      { filename: 'virtual-modules.js' },
    )
  }

  takeRealm(): Realm {
    const free = this.#freeRealms.pop()
    if (free !== undefined) return free
    const context = createContext({}, { microtaskMode: 'afterEvaluate' })
    return { ...this.#script.runInContext(context), context }
  }

  returnRealm(realm: Realm): void {
    this.#freeRealms.push(realm)
  }

  /** Adds a module and what it imports, and returns its URL. */
  #add(path: string): string {
    const url = pathToFileURL(path).href
    if (this.#bodies.has(url)) return url
    this.#bodies.set(url, '')
    const { packages, edit } = this.#options
    const load = (specifier: string): string => {
      const found = specifier.startsWith('node:')
        ? specifier
        : this.#add(packages[specifier] ?? createRequire(path).resolve(specifier))
      return `__load(${JSON.stringify(found)})`
    }
    const source = edit(url, readFileSync(path, 'utf8'))
    const code = path.endsWith('.ts') ? stripTypeScriptTypes(source) : source
    this.#bodies.set(url, functionBodyOf(code, load))
    return url
  }
}

/** Runs the microtasks of a realm until none is left. */
export function runMicrotasks({ context }: Realm): void {
  DRAIN.runInContext(context)
}

/** The `import` of one thread. `builtIn` gives the modules of Node. */
export function loaderOf(
  factories: Readonly<Record<string, Factory>>,
  builtIn: (name: string) => unknown,
): (url: string) => unknown {
  const instances = new Map<string, Exports>()
  const load = (url: string): unknown => {
    if (url.startsWith('node:')) return builtIn(url)
    const known = instances.get(url)
    if (known !== undefined) return known
    const factory = factories[url]
    if (factory === undefined) throw new Error(`No entry reaches ${url}.`)
    const exports: Exports = {}
    instances.set(url, exports)
    factory(exports, load, url)
    return exports
  }
  return load
}

/** Knows the forms of our source, with spaces in place of its types. Any other form stays, and is a syntax error. */
function functionBodyOf(text: string, load: (specifier: string) => string): string {
  if (!/^(import|export) /m.test(text))
    return `const exports = __exports, module = { exports };\n${text}`
  const declared: string[] = []
  const getters = (list: string, owner: string): string =>
    namesIn(list)
      .map(
        ([inner, outer]) =>
          `Object.defineProperty(__exports, '${outer}', { enumerable: true, get: () => ${owner}${inner} });`,
      )
      .join(' ')
  const body = text
    .replace(/^import \{([^}]*)\} from '(.*?)';?$/gm, (_, list: string, from: string) => {
      const fields = namesIn(list).map(([inner, outer]) => `${inner}: ${outer}`)
      return `const { ${fields.join(', ')} } = ${load(from)};`
    })
    .replace(
      /^import (\* as )?(\w+) from '(.*?)';?$/gm,
      // A module of Node or of CommonJS is its own default export.
      (_, star: string | undefined, name: string, from: string) =>
        `const ${name} = ${load(from)}${!star && from.endsWith('.mjs') ? '.default' : ''};`,
    )
    // An index loads only what is used.
    .replace(/^export \{([^}]*)\}(?: from '(.*?)')?;?$/gm, (_, list: string, from?: string) =>
      getters(list, from === undefined ? '' : `${load(from)}.`),
    )
    .replace(
      /^export +((?:async )?(?:function\*?|class|const|let) (\w+))/gm,
      (_, declaration: string, name: string) => {
        declared.push(name)
        return declaration
      },
    )
    .replace(/\bimport\.meta\.url\b(?=[,;)])/g, '__url')
    .replace(/(?<![#.\w])import\(/g, '(async (url) => __load(String(url)))(')
  return `${body}\nObject.assign(__exports, { ${declared.join(', ')} });`
}

/** `a, b as c` gives [a, a] and [b, c]. */
function namesIn(list: string): [inner: string, outer: string][] {
  return [...list.matchAll(/([\w$]+)(?: as ([\w$]+))?/g)].map(([, inner = '', outer = inner]) => [
    inner,
    outer,
  ])
}
