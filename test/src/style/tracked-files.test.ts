// The tests of style and of the manual see the project's files, and none that a user has left beside them.
import { execFileSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { trackedFiles } from './tracked-files.ts'
import { WITH_GIT } from './with-git.ts'

const OWN = ['.ci/run', 'README.md', 'examples/pytest/README.md', 'packages/docs/größe und zeit.md']
const CHECKOUT = {
  '.ci': { run: '' },
  'README.md': '',
  'actorlog-0.0.0.tgz': '',
  'actorlog-0.0.0-py3-none-any.whl': '',
  'library.mjs': '',
  shop: { 'README.md': '' },
  examples: {
    pytest: {
      'README.md': '',
      '.pytest_cache': { 'README.md': '' },
      env: { 'pyvenv.cfg': '', 'README.md': '' },
    },
  },
  packages: {
    docs: { 'größe und zeit.md': '', '._README.md': '' },
    removed: { dist: { 'index.js': '' }, node_modules: { 'README.md': '' } },
  },
}

function repositoryIn(folder: string, ...paths: string[]) {
  // A hook that runs the tests has variables that name its own repository.
  const env = Object.fromEntries(Object.entries(process.env).filter(([it]) => !/^GIT_/.test(it)))
  execFileSync('git', ['init', '--quiet'], { cwd: folder, env, stdio: 'pipe' })
  execFileSync('git', ['add', '--force', '--', ...paths], { cwd: folder, env, stdio: 'pipe' })
}

t.test("a copy without Git has the files of the project's folders", async (t) => {
  t.same(trackedFiles(t.testdir(CHECKOUT)), OWN)
})

t.test(
  'a clone has the files that Git tracks, wherever the others lie',
  { ...WITH_GIT },
  async (t) => {
    const root = t.testdir({
      ...CHECKOUT,
      'extra.txt': '',
      'gone.txt': '',
      test: { 'notes.md': '' },
    })
    repositoryIn(root, ...OWN, 'extra.txt', 'gone.txt')
    rmSync(join(root, 'gone.txt'))
    t.same(trackedFiles(root), [...OWN, 'extra.txt'].sort())
  },
)

t.test('a repository above a copy, or an empty one, is not asked', { ...WITH_GIT }, async (t) => {
  const outer = t.testdir({ copy: CHECKOUT })
  const root = join(outer, 'copy')
  repositoryIn(outer, 'copy/library.mjs')
  t.same(trackedFiles(root), OWN)
  repositoryIn(root)
  t.same(trackedFiles(root), OWN)
})
