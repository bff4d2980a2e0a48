// C79: for each rule, steps that break it and similar steps that do not.
import t from 'tap'
import type { CommittedLog } from '../logs/committed-log.ts'
import { checkSeeks, partitionsOwed, type SeekStep } from './c79-sought-records.ts'

function logOf(topicId: string, isDeleted: boolean): CommittedLog {
  const records = [0, 1, 2].map((offset) => {
    return { offset, key: '', value: `${topicId}${offset}`, status: 'plain', atUs: 0 } as const
  })
  return { topic: 'prices', topicId, partition: 0, startOffset: 0, isDeleted, records }
}

const logs = [logOf('old', true), logOf('new', false)]
const at = { atUs: 0, partition: 0 }
const seek = (offset: number, ...gone: string[]): SeekStep => ({
  ...at,
  type: 'seek',
  offset,
  gone,
})
const reset: SeekStep = { ...at, type: 'reset', offset: 0, deleted: ['old'] }
const got = (topicId: string, offset: number, isPaused = false): SeekStep => {
  return { ...at, type: 'record', offset, value: `${topicId}${offset}`, isPaused }
}
const found = (...steps: SeekStep[]) => checkSeeks({ steps, logs }).map((it) => it.sentence)

t.test('records follow the seek, in one topic, and never in a pause', async (t) => {
  t.same(found(seek(1), got('new', 1), got('new', 2), seek(0), got('new', 0)), [])
  t.match(found(seek(1), got('new', 0)), [/at 0 in place of offset 1/])
  t.match(found(seek(0), got('new', 0), got('new', 2)), [/at 2 in place of offset 1/])
  t.match(found(seek(0), got('new', 0, true)), [/while it was paused/])
  t.match(found(seek(0), got('old', 0), got('new', 1)), [/not in the topic/])
  t.match(found(seek(0, 'old'), got('old', 0)), [/not in the topic/])
})

t.test('only the deletion of a topic that the seek may have meant resets it', async (t) => {
  t.same(found(seek(1), got('old', 1), reset, got('new', 0)), [])
  t.match(found(seek(1, 'old'), reset, got('new', 0)), [/was reset from 1 to 0/])
})

t.test('the rest of the present topic is owed', async (t) => {
  const owed = (...steps: SeekStep[]) => partitionsOwed({ steps, logs })
  t.same(owed(seek(2)), [0])
  t.same(owed(seek(2), got('new', 2)), [])
  t.same(owed(seek(2), got('old', 2)), [0])
})
