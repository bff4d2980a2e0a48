// The names that users can import, as a list that a reviewer sees change. After a change that is
// meant: UPDATE=1 node test/src/style/exports.test.ts
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { env } from 'node:process'
import { WITH_COMPILER } from '@actorlog/assert/wine-limits'
import t from 'tap'
import { declarationsOf } from '../reference/compiler.ts'
import { ROOT, type Workspace, workspaces } from './repository.ts'

const SNAPSHOT = join(ROOT, 'test/golden/public-names.txt')

t.test('the public names are those of the list', async (t) => {
  const names = workspaces()
    .filter(({ manifest }) => manifest.private !== true)
    .flatMap(entryPoints)
    .flatMap(({ specifier, path }) => publicNames(path).map((name) => `${specifier} ${name}`))
  const text = `${names.join('\n')}\n`
  if (env['UPDATE'] === '1') writeFileSync(SNAPSHOT, text)
  const listed = new Set(readFileSync(SNAPSHOT, 'utf8').trim().split('\n'))
  const hint = 'UPDATE=1 node test/src/style/exports.test.ts writes the list anew'
  t.same(
    names.filter((name) => !listed.has(name)),
    [],
    `new names: ${hint}`,
  )
  t.same(
    [...listed].filter((name) => !names.includes(name)),
    [],
    `names that went: ${hint}`,
  )
})

t.test('whoever checks our types needs none of a browser', WITH_COMPILER, async (t) => {
  const declarations = declarationsOf('runtime')
  t.ok(declarations.size > 0)
  t.same(
    [...declarations.keys()].filter((path) => declarations.get(path)?.includes("from 'comlink'")),
    [],
  )
})

function entryPoints({ name, folder, manifest }: Workspace) {
  return Object.entries(manifest.exports ?? {}).map(([subpath, target]) => ({
    specifier: name + subpath.slice(1),
    path: join(ROOT, folder, target),
  }))
}

/** What an entry point exports: it re-exports by name, so its text is the list. */
function publicNames(path: string): string[] {
  const text = readFileSync(path, 'utf8').replace(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '')
  const lists = [...text.matchAll(/export (type )?\{([^}]*)\}/g)].flatMap(([, type, list]) =>
    (list ?? '')
      .split(',')
      .map((entry) => entry.trim())
      .filter((entry) => entry !== '')
      .map((entry) =>
        `${type ?? ''}${entry.replace(/^.* as /, '')}`.replace(/^type type /, 'type '),
      ),
  )
  const spaces = [...text.matchAll(/export \* as (\w+)/g)].map(([, name]) => `${name}.*`)
  const whole = [...text.matchAll(/export \* from '([^']+)'/g)].map(([, from]) => `* of ${from}`)
  const own = [
    ...text.matchAll(
      /export (?:declare |abstract |async )*(?:const|function\*?|class|interface|type) (\w+)/g,
    ),
  ]
  return [...lists, ...spaces, ...whole, ...own.map(([, name]) => name ?? '')].sort()
}
