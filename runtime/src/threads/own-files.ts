// Threads start from files of this package, which a bundler does not take along.
import { existsSync } from 'node:fs'
import { ActorError } from '../errors.ts'

/** The URL that `locate` gives; throws if there is no such file. A bundle in CommonJS may have no URL at all. */
export function ownFile(locate: () => URL): URL {
  let cause: unknown
  try {
    const url = locate()
    if (existsSync(url)) return url
    cause = new Error(`${url} does not exist.`)
  } catch (error) {
    cause = error
  }
  throw new ActorError(
    'ACTOR_NOT_LOADABLE',
    'actorlog seems to be part of a bundle, but starts threads from its own files. Leave it outside the bundle (esbuild: --external:actorlog), and install it beside the bundle.',
    { cause },
  )
}
