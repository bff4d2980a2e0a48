// What `produce --transactional-id` says of its transaction when the input fails.

import { ActorlogError } from '@actorlog/client'
import t from 'tap'
import { Cutoff } from '../cutoff.ts'
import { errorJson } from '../output/error-report.ts'
import { sendTransaction } from './send-transaction.ts'

async function reportAfter(abort: () => Promise<void>): Promise<string> {
  const producer = { transaction: async () => ({ abort, flush: async () => {} }) }
  const next = () => Promise.reject(new Error('bad input'))
  const sending = { records: { [Symbol.asyncIterator]: () => ({ next }) }, closeInput: () => {} }
  const cutoff = new Cutoff({ interrupted: new AbortController().signal }, undefined)
  return await sendTransaction(producer as never, sending as never, cutoff, 1000).then(
    String,
    errorJson,
  )
}

t.test('the transaction is called aborted only if its abort succeeded', async (t) => {
  t.match(await reportAfter(async () => {}), /bad input.*the transaction is aborted/)
  const report = await reportAfter(() =>
    Promise.reject(new ActorlogError('TIMED_OUT', 'no response')),
  )
  t.match(report, /bad input.*not committed, but its abort failed \(no response\)/)
  t.notMatch(report, /is aborted/)
})
