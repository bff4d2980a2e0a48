// Loads a codec's library on first use: most brokers never decompress a batch, and startup time matters.
import { createRequire } from 'node:module'
import { type CodecName, CodecUnavailableError } from './codec.ts'

/** The module's exports, loaded now and synchronously. */
export function load<Exports>(module: string): Exports {
  return createRequire(import.meta.url)(module) as Exports
}

/** A function that returns what `start` makes of the library, once. It throws CodecUnavailableError if that fails. */
export function lazyLibrary<Library>(
  codec: CodecName,
  module: string,
  start: (module: string) => Library = load,
): () => Library {
  let library: Library | undefined
  return () => {
    try {
      library ??= start(module)
    } catch (error) {
      throw new CodecUnavailableError(codec, module, error)
    }
    return library
  }
}
