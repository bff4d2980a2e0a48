// A worker runs a definition only if it is its module's export. Any other definition runs on the caller's thread.
import { symlinkSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { WITH_LINKS } from '@actorlog/assert/wine-limits'
import t, { type Test } from 'tap'
import { PlainSystem, type Ref } from '../index.ts'

const LIBRARY = new URL('../index.ts', import.meta.url)
const HEAD = `import { isActorThread } from '${LIBRARY}'; import { make, later } from '../make.mjs'
const module = new URL('../prod/till.mjs', import.meta.url)`
const FACTORY = `const make = (module, bank) => actor('till', { module, on: { pay() { return bank + ' on ' + this.worker } } })`
const MAKE = `import { actor } from '${LIBRARY}'
export ${FACTORY}
export const later = (module, bank) => Promise.resolve().then(() => make(module, bank))`
const COMMON_JS = `const { actor, isActorThread } = require(${JSON.stringify(fileURLToPath(LIBRARY))}); ${FACTORY}`
const REAL = `export const till = make(module, 'real')`

/** `prod/till.mjs` is the module. Each file begins with `HEAD`, unless it is CommonJS. */
async function project(t: Test, files: Record<string, string>) {
  const folders: Record<string, Record<string, string>> = {}
  for (const [path, code] of Object.entries(files)) {
    const [folder = '', name = ''] = path.split('/')
    const head = name.endsWith('.cjs') ? COMMON_JS : HEAD
    folders[folder] = { ...folders[folder], [name]: `${head}\n${code}` }
  }
  const root = t.testdir({ 'make.mjs': MAKE, ...folders })
  t.capture(process, 'emitWarning')
  const system = await PlainSystem.start({ workers: 1 })
  t.teardown(() => system.close())
  let count = 0
  return {
    root,
    load: (path: string, query = '') => import(`${pathToFileURL(join(root, path))}${query}`),
    async paidBy(definition: Parameters<PlainSystem['spawn']>[0]) {
      const till = await system.spawn(definition, `${count++}`, { input: undefined as never })
      return await (till as Ref<{ pay(): string }>).ask.pay()
    },
  }
}

for (const folder of ['src', 'dist', 'demo', 'test'])
  t.test(`a file with the module's name in ${folder}/ keeps its own definition`, async (t) => {
    const files = { 'prod/till.mjs': REAL, [`${folder}/till.mjs`]: REAL.replace('real', 'fake') }
    const { load, paidBy } = await project(t, files)
    t.equal(await paidBy((await load(`${folder}/till.mjs`)).till), 'fake on 0')
    t.equal(await paidBy((await load('prod/till.mjs')).till), 'real on 1')
  })

const FAKE = `export const fakes = isActorThread() ? [] : [make(module, 'fake')]`
for (const [title, code] of Object.entries({
  'before the export': `${FAKE}\n${REAL}`,
  'after the export': `${REAL}\n${FAKE}`,
}))
  t.test(`a module makes a second definition only on the main thread, ${title}`, async (t) => {
    const { load, paidBy } = await project(t, { 'prod/till.mjs': code })
    const { till, fakes } = await load('prod/till.mjs')
    t.same([await paidBy(fakes[0]), await paidBy(till)], ['fake on 0', 'real on 1'])
  })

t.test('a module spawns a second definition before it has made its export', async (t) => {
  const code = `import { PlainSystem } from '${LIBRARY}'
export let paid
if (!isActorThread()) {
  const system = await PlainSystem.start({ workers: 1 })
  paid = await (await system.spawn(make(module, 'fake'), 'a')).ask.pay()
  await system.close()
}
${REAL}`
  const { load } = await project(t, { 'prod/till.mjs': code })
  t.equal((await load('prod/till.mjs')).paid, 'fake on 0')
})

t.test('a loop has a further turn on the main thread', async (t) => {
  const code = `export const all = (isActorThread() ? ['real'] : ['fake', 'real']).map((bank) => make(module, bank))
export const till = all.at(-1)`
  const { load, paidBy } = await project(t, { 'prod/till.mjs': code })
  t.equal(await paidBy((await load('prod/till.mjs')).all[0]), 'fake on 0')
})

t.test('a factory defines in a callback, for a module that passes its export on', async (t) => {
  const { load, paidBy } = await project(t, {
    'prod/till.mjs': `export * from './inner.mjs'`,
    'prod/inner.mjs': `export const till = await later(module, 'real')`,
    'test/till.mjs': `export const fake = () => later(module, 'fake')`,
  })
  t.equal(await paidBy(await (await load('test/till.mjs')).fake()), 'fake on 0')
  t.equal(await paidBy((await load('prod/till.mjs')).till), 'real on 1')
})

t.test('a query makes another module, unless `module` has it too', async (t) => {
  const bank = `new URL(import.meta.url).search`
  const { load, paidBy } = await project(t, {
    'prod/till.mjs': `export const till = make(module, ${bank})`,
    'prod/own.mjs': `export const till = make(import.meta.url, ${bank})`,
  })
  t.equal(await paidBy((await load('prod/till.mjs', '?fake')).till), '?fake on 0')
  t.equal(await paidBy((await load('prod/own.mjs', '?eu')).till), '?eu on 1')
})

t.test('`module` may lead through a link', { ...WITH_LINKS }, async (t) => {
  const code = `export const till = make(new URL('../link/till.mjs', import.meta.url), 'real')`
  const { root, load, paidBy } = await project(t, { 'prod/till.mjs': code })
  symlinkSync(join(root, 'prod'), join(root, 'link'), 'junction')
  t.equal(await paidBy((await load('prod/till.mjs')).till), 'real on 1')
})

t.test('CommonJS has its export in each run, and no other definition', async (t) => {
  const { root, paidBy } = await project(t, {
    'prod/till.cjs': `exports.withBank = (bank) => make(__filename, bank)
exports.till = make(__filename, 'real')
if (!isActorThread()) exports.fakes = [make(__filename, 'fake')]`,
  })
  const require = createRequire(import.meta.url)
  const path = require.resolve(join(root, 'prod/till.cjs'))
  for (const run of ['first', 'second']) {
    const { till, fakes, withBank } = require(path)
    t.same(
      [await paidBy(withBank('fake')), await paidBy(fakes[0]), await paidBy(till)],
      ['fake on 0', 'fake on 0', 'real on 1'],
      run,
    )
    delete require.cache[path]
  }
})

t.test('the export is known after an import that has failed behind it', async (t) => {
  const { root, load, paidBy } = await project(t, {
    'prod/till.mjs': `import { createRequire } from 'node:module'
export const { till } = createRequire(import.meta.url)('./inner.cjs')`,
    'prod/inner.cjs': `exports.till = make(require.resolve('./till.mjs'), 'real')
if (isActorThread() && !require('node:fs').existsSync(__dirname + '/database')) throw new Error('no database')`,
  })
  const { till } = await load('prod/till.mjs')
  await t.rejects(paidBy(till), { code: 'ACTOR_NOT_LOADABLE' })
  writeFileSync(join(root, 'prod/database'), '')
  t.equal(await paidBy(till), 'real on 1')
})
