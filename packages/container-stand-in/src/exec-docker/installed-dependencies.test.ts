// Which installed packages go into the image.
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { installedDependencies } from './installed-dependencies.ts'

const names = (...all: string[]): object => Object.fromEntries(all.map((it) => [it, '1']))

t.test('the image gets all that its platform needs, or nothing', async (t) => {
  const modules = join(realpathSync(mkdtempSync(join(tmpdir(), 'installed-'))), 'node_modules')
  t.teardown(() => rmSync(join(modules, '..'), { recursive: true }))
  const binaries = ['linux-x64-gnu', 'linux-x64-musl', 'linux-arm64-gnu', 'darwin-x64']
  for (const [path, manifest] of Object.entries({
    actorlog: { dependencies: names('@types/node', 'crc', 'which') },
    crc: {
      dependencies: names('which'),
      optionalDependencies: names(...binaries.map((it) => `crc-${it}`)),
    },
    'crc/node_modules/which': {},
    'crc-linux-x64-gnu': {},
    'crc-linux-x64-musl': {},
    which: {},
    unrelated: {},
  })) {
    mkdirSync(join(modules, path), { recursive: true })
    writeFileSync(join(modules, path, 'package.json'), JSON.stringify(manifest))
  }
  const expected = ['crc', 'which', 'crc/node_modules/which', 'crc-linux-x64-gnu']
  t.same(
    [...(installedDependencies(join(modules, 'actorlog'), 'x64') ?? [])],
    expected.map((it) => [`node_modules/${it}`, join(modules, it)]),
  )
  t.equal(installedDependencies(join(modules, 'actorlog'), 'arm64'), undefined)
})
