// Which violations are printed as one.
import t from 'tap'
import type { ApplicationFinding } from '../checks/finding.ts'
import { groupedByCause } from './finding-groups.ts'

const spans = [1, 2].map((ms) => ({
  kind: 'crash-client',
  label: '',
  text: 'killed',
  fromMs: ms,
  toMs: ms,
}))
const at = (
  atMs: number,
  check: string,
  more: Partial<ApplicationFinding> = {},
): ApplicationFinding => ({
  ...{ check, severity: 'violation', blame: 'application', summary: '', count: 1 },
  ...{ story: [{ atMs, text: 'killed' }], ...more },
})
const sizes = (...findings: ApplicationFinding[]) =>
  groupedByCause({ findings, spans }).map(({ length }) => length)
const row = at(1, 'output-missing', { cause: 'commit-first' })
const sum = (atMs: number) => at(atMs, 'total-wrong', { cause: 'done-first' })

t.test('the same damage by one fault, or at one record, is one violation', async (t) => {
  t.same(sizes(row, sum(1)), [2])
  t.same(sizes(row, sum(2), sum(1)), [3])
  const record = { label: 'key "7"', topic: 'orders', partition: 0 }
  t.same(
    sizes(at(8, 'application-failed', { record }), at(9, 'consumer-livelocked', { record })),
    [2],
  )
})

t.test('another damage, fault or application is another violation', async (t) => {
  t.same(sizes(row, at(1, 'total-wrong', { cause: 'delivered-again' })), [1, 1])
  t.same(sizes(row, at(2, 'output-missing', { cause: 'store-error' })), [1, 1])
  t.same(sizes(row, { ...row, application: 'audit' }, { ...row, severity: 'note' }), [1, 1, 1])
})
