// `produce` sends its records in batches, and still tells the outcome of each.

import type { RecordMetadata } from '@actorlog/client'
import t from 'tap'
import { Cutoff } from '../cutoff.ts'
import { errorJson } from '../output/error-report.ts'
import { type AddressedRecord, sendRecords } from './send-records.ts'

async function sent(given: readonly Partial<AddressedRecord>[]) {
  const batches: string[] = []
  const reported: unknown[] = []
  const sendBatch = async (topic: string, records: readonly unknown[]) => {
    batches.push(`${records.length} to ${topic}`)
    if (topic === 'refused') throw new Error('no such topic')
    return records.map(() => ({ topic }))
  }
  async function* records() {
    yield given.map((it, at) => ({
      topic: 'a',
      key: null,
      value: null,
      headers: [],
      line: at + 1,
      ...it,
    }))
  }
  const sending = {
    records: records(),
    closeInput: () => {},
    isInputIdle: () => false,
    acknowledged: async (placed: readonly RecordMetadata[]) => {
      reported.push(...placed.map(({ topic }) => topic))
    },
  }
  const cutoff = new Cutoff({ interrupted: new AbortController().signal }, undefined)
  const error = await sendRecords(
    { sendBatch, flush: async () => {} } as never,
    sending,
    cutoff,
  ).catch(errorJson)
  return { batches, reported, error }
}

t.test('a batch ends at the limit of unacknowledged records, and at another topic', async (t) => {
  const topics = [...Array<string>(2_500).fill('a'), 'b', 'b', 'a']
  t.same(await sent(topics.map((topic) => ({ topic }))), {
    batches: ['1000 to a', '1000 to a', '500 to a', '2 to b', '1 to a'],
    reported: topics,
    error: undefined,
  })
})

t.test('a batch that is refused as a whole counts each of its records', async (t) => {
  t.match(await sent([{}, { topic: 'refused' }, { topic: 'refused' }, {}]), {
    error: /first at line 2; 2 records written, 2 records refused/,
  })
})
