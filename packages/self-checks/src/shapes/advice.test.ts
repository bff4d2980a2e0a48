// What a violation advises: following it must leave a service that is checked, and sound.
import t from 'tap'
import { run } from './fixtures/table-run.ts'

t.setTimeout(600_000)

t.test('no loss suggests ignoring its table', async (t) => {
  for (const [shape, step] of [
    ['tables=plain bug=early', 'crash-before-call'],
    ['tables=marks bug=marks-first', 'crash-after-call'],
    ['tables=counter bug=early', 'crash-before-call'],
  ] as const) {
    const { violations, text } = await run(shape, { step })
    t.ok(violations[0]?.table, shape)
    t.notMatch(text, /if that is meant/, shape)
    t.same(
      violations.flatMap(({ ignoreTables = [] }) => ignoreTables),
      [],
      shape,
    )
  }
})

t.test('doubles in the only table suggest an option that keeps its check for losses', async (t) => {
  const { violations } = await run('tables=plain bug=repeats')
  t.match(violations, [
    { ignoreTables: ['payments:count'], excuse: /check only that each input has a row/ },
  ])
  // The sum of that column is a check of its own.
  const ignore = ['payments:count', 'payments.amount']
  t.equal((await run('tables=plain bug=repeats', { ignore })).verdict, 'passed')
  const lossy = await run('tables=plain bug=early', { ignore, step: 'crash-before-call' })
  t.equal(lossy.verdict, 'violated')
})

t.test('a consumer without a group is not told only to start at the earliest offset', async (t) => {
  for (const output of ['tables=plain', 'tables=transfer', 'output=total']) {
    const shape = `hasGroup=false offsets=stored bug=starts-at-end ${output}`
    const { violations } = await run(shape, { step: 'crash-during-work' })
    t.match(violations[0]?.remedy, /has no group.*give it a group\.id.*store its position/, output)
  }
})
