// The checkers of share groups: for each a history that it must report, and similar ones that it must not.
import t from 'tap'
import type { Operation } from '../history/operation.ts'
import type { AcknowledgeOperation } from '../history/share-operations.ts'
import { noRedelivery } from './c54-no-redelivery.ts'
import { oneHolder } from './c55-one-holder.ts'
import { noneSkipped } from './c56-none-skipped.ts'
import { called, readAll, seen } from './fixtures/by-hand.ts'

const record = { topic: 'orders', partition: 0, offset: 0, value: 'a', deliveryCount: 1 }
const by = (index: number, client: number) => ({
  ...called(index),
  client,
  group: 'g',
  session: `${client}`,
})
const acquire = (index: number, client: number, also = {}): Operation => ({
  f: 'acquire',
  ...by(index, client),
  records: [record],
  lockMs: 30_000,
  ...also,
})
const acknowledge = (
  index: number,
  type: AcknowledgeOperation['records'][number]['type'],
  also = {},
): Operation => ({
  f: 'acknowledge',
  ...by(index, 1),
  records: [{ ...record, type }],
  ...also,
})

t.test('C54: a record is not acquired after a confirmed accept', async (t) => {
  const check = (between: Operation) =>
    noRedelivery.check(seen([acquire(0, 1), between, acquire(2, 2)]))
  t.match(check(acknowledge(1, 'accept')), [{ checker: 'C54', operations: [1, 2] }])
  t.same(check(acknowledge(1, 'release')), [])
  t.same(check(acknowledge(1, 'accept', { outcome: 'info' })), [])
})

t.test('C55: a record is not acquired while its lock lasts', async (t) => {
  const alive = acquire(3, 1, { records: [] })
  const check = (...operations: Operation[]) => oneHolder.check(seen(operations))
  t.match(check(acquire(0, 1), acquire(2, 2), alive), [{ checker: 'C55', operations: [0, 2] }])
  t.same(check(acquire(0, 1), acquire(2, 2)), [], 'the session may have ended')
  t.same(check(acquire(0, 1), acknowledge(1, 'release'), acquire(2, 2), alive), [])
  t.same(check(acquire(0, 1, { lockMs: 0 }), acquire(2, 2), alive), [])
})

t.test('C56: the start offset passes only finished records', async (t) => {
  const offsets = [{ topic: 'orders', partition: 0, startOffset: 1, lag: 0 }]
  const check = (...operations: Operation[]) =>
    noneSkipped.check(
      seen([...operations, { f: 'shareOffsets', ...by(9, 3), offsets }], {
        finalReads: [readAll(['a', 'b'])],
      }),
    )
  t.match(check(acquire(0, 1), acknowledge(1, 'release')), [{ checker: 'C56', offset: 0 }])
  t.same(check(acquire(0, 1), acknowledge(1, 'reject')), [])
  t.same(check(...[0, 1, 2, 3, 4].map((index) => acquire(index, 1))), [])
})
