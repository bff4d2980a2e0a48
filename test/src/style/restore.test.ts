// After `npm pack` at the root, the checkout has its own files again, and no edit is lost.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import { ROOT } from './repository.ts'

const { restoreCheckout } = await import(pathToFileURL(join(ROOT, '.ci/restore.mjs')).href)

const PACKED = {
  '.package.checkout.json': 'own',
  'package.json': 'packed',
  '.docs.checkout': { 'cli.md': 'own' },
  docs: { 'cli.md': 'packed' },
}

const textsIn = (folder: string) =>
  ['package.json', 'docs/cli.md'].map((path) => readFileSync(join(folder, path), 'utf8'))

t.test('a finished pack leaves only the files of the checkout', async (t) => {
  const root = t.testdir(PACKED)
  restoreCheckout('', { root, wasInterrupted: false })
  t.same(readdirSync(root).sort(), ['docs', 'package.json'])
  t.same(textsIn(root), ['own', 'own'])
})

t.test('after an interrupted pack, the replaced files are kept aside', async (t) => {
  const root = t.testdir(PACKED)
  const writes = t.capture(process.stderr, 'write')
  restoreCheckout('', { root })
  const [aside = ''] = readdirSync(root).filter((name) => name.startsWith('.'))
  t.same(textsIn(root), ['own', 'own'])
  t.same(textsIn(join(root, aside)), ['packed', 'packed'])
  t.ok(String(writes.args()).includes(aside), 'and their folder is named')
})
