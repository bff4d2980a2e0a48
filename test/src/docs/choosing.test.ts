// The package's README repeats the table for choosing a way, with paths in place of links.
import t from 'tap'
import { pages } from './pages.ts'

function tableIn(readme: string): string {
  const prose = pages().find(({ path }) => path === readme)?.prose ?? ''
  return /^\| Your tests use today .*?\n\n/ms.exec(prose)?.[0] ?? `${readme} has no table`
}

t.test('both READMEs have the same table for choosing', async (t) => {
  const withPaths = tableIn('README.md').replace(/\[[^\]]*\]\(([^)#]*)[^)]*\)/g, '`$1`')
  t.equal(tableIn('packages/actorlog/README.md'), withPaths)
})
