// What `logs` leaves out of a flood of events, and how it says so.
import { appendFileSync, statSync } from 'node:fs'
import type { HistoryEvent } from '@actorlog/broker'
import { streamHistory } from '@actorlog/http-api/testing'
import { changesFile, makeRunFolder } from '@actorlog/user-io/state-folder'
import t, { type Test } from 'tap'
import { ChangeLog } from './change-log.ts'
import { readChanges } from './change-reader.ts'
import { LogReader } from './log-reader.ts'

const deleted = (group: string): HistoryEvent => ({
  kind: 'group-deleted',
  group,
  timestamp: 1,
  lastTimestamp: 1,
})

function changeLog(t: Test) {
  const env = { ACTORLOG_HOME: t.testdir() }
  makeRunFolder(env)
  const path = changesFile(env, 'shop')
  const messages = () => readChanges(new LogReader(path)).map(({ line }) => line.message)
  return { path, messages, log: new ChangeLog(env, 'shop', (text) => t.fail(text)) }
}

t.test('changes that come too fast are counted, and a damaged line is named', async (t) => {
  const { log, path, messages } = changeLog(t)
  for (let at = 0; at < 1_000; at++) log.add(deleted(`g${at}`))
  log.flush()
  appendFileSync(path, '{"logBy\n')
  log.add(deleted('later'))
  log.flush()
  t.strictSame(messages().slice(199), [
    'deleted group "g199"',
    '800 events left out: they came too fast for the log',
    'events left out: a line is damaged',
    'deleted group "later"',
  ])
})

t.test('a full file is emptied', async (t) => {
  const { log, path, messages } = changeLog(t)
  for (let at = 0; at < 100; at++) log.add(deleted('g'.repeat(30_000)))
  log.flush()
  t.ok(statSync(path).size < 4 * 2 ** 20)
  t.equal(messages()[0], 'events left out: the file of the earlier changes was full')
})

t.test('a slow reader of the stream learns how many events it has missed', async (t) => {
  const listeners = new Set<(event: HistoryEvent) => void>()
  const history = {
    events: async () => ({ startedAt: 0, events: [deleted('past')], dropped: 7 }),
    onEvent(listener: (event: HistoryEvent) => void) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }
  const reading = new AbortController()
  const lines: object[] = []
  await streamHistory(history, { follow: 'true' }, reading.signal, async (line) => {
    if (lines.push(line) === 1)
      for (let at = 0; at < 10_005; at++) for (const tell of listeners) tell(deleted(`g${at}`))
    if (lines.length === 3) reading.abort()
  })
  t.match(
    [...lines.slice(0, 3), ...lines.slice(-2)],
    [
      { kind: 'omitted', events: 7 },
      { group: 'past' },
      { group: 'g0' },
      { group: 'g9999' },
      { kind: 'omitted', events: 5 },
    ],
  )
  t.equal(listeners.size, 0)
})
