// The sentences of facts.
import t from 'tap'
import type { Fact } from './fact.ts'
import { factText } from './fact-text.ts'

const text = (fact: object) => factText({ client: 'shop', group: 'billing', ...fact } as Fact)

t.test('a cause agrees with the number of records', async (t) => {
  for (const cause of ['retention', 'delete-records', 'open-transaction', 'stopped-fetching']) {
    const fact = { kind: 'unread-records', topic: 'orders', cause }
    t.match(text({ ...fact, records: 1 }), /^1 record (?!.* the(m|y|ir)\b).* it\b/)
    t.match(text({ ...fact, records: 2 }), /^2 records .* the(m|y)\b/)
  }
})

t.test('two members with one client id are told apart', async (t) => {
  const fact = { kind: 'no-partition', otherClient: 'shop' }
  t.equal(
    text(fact),
    'group "billing" gave no partition to two members, which are both client "shop"',
  )
  t.match(text({ ...fact, topic: 'orders' }), /its other member, also client "shop", got records/)
})

t.test('a refusal names an expired session only if the coordinator has said so', async (t) => {
  const fact = { kind: 'refused-request', api: 'Heartbeat', error: 'UNKNOWN_MEMBER_ID', times: 3 }
  t.match(text(fact), /UNKNOWN_MEMBER_ID: the group no longer has this member$/)
  t.match(
    text({ ...fact, removal: { cause: 'session-timeout', timeoutMs: 6_000 } }),
    /no heartbeat for 6 s$/,
  )
  t.match(
    text({ ...fact, removal: { cause: 'disconnected' } }),
    /removed: it had closed .* the timing fast/,
  )
  t.match(text({ ...fact, reason: 'fenced' }), /UNKNOWN_MEMBER_ID: fenced$/)
})
