// The library of a built checkout, which need not be this one.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** What `actorlog` and `actorlog/actors` export. */
export type Product = typeof import('actorlog') & typeof import('actorlog/actors')

/** `path` is relative to the folder `packages`. */
export function importFrom<Module>(checkout: string, path: string): Promise<Module> {
  return import(pathToFileURL(join(checkout, 'packages', path)).href)
}

export async function loadProduct(checkout: string): Promise<Product> {
  return {
    ...(await importFrom<typeof import('actorlog')>(checkout, 'actorlog/dist/index.js')),
    ...(await importFrom<typeof import('actorlog/actors')>(
      checkout,
      'actorlog/dist/library/actors/index.js',
    )),
  }
}
