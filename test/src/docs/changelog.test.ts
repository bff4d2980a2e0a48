// A reader of the changelog learns first what is new, then what can change unnoticed, and last what ends in an error.
import t from 'tap'
import { readSource } from '../style/repository.ts'

const NEWS_LINES_MAX = 10
const KINDS = ['Changes that can be silent', 'Changes that end in a clear error']

const releases = readSource('CHANGELOG.md')
  .text.split(/^## /m)
  .filter((section) => /^(Unreleased|\d+\.\d+\.\d+)/.test(section))

t.test('the changelog has releases', async (t) => {
  t.ok(releases.length > 0)
})

for (const release of releases) {
  const [beginning = '', ...kinds] = release.split(/^### /m)
  const [name, ...news] = beginning.split('\n').filter((line) => line.trim() !== '')

  t.test(`${name} begins with what is new`, async (t) => {
    t.ok(news.length > 0, 'it has news')
    t.same(news.slice(NEWS_LINES_MAX), [], `the news have at most ${NEWS_LINES_MAX} lines`)
    t.same(
      news.filter((line) => /^(- \*\*|#)/.test(line)),
      [],
      'each step stands below the heading of its kind',
    )
  })

  t.test(`${name} has the silent changes before those that end in an error`, async (t) => {
    t.same(
      kinds.map((kind) => kind.split('\n', 1)[0]),
      KINDS,
    )
  })
}
