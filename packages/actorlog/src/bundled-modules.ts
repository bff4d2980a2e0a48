// Loads a thread's modules from the bundle together with the code that V8 compiled for them in an earlier thread of
// the same kind, because reading and compiling them takes half of the startup time. Without cached code V8 compiles as
// usual.

import { createRequire, Module } from 'node:module'
import { join, sep } from 'node:path'
import { arch, pid, versions } from 'node:process'
import { Script } from 'node:vm'
import { threadId } from 'node:worker_threads'
import { crc32 } from 'node:zlib'
import { withFileBytes } from './scratch-bytes.ts'

// Taken now, as a user's test may replace them before a module is loaded on demand.
const { existsSync, mkdirSync, renameSync, writeFileSync } = process.getBuiltinModule('node:fs')

/**
 * Precedes the cached code: the checksums of the source it was compiled from, and of the code itself. V8 verifies
 * neither.
 */
const HEADER_BYTES = 8

/** The exports of a module, by name. */
export type Exports = Readonly<Record<string, unknown>>
type Run = (
  exports: Exports,
  require: (name: string) => unknown,
  module: { exports: Exports },
  filename: string,
  dirname: string,
) => void

const BEFORE = '(function (exports, require, module, __filename, __dirname) { '

/**
 * The modules of one thread, from `code/` in `folder`. They share `require.cache` with programs that import the
 * package, so each runs once, whoever loads it first. `kind` is the first module that the thread loads, as threads of
 * one kind run the same functions.
 */
export class BundledModules {
  readonly #folder: string
  readonly #kept: string
  readonly #require: NodeJS.Require
  readonly #compiled = new Map<string, { script: Script; checksum: number }>()
  readonly #keepsAtOnce: boolean
  /** How many modules are running their top level, each within the `require` of another. */
  #depth = 0

  /** With `keepsAtOnce`, new code is stored as soon as a module and all that it requires have run. */
  constructor(
    folder: string,
    kind: string,
    { keepsAtOnce = false }: { keepsAtOnce?: boolean } = {},
  ) {
    this.#keepsAtOnce = keepsAtOnce
    this.#folder = join(folder, 'code')
    this.#require = createRequire(join(this.#folder, `${kind}.js`))
    this.#kept = `${folder}/kept/${versions.v8}-${arch}/${kind}`
  }

  /** The exports of a module, which is executed on its first use. */
  load(name: string): Exports {
    // Chunks require each other hundreds of times, and `join` is slow before V8 has optimized it.
    const filename = `${this.#folder}${sep}${name}.js`
    const { cache } = this.#require
    const known = cache[filename]
    // `import` registers a module before it runs it.
    if (known !== undefined) return known.loaded ? known.exports : this.#require(filename)
    const run = this.#compile(name, filename).runInThisContext() as Run
    const module = Object.assign(new Module(filename), { filename, loaded: true })
    cache[filename] = module
    this.#depth += 1
    try {
      run(module.exports, this.#requireByName, module, filename, this.#folder)
    } catch (error) {
      delete cache[filename]
      throw error
    } finally {
      this.#depth -= 1
    }
    if (this.#keepsAtOnce && this.#depth === 0) this.keep()
    return module.exports
  }

  /** Stores newly compiled code. Failures, as in a read-only folder, are ignored. */
  keep(): void {
    const compiled = [...this.#compiled]
    this.#compiled.clear()
    for (const [name, { script, checksum }] of compiled) {
      const path = `${this.#kept}/${name}`
      const unfinished = `${path}.${pid}.${threadId}`
      // A package that `npm ci` has removed must not come back as a folder of cached code.
      if (!existsSync(this.#folder)) return
      try {
        mkdirSync(this.#kept, { recursive: true })
        const code = script.createCachedData()
        // Without a sync, since the checksum shows what a power cut has left unwritten.
        writeFileSync(unfinished, Buffer.concat([headerOf(checksum, code), code]))
        renameSync(unfinished, path)
      } catch {
        return
      }
    }
  }

  #compile(name: string, filename: string): Script {
    const read = (bytes: Buffer) => ({ source: bytes.toString('latin1'), checksum: crc32(bytes) })
    const { source, checksum } = withFileBytes(filename, read, { before: BEFORE, after: '\n})' })
    const options = { filename, columnOffset: -BEFORE.length }
    // V8 rejects cached code if its flags differ; what is stored then stays as it is.
    const cached = this.#withKeptCode(name, checksum, (cachedData) => {
      return new Script(source, { ...options, cachedData })
    })
    if (cached !== undefined) return cached
    const script = new Script(source, options)
    this.#compiled.set(name, { script, checksum })
    return script
  }

  #withKeptCode(name: string, checksum: number, use: (code: Buffer) => Script): Script | undefined {
    try {
      return withFileBytes(`${this.#kept}/${name}`, (kept) => {
        const code = kept.subarray(HEADER_BYTES)
        const isWhole = headerOf(checksum, code).equals(kept.subarray(0, HEADER_BYTES))
        return isWhole ? use(code) : undefined
      })
    } catch {
      return undefined
    }
  }

  readonly #requireByName = (name: string): unknown =>
    name.startsWith('./') ? this.load(name.slice(2, -3)) : this.#require(name)
}

function headerOf(sourceChecksum: number, code: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_BYTES)
  header.writeUInt32LE(sourceChecksum, 0)
  header.writeUInt32LE(crc32(code), 4)
  return header
}
