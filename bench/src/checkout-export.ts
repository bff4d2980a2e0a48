// An export of the package in this or another checkout, whose files may lie elsewhere.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** The URL of the package's folder in this checkout. */
export const OWN_LIBRARY: string = new URL('..', import.meta.resolve('actorlog')).href

/** The same in another checkout. */
export function libraryOf(checkout: string): string {
  return pathToFileURL(join(checkout, 'packages/actorlog')).href
}

/** The URL of the module `name`, such as `actorlog/actors`. `library` is the URL of the package's folder. */
export function exportUrl(library: string, name: string): string {
  const { href } = pathToFileURL(createRequire(`${library}/`).resolve(name))
  // A checkout exports its source, or in 0.10.0 its compiled modules. Users get the bundle, which loads much faster.
  return href.replace(/\/(?:src|dist)\/([\w-]+)\.[jt]s$/, '/dist/bundle/$1.mjs')
}
