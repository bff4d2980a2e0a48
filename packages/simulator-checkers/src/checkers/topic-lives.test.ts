// Topics that are deleted and recreated under the same name inherit nothing.
import t from 'tap'
import { lifeName, topicOf } from '../history/life-name.ts'
import type { AdminOperation, SettingsOperation } from '../history/operation.ts'
import { phantom } from './c06-phantom.ts'
import { ownSettings } from './c47-own-settings.ts'
import { earlyAnswer } from './c48-early-answer.ts'
import { isDamaged } from './excuses.ts'
import { called, polled, seen, sent } from './fixtures/by-hand.ts'

const [first, second] = [lifeName('orders', 1), lifeName('orders', 2)]

t.test('C06: a record sent to a deleted topic must not appear in its successor', async (t) => {
  const send = sent(0, 0, ['a'], { topic: first })
  const read = (topic: string) => phantom.check(seen([send, { ...polled(1, 0, ['a']), topic }]))
  t.same(read(first), [])
  t.match(read(second), [{ checker: 'C06', operations: [0, 1] }])
})

t.test('C47: a topic has exactly the configs it was created with', async (t) => {
  type Values = SettingsOperation['madeWith']
  const told = (madeWith: Values, values: Values) => {
    const { topic: _, partition: __, ...rest } = called(0)
    return { ...rest, f: 'settings', resource: second, madeWith, values } as const
  }
  const own = { 'retention.ms': '1000' }
  t.same(ownSettings.check(seen([told(own, own), told({}, {})])), [])
  t.match(ownSettings.check(seen([told({}, own)])), [{ checker: 'C47', operations: [0] }])
  t.equal(ownSettings.check(seen([told(own, {})])).length, 1)
  const request = { type: 'alterConfig', topic: 'orders', values: { 'retention.ms': '1000' } }
  const asked = { ...called(1), f: 'admin', api: 'IncrementalAlterConfigs', request, answer: null }
  t.same(ownSettings.check(seen([told({}, own), asked as never])), [], 'changed by another client')
})

t.test('excuses apply to topics by their name in the cluster', async (t) => {
  const excused = [{ topic: 'orders', partition: 0, fromOffset: 0, toOffset: 9, faults: ['F1'] }]
  const run = seen([], { excused })
  t.ok(isDamaged(run, { topic: second, partition: 0 }))
  t.notOk(isDamaged(run, { topic: second, partition: 1 }))
  t.equal(topicOf('orders'), 'orders')
})

t.test('C48: a created topic exists, and a deleted one does not', async (t) => {
  const asked = (index: number, api: string, request: AdminOperation['request']) => {
    const { topic: _, partition: __, ...rest } = called(index)
    return { ...rest, f: 'admin', api, request, answer: 'NONE' } as const
  }
  const [made, deleted] = [
    asked(0, 'CreateTopics', { topic: 'orders' }),
    asked(5, 'DeleteTopics', { topic: 'orders', topicId: 'a' }),
  ]
  const life = { topic: 'orders', topicId: 'a', fromUs: 400_000, untilUs: 5_300_000 }
  const run = (lives: readonly object[], also = {}, operations = [made, deleted]) =>
    earlyAnswer.check(seen(operations, { topicSpans: lives as never, ...also }))
  t.same(run([life]), [])
  t.match(run([{ ...life, fromUs: 600_000 }]), [{ checker: 'C48', operations: [0] }])
  t.match(run([{ ...life, untilUs: undefined }]), [{ checker: 'C48', operations: [5] }])
  t.same(run([{ ...life, untilUs: undefined, topicId: 'b' }]), [], 'its successor')
  t.same(run([], {}, [made, { ...deleted, calledAtUs: 1 }]), [], 'both were committed at once')
  const wiped = { fault: 'F1', kind: 'P13', where: 'broker-1', fromUs: 0, untilUs: 1 }
  t.same(run([], { faultSpans: [wiped] }), [], "the voters' disks were wiped")
  const power = { ...wiped, kind: 'P02' }
  t.equal(run([], { faultSpans: [power] }).length, 1, 'committed records survive a power loss')
})
