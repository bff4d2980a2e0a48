// The words of `--role`.
import t from 'tap'
import { declaredRoles } from './service-options.ts'

t.test('one --role may name several outputs', async (t) => {
  t.same(declaredRoles({ role: ['heartbeats,metrics=notice', 'table:a,b=dead-letters'] }), {
    heartbeats: 'notice',
    metrics: 'notice',
    'table:a,b': 'dead-letters',
  })
  t.throws(() => declaredRoles({ role: ['heartbeats,=notice'] }), /--role takes the name/)
})
