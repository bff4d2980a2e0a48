// An export of the package in this or another checkout, whose files may lie elsewhere.
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'

/** The URL of the module `name`, such as `actorlog/actors`. `library` is the URL of the package's folder. */
export function exportUrl(library: string, name: string): string {
  return pathToFileURL(createRequire(`${library}/`).resolve(name)).href
}
