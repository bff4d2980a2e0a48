// The lines that are written and read by hand are those of JSON, as earlier releases write and read them.

import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import t from 'tap'
import { recordLine, usualRecord } from './snapshot-line.ts'

t.test(
  'a line is the JSON of its record, and is read as that record or left to JSON',
  async (t) => {
    const bytes = fc.option(fc.base64String())
    const records = fc.record(
      {
        topic: fc.stringMatching(/^[\w.-]{1,9}$/),
        partition: fc.nat(),
        timestamp: fc.option(fc.maxSafeNat(), { nil: undefined }),
        key: bytes,
        value: bytes,
        headers: fc.array(fc.tuple(fc.oneof(fc.string(), fc.string({ unit: 'binary' })), bytes), {
          maxLength: 2,
        }),
      },
      { noNullPrototype: true },
    )
    let usual = 0
    const property = fc.property(records, (record) => {
      const read = usualRecord(JSON.stringify(record))
      if (read !== undefined) usual += 1
      return (
        recordLine(record) === `${JSON.stringify(record)}\n` &&
        isDeepStrictEqual(read ?? record, record)
      )
    })
    await fc.assert(property, { numRuns: 300 })
    t.ok(usual > 20)
  },
)

t.test('a line with damaged base64 is left to the full check', (t) => {
  for (const bad of ['YQ=', 'Y=Q=', 'Y!Q=']) {
    const record = { topic: 't', partition: 0, key: null, value: null, headers: [] }
    for (const damage of [{ key: bad }, { value: bad }, { headers: [['h', bad]] }])
      t.equal(usualRecord(JSON.stringify({ ...record, ...damage })), undefined)
  }
  t.end()
})
