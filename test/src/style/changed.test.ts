// `npm test -- --changed` finds every changed file, and every package that the change can reach.
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import { ROOT } from './repository.ts'
import { WITH_GIT } from './with-git.ts'

const { changedFiles, reachedFolders } = await import(
  pathToFileURL(join(ROOT, '.ci/changed.mjs')).href
)

t.test(
  'a change reaches its package, the users of that package, and the tests of style',
  async (t) => {
    const manifests = new Map(
      Object.entries({
        'packages/bytes': { name: 'bytes' },
        'packages/bytes-more': { name: 'more' },
        'packages/records': { name: 'records', dependencies: { bytes: '1' } },
        runtime: { name: 'runtime', devDependencies: { records: '1' } },
        test: { name: 'test' },
      }),
    )
    const reached = (...files: string[]) => reachedFolders(files, manifests)
    t.same(reached('packages/bytes/src/a.ts'), [
      'packages/bytes',
      'packages/records',
      'runtime',
      'test',
    ])
    t.same(reached('packages/bytes-more/a.ts', 'runtime/a.ts'), [
      'packages/bytes-more',
      'runtime',
      'test',
    ])
    t.same(reached('README.md'), ['test'])
    t.same(reached('package-lock.json'), [...manifests.keys()])
    t.same(reached(), [])
  },
)

t.test(
  'the manifests of the checkout lead from a codec to the command line, and not back',
  async (t) => {
    t.ok(reachedFolders(['packages/records/src/index.ts']).includes('packages/actorlog'))
    t.ok(reachedFolders(['packages/actorlog/src/cli.ts']).includes('packages/cli'))
    t.notOk(reachedFolders(['packages/actorlog/src/cli.ts']).includes('packages/records'))
  },
)

t.test('the changed files are those since the branch has left its base', WITH_GIT, async (t) => {
  const folder = t.testdir({
    'kept.ts': '1',
    'edited.ts': '2',
    'old.ts': '3',
    '.gitignore': 'dist',
  })
  const settings = ['user.name=test', 'user.email=test@example.com', 'commit.gpgsign=false']
  const git = (...words: string[]) =>
    execFileSync('git', [...settings.flatMap((it) => ['-c', it]), ...words], {
      cwd: folder,
      stdio: 'pipe',
    })
  const write = (name: string) => writeFileSync(join(folder, name), name)
  const commit = () => git('add', '.') && git('commit', '-m', 'work')
  git('init', '-b', 'main')
  commit()
  git('branch', 'work')
  write('only-on-main.ts')
  commit()
  git('checkout', 'work')
  git('mv', 'old.ts', 'renamed.ts')
  commit()
  for (const name of ['edited.ts', 'new ü.ts', 'dist']) write(name)

  t.same(changedFiles(undefined, folder), {
    base: 'main',
    files: ['edited.ts', 'old.ts', 'renamed.ts', 'new ü.ts'],
  })
  t.same(changedFiles('HEAD', folder).files, ['edited.ts', 'new ü.ts'])
  t.throws(() => changedFiles('nowhere', folder), /--since/)
})
