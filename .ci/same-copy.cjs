// Part of the bundle, for a `require` that is not Node's own. After `jest.resetModules()`, a chunk that is loaded late
// would get a second copy of each chunk that it requires, whose code knows neither the refs nor the errors of the first.
// So a late load passes its copy's chunks on. That takes a global, since the reset has replaced this module too.

const LOADING = Symbol.for('actorlog.loadingChunks')
/** The modules by their files. Whichever copy is loaded first after a reset keeps all chunks until the next reset. */
const chunks = globalThis[LOADING] ?? new Map()

/**
 * Each chunk calls this function first, and gets the wrapper for its late loads. A chunk that has already run in this
 * copy gets undefined and the exports of that run, and skips its code.
 */
module.exports = (chunk, name) => {
  if (chunks.get(name)?.loaded) {
    chunk.exports = chunks.get(name).exports
    return undefined
  }
  chunks.set(name, chunk)
  return (load) => () => {
    const outer = globalThis[LOADING]
    globalThis[LOADING] = chunks
    try {
      return load()
    } finally {
      globalThis[LOADING] = outer
    }
  }
}
