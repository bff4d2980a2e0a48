// The rules of columns that the simulated services do not write.
import t from 'tap'
import type { Addend } from '../facts/totals.ts'
import { allows, type Field, ruleOf } from './column-rules.ts'
import type { TableSurvey } from './survey.ts'

t.test('an offset or a partition may be that of another record with the same id', async (t) => {
  const survey: TableSurvey = {
    table: { dialect: 'sqlite', name: 'payments', columns: [] },
    ...{ rows: [], formerRows: [], changedRows: [], justChangedRows: [], firstLooks: new Map() },
    ...{ changed: [], justChanged: [], changedLook: 0, sums: undefined, startSums: [] },
  }
  const first = [1, 2, 3, 4, 5, 6].map((offset) => ({
    id: `o-${offset}`,
    cells: [String(offset), String(offset % 2)],
    input: { located: { partition: offset % 2, record: { offset } } } as Addend,
  }))
  for (const at of [0, 1]) {
    const field: Field = {
      name: 'n',
      type: 'number',
      isGenerated: false,
      valueIn: (it) => it[at] ?? null,
    }
    const rule = ruleOf(field, survey, first, [], [])
    t.same(
      ['0', '40', '-1', null].filter((it) => allows(rule, it, first[0]?.input)),
      ['0', '40'],
    )
  }
})
