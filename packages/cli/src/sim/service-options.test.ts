// The words of `--role` and `--ignore-table`.
import t from 'tap'
import { declaredRoles, withServiceFlags } from './service-options.ts'

t.test('one --ignore-table may name several tables', async (t) => {
  const none = { service: [], stored: [], total: [], receiver: [], header: [], accept: [] }
  const { ignoreTables } = withServiceFlags({}, { ...none, ignoreTable: ['a,b.c', 'd:count'] })
  t.same(ignoreTables, ['a', 'b.c', 'd:count'])
})

t.test('one --role may name several outputs', async (t) => {
  t.same(declaredRoles({ role: ['heartbeats,metrics=notice', 'table:a,b=dead-letters'] }), {
    heartbeats: 'notice',
    metrics: 'notice',
    'table:a,b': 'dead-letters',
  })
  t.throws(() => declaredRoles({ role: ['heartbeats,=notice'] }), /--role takes the name/)
})
