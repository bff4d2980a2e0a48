// Modules of a bundle, loaded by threads of one kind after each other: each `BundledModules` is such a thread.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import t from 'tap'
import { BundledModules } from './bundled-modules.ts'

const code = {
  'entry.js': `const other = require('./other.js')
exports.sum = (a, b) => other.plus(a, b)
exports.place = __filename`,
  'other.js': `require('./entry.js')
exports.plus = (a, b) => a + b
exports.join = require('node:path').join`,
}

const require = createRequire(import.meta.url)

/** The modules of a new thread, whose `require.cache` holds none of them. */
function newThread(folder: string): BundledModules {
  for (const name of Object.keys(code)) delete require.cache[join(folder, 'code', name)]
  return new BundledModules(folder, 'entry')
}

function keptFiles(folder: string): string[] {
  const [version = ''] = readdirSync(join(folder, 'kept'))
  const kind = join(folder, 'kept', version, 'entry')
  return readdirSync(kind).map((name) => join(kind, name))
}

t.test('modules run once, find each other, and know their addresses', async (t) => {
  const folder = t.testdir({ code })
  const modules = new BundledModules(folder, 'entry')
  const entry = modules.load('entry') as { [name: string]: (...given: unknown[]) => unknown }
  t.equal(entry['sum']?.(2, 3), 5)
  t.equal(modules.load('entry'), entry)
  t.equal(entry['place'], join(folder, 'code/entry.js'))
  t.equal(require(join(folder, 'code/other.js')), modules.load('other'), 'the same for Node')
  t.throws(() => modules.load('nothing'), { code: 'ENOENT' })
})

t.test('a module that Node has loaded is not run again', async (t) => {
  const folder = t.testdir({ code: { ...code, 'package.json': '{ "type": "commonjs" }' } })
  const entry = require(join(folder, 'code/entry.js'))
  t.equal(new BundledModules(folder, 'entry').load('entry'), entry)
})

t.test('what V8 compiled is kept for the next thread, unless it is damaged', async (t) => {
  const folder = t.testdir({ code })
  const run = (): BundledModules => {
    const modules = newThread(folder)
    t.match(modules.load('entry'), { sum: Function })
    return modules
  }
  run().keep()
  const files = keptFiles(folder)
  t.equal(files.length, 2, 'and no unfinished file')
  const contents = (): Buffer[] => files.map((file) => readFileSync(file))
  const first = contents()
  run().keep()
  t.same(contents(), first, 'nothing is written again')

  for (const [file, bytes] of files.map((file, at) => [file, first[at]] as const)) {
    const damaged = Buffer.from(bytes ?? [])
    damaged.writeUInt8(damaged.readUInt8(damaged.length >> 1) ^ 1, damaged.length >> 1)
    for (const wrong of [damaged, damaged.subarray(0, 3), new Uint8Array(0)]) {
      writeFileSync(file, wrong)
      run().keep()
      t.ok(readFileSync(file).length > 100, 'V8 would crash on it: compiled and kept anew')
    }
  }
})

t.test('other text is compiled anew, even when it is as long', async (t) => {
  const folder = t.testdir({ code })
  const modules = new BundledModules(folder, 'entry')
  modules.load('entry')
  modules.keep()
  const path = join(folder, 'code/other.js')
  writeFileSync(path, readFileSync(path, 'utf8').replace('a + b', 'a * b'))
  const entry = newThread(folder).load('entry') as Record<string, typeof Math.max>
  t.equal(entry['sum']?.(2, 3), 6)
})

t.test('where nothing may be written, modules run all the same', async (t) => {
  const folder = t.testdir({ code, kept: 'a file where a folder should be' })
  const modules = new BundledModules(folder, 'entry')
  t.match(modules.load('entry'), { sum: Function })
  t.doesNotThrow(() => modules.keep())
})
