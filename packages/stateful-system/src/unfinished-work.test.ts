// What the records in a processor's topic of dead letters stand for.

import { deadLetterHeaders } from '@actorlog/stateful-engine/handlers'
import t from 'tap'
import { unfinishedWork } from './unfinished-work.ts'

function stateOf(pairs: readonly (readonly [string, string])[]): string[] {
  const topic = 'intake-dead-letters'
  const headers = pairs.map(([key, value]) => ({ key, value }))
  const letter = { topic, partition: 0, offset: 0, key: 'a', value: '1', headers }
  const program = { type: 'processor', name: 'intake' } as const
  return unfinishedWork(program, (name) => (name === topic ? [letter] : [])).map((it) => it.state)
}

t.test('a letter for a handler that has thrown is a failure', async (t) => {
  const attempt = { handler: 'process', attempts: 3, error: new Error('no such tariff') }
  t.same(stateOf(deadLetterHeaders(attempt as never)), ['failed'])
})

t.test('a record that a handler has sent there itself is no failure', async (t) => {
  t.same(stateOf([]), ['refused'])
})
