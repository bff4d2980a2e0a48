// The errors of a response are found with their subject, and records are left alone.
import { EMPTY_IMAGE } from '@actorlog/metadata'
import t from 'tap'
import { responseErrors } from './response-errors.ts'

t.test('an error has the topic of its entry, and the group of its request', async (t) => {
  const partitions = [{ errorCode: 0 }, { errorCode: 25 }]
  t.match(responseErrors({ groupId: 'g' }, { topics: [{ name: 'a', partitions }] }, EMPTY_IMAGE), [
    { errorCode: 25, topic: 'a', group: 'g', transactionalId: undefined },
  ])
})

t.test('the records of a response are not looked at', async (t) => {
  const part = Object.assign(new Uint8Array(8), { errorCode: 1 })
  const response = { responses: [{ partitions: [{ errorCode: 0, records: [part] }] }] }
  t.same(responseErrors({}, response, EMPTY_IMAGE), [])
})

t.test(
  'a refused coordinator names its key, and a refused acknowledgement is an error',
  async (t) => {
    const coordinators = [{ key: 'checkout', errorCode: 53 }]
    t.match(responseErrors({ keyType: 0, key: 'g' }, { errorCode: 30 }, EMPTY_IMAGE), [
      { group: 'g' },
    ])
    t.match(responseErrors({ keyType: 1 }, { coordinators }, EMPTY_IMAGE), [
      { transactionalId: 'checkout' },
    ])
    const partitions = [{ errorCode: 0, acknowledgeErrorCode: 121 }]
    t.match(responseErrors({}, { responses: [{ partitions }] }, EMPTY_IMAGE), [{ errorCode: 121 }])
  },
)
