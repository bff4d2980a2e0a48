// How commands and the console show the values that JSON and `inspect` would not.
import { RecordHeaders } from '@actorlog/client'
import t, { containing } from 'tap'
import { plainOf, valueText } from './entity-values.ts'

const at = Temporal.ZonedDateTime.from('2027-01-08T12:00:00.000000001[Europe/Berlin]')
const headers = new RecordHeaders([['tenant', Buffer.from('north')]])
const error = Object.assign(new Error('closed', { cause: new RangeError('late') }), { at })

t.test('as text', async (t) => {
  const state = { list: [at], byTime: new Map([[at, new Set([at])]]), headers, self: {} }
  state.self = state
  const time = `Temporal.ZonedDateTime ${at}`
  t.equal(
    valueText(state, { isOneLine: true }),
    `<ref *1> { list: [ ${time} ], byTime: Map(1) { ${time} => Set(1) { ${time} } }, headers: [ [ 'tenant', 'north' ] ], self: [Circular *1] }`,
  )
  t.match(valueText(error), containing(`at: ${time}`))
  t.match(valueText(error), containing('Error: closed\n    at '))
  t.equal(state.list[0], at, 'the value is unchanged')
})

t.test('as JSON', async (t) => {
  t.strictSame(plainOf({ at, headers, error, boxed: Object(1) }), {
    at: `${at}`,
    headers: { tenant: 'north' },
    error: { name: 'Error', message: 'closed', cause: 'RangeError: late', at: `${at}` },
    boxed: 1,
  })
})
