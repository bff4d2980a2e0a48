// Which calls count as the same, also between this release and the first one with entities.

import { decodeOutcome } from '@actorlog/stateful-engine/messages'
import type { Store, Stored } from '@actorlog/stateful-engine/program'
import t from 'tap'
import { Idempotency, type KeyedCall, keyedCallOf } from './idempotency.ts'

const KEY = 'k:ada\0req'

function opened(entry?: string) {
  const entries = new Map<string, Stored>(entry === undefined ? [] : [[KEY, { value: entry }]])
  const store = {
    get: (key: string) => entries.get(key),
    put: (key: string, stored: Stored) => entries.set(key, stored),
    range: () => [],
  }
  return { keys: new Idempotency(store as unknown as Store, 1000) }
}

const call = (...args: unknown[]) =>
  keyedCallOf('ada', { message: 'pay', args, idempotencyKey: 'req' }) as KeyedCall

t.test('equal arguments get the first answer, and others are refused', async (t) => {
  const { keys } = opened()
  keys.remember(call({ due: new Date(0), sum: 5, to: { a: 1, b: 2 } }), 'R5', 0, 1)
  const other = keys.recall(call({ due: new Date(0), sum: 5.5, to: { a: 1, b: 2 } }), 0)
  t.match(decodeOutcome(other ?? ''), { code: 'ACTOR_INVALID_ARGUMENT', outcome: 'not-written' })
  t.equal(keys.recall(call({ to: { b: 2, a: 1 }, sum: 5, due: new Date(0) }), 0), 'R5')
})

t.test('the fingerprints of the first release match', async (t) => {
  for (const [fingerprint, argument] of [
    [243353322, { amount: 5, note: 'é' }],
    [436718862, { list: [1n, 'x'], at: new Date(0) }],
  ] as const) {
    const { keys } = opened(`[${fingerprint},0,1000,1]R5`)
    t.equal(keys.recall(call(argument), 0), 'R5')
    t.match(decodeOutcome(keys.recall(call(7), 0) ?? ''), { outcome: 'unknown' })
  }
})
