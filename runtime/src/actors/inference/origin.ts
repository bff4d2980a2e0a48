// Notes where a definition was made, so that a worker can tell its module's export from another definition with the
// same name and module, such as a factory makes. Objects cannot be compared across threads. Nor can the main thread
// import the module to look: the module may be awaiting this very spawn, and a test runner would run it a second time.
//
// An export is made while a file loads, and a file makes its definitions with the same calls on every thread.
import { realpathSync } from 'node:fs'
import querystring from 'node:querystring'
import { fileURLToPath } from 'node:url'
import { isActorThread } from '../api/actor-thread.ts'
import { callSites } from './call-sites.ts'

/** How a definition was made on its thread. Each definition has an object of its own. */
export interface Origin {
  /** Undefined if no file was loading, as in a test or a handler. Such a definition is no export. */
  readonly load: Load | undefined
  /** The line and column of each call from the top level of that file to the definition. */
  readonly calls: string
  /** How many definitions the load had made before this one: in all, and with the same calls. */
  readonly index: number
  readonly repeat: number
}

/** One run of a file's top level, with its definitions of one name and module. */
export interface Load {
  /** The real path. An ES module has its query too, since Node runs it anew for each. */
  readonly file: string
  /** Node itself runs the file as an ES module, and so only once. */
  readonly isEsModule: boolean
  readonly countByCalls: Map<string, number>
  count: number
  /** False while the code that has made the first definition still runs, which may be a loop. */
  hasYielded: boolean
}

const LOADS_MAX = 10_000
/** The code that runs the top level of a file: Node's, Jest's, vitest's and Vite's. */
const LOADER =
  /^node:internal\/modules\/|node_modules[\\/](jest-runtime|vitest|vite|vite-node)[\\/]/
/** A worker adds these to a module's URL, to repeat a failed import. */
const RETRY_PARAMETERS = ['attempt', 'tsx-namespace']

const loads = new Map<string, Load>()

/** For a definition that is being made. */
export function nextOrigin(name: string, module: string): Origin {
  const sites = sitesUpToTopLevel(module)
  const calls = sites.map((site) => `${site.getLineNumber()}:${site.getColumnNumber()}`).join()
  const top = sites.at(-1)
  const load = top && loadOf(fileNameOf(top), [name, module], calls)
  if (load === undefined) return { load, calls, index: 0, repeat: 0 }
  const repeat = load.countByCalls.get(calls) ?? 0
  load.countByCalls.set(calls, repeat + 1)
  return { load, calls, index: load.count++, repeat }
}

/** A worker calls this when an import has failed, because its next attempt runs the files again. */
export function forgetLoads(): void {
  loads.clear()
}

/** Empty if the call comes from no file's top level, neither directly nor through an `await`. */
function sitesUpToTopLevel(module: string): NodeJS.CallSite[] {
  const sites = callSites(nextOrigin, Number.POSITIVE_INFINITY).filter((site) => {
    const file = fileNameOf(site)
    return LOADER.test(file) || (file !== '' && !file.startsWith('node:'))
  })
  if (sites.some((site) => site.getEnclosingLineNumber === undefined))
    return sites.slice(0, sites.findLastIndex((site) => isNamelessIn(module, site)) + 1)
  const isTopLevel = (site: NodeJS.CallSite, at: number): boolean => {
    const caller = sites[at + 1]
    return beginsFile(site) || (caller !== undefined && LOADER.test(fileNameOf(caller)))
  }
  return sites.slice(0, sites.findIndex(isTopLevel) + 1)
}

/** After an `await`, the top level of an ES module has no loader behind it. */
function beginsFile(site: NodeJS.CallSite): boolean {
  const isAtStart = site.getEnclosingLineNumber() === 1 && site.getEnclosingColumnNumber() === 1
  return isAtStart && !site.getFunctionName()
}

/**
 * Bun and Deno do not say where a function begins, so a top level looks like a callback. There only the definition's
 * own module counts: it has made its export on this thread too, and a callback's definition has other calls or counts.
 */
function isNamelessIn(module: string, site: NodeJS.CallSite): boolean {
  const [own, its] = [module, fileNameOf(site)].map((name) =>
    name.startsWith('file:') ? fileURLToPath(name) : name,
  )
  return own === its && !site.getFunctionName()
}

function loadOf(fileName: string, identity: readonly string[], calls: string): Load | undefined {
  const key = JSON.stringify([fileName, ...identity])
  const known = loads.get(key)
  if (known !== undefined && !runsAgain(known, calls)) return known
  if (known === undefined && loads.size >= LOADS_MAX) return undefined
  const isEsModule = fileName.startsWith('file:')
  const file = isEsModule ? fileOfUrl(new URL(fileName)) : realPathOf(pathOf(fileName))
  const load: Load = { file, isEsModule, countByCalls: new Map(), count: 0, hasYielded: false }
  loads.set(key, load)
  // Not `queueMicrotask`, which fake timers replace.
  void Promise.resolve().then(() => {
    load.hasYielded = true
  })
  return load
}

/**
 * The first calls again, at a later time, as after a test runner's `resetModules`. A loop with an `await` looks the
 * same. A worker counts such a loop as one load, so its definitions never agree with the caller's.
 */
function runsAgain(load: Load, calls: string): boolean {
  const [firstCalls] = load.countByCalls.keys()
  return load.hasYielded && !load.isEsModule && calls === firstCalls && !isActorThread()
}

function fileNameOf(site: NodeJS.CallSite): string {
  return site.getFileName() ?? site.getEvalOrigin() ?? ''
}

function fileOfUrl(url: URL): string {
  for (const name of RETRY_PARAMETERS) url.searchParams.delete(name)
  return `${realPathOf(fileURLToPath(url))}${url.search}${url.hash}`
}

/** Vite escapes the spaces in a path. tsx runs CommonJS from a `data:` URL that ends with the file's path. */
function pathOf(fileName: string): string {
  const text = fileName.startsWith('data:') ? querystring.unescape(fileName) : fileName
  return querystring
    .unescape(text)
    .replace(/^data:.*filePath=/s, '')
    .replace(/(\.\w+)\?[^/\\]*$/, '$1')
}

function realPathOf(path: string): string {
  try {
    return realpathSync.native(path)
  } catch {
    // The code is in no file, as with a `data:` URL, and its name must do.
    return path
  }
}
