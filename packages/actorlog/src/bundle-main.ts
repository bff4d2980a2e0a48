// The loader of a bundle, behind each of its exports and programs: the command line, the cluster's process, the
// threads. It stores the code that V8 has compiled. It is built as CommonJS, apart from what it loads.

import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runInThisContext } from 'node:vm'
import { isMainThread } from 'node:worker_threads'
import { BundledModules, type Exports } from './bundled-modules.ts'

/** By then a thread has run its startup code. */
const STARTED_MS = 2_000

const folder = dirname(fileURLToPath(import.meta.url))
const requireFile = createRequire(import.meta.url)

let modules: BundledModules | undefined

/** The exports of a program of the bundle. Its code is stored shortly after the start, or on exit. */
export function load(name: string): Exports {
  if (modules === undefined) {
    const first = new BundledModules(folder, name)
    modules = first
    setTimeout(() => first.keep(), STARTED_MS).unref()
    // Most commands finish earlier than that.
    if (isMainThread) process.once('exit', () => first.keep())
    // So do most pools. Their threads are ended without the event, and call this as they close (router.ts).
    else Reflect.set(globalThis, Symbol.for('actorlog.keep'), () => first.keep())
  }
  return modules.load(name)
}

/**
 * An export of the package, such as `actors`. The thread may be the user's own, which gets no timer, listener or global
 * from us. So its code is stored at once, and has only the functions that ran while it was loaded.
 */
export function loadExport(name: string): Exports {
  modules ??= new BundledModules(folder, 'library', { keepsAtOnce: true })
  return modules.load(name)
}

/** `import(url)` for the bundle's modules. */
export async function importModule(url: string | URL): Promise<unknown> {
  const href = String(url)
  const path = href.startsWith('file:') ? fileURLToPath(href) : undefined
  if (path !== undefined && dirname(path) === folder) {
    const name = basename(path, '.js')
    return modules?.load(name) ?? requireFile(join(folder, 'code', `${name}.js`))
  }
  try {
    return await import(href)
  } catch (error) {
    // Jest runs us in a context of its own, where only `require` loads modules.
    if (runInThisContext('Object') === Object) throw error
    return requireFile(path ?? href)
  }
}
