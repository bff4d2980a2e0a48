// Tells the definition that a module exports from another definition with the same name and module, such as a factory
// makes. Functions cannot be compared across threads, and under Jest or vitest the main thread cannot import the module
// without running it a second time. So each thread notes how a definition came to be, and the notes are compared: a
// module makes its definitions in the same order on every thread.
import querystring from 'node:querystring'
import { threadId } from 'node:worker_threads'

/** How a definition was made on its thread. */
export interface Origin {
  /** Whether the code of its module had a part in the call. */
  readonly isByModule: boolean
  /** Counts the definitions that agree in name, module and `isByModule`, from 1. Negative if unknown. */
  readonly serial: number
}

interface Series {
  /** The calls that have made the first definition. */
  readonly firstCalls: string
  /** False while the code that has made the first definition still runs, which may be a loop. */
  hasYielded: boolean
  count: number
}

const SERIES_MAX = 10_000
const FRAMES_MAX = 30

const allSeries = new Map<string, Series>()

/** For a definition that is being made. */
export function nextOrigin(name: string, module: string): Origin {
  const sites = callSites()
  const stem = stemOf(module)
  const isInModule = (site: NodeJS.CallSite): boolean =>
    stemOf(site.getFileName() ?? site.getEvalOrigin() ?? '') === stem
  // A module that merely requires a file comes after Node's loader, and has no part in that file's calls.
  const first = sites.find((site) => isInModule(site) || site.getFileName()?.startsWith('node:'))
  const isByModule = first !== undefined && isInModule(first)
  const calls = (isByModule ? sites.slice(0, sites.findLastIndex(isInModule) + 1) : sites)
    .map((site) => `${site.getLineNumber()}:${site.getColumnNumber()}`)
    .join()
  const key = JSON.stringify([name, module, isByModule])
  const known = allSeries.get(key)
  // The same calls at a later time: the module runs again, after a failed import or a test runner's `resetModules`.
  if (known !== undefined && !(known.hasYielded && known.firstCalls === calls))
    return { isByModule, serial: ++known.count }
  // No two threads then agree.
  if (known === undefined && allSeries.size >= SERIES_MAX)
    return { isByModule, serial: -1 - threadId }
  const series: Series = { firstCalls: calls, hasYielded: false, count: 1 }
  allSeries.set(key, series)
  // Not `queueMicrotask`, which fake timers replace.
  void Promise.resolve().then(() => {
    series.hasYielded = true
  })
  return { isByModule, serial: 1 }
}

/** As objects, since the text of a stack would have Node read source maps. */
function callSites(): NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  const holder: { stack?: NodeJS.CallSite[] | string } = {}
  Reflect.set(Error, 'prepareStackTrace', (_: unknown, sites: NodeJS.CallSite[]) => sites)
  Reflect.set(Error, 'stackTraceLimit', FRAMES_MAX)
  Error.captureStackTrace(holder)
  const sites = Array.isArray(holder.stack) ? holder.stack : []
  Reflect.set(Error, 'prepareStackTrace', prepareStackTrace)
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit)
  return sites
}

/**
 * Without folder and ending, since a test may run `src/order.ts` and have the threads import `dist/order.js`. tsx runs
 * CommonJS from a `data:` URL that ends with the file's path.
 */
function stemOf(pathOrUrl: string): string {
  const url = pathOrUrl.startsWith('file:') ? pathOrUrl.replace(/[?#].*/, '') : pathOrUrl
  const path = /^(file|data):/.test(url) ? querystring.unescape(url) : url
  return path.replace(/^.*[/\\]/s, '').replace(/\.\w+(\?.*)?$/, '')
}
