// A snapshot that was edited by hand is refused with the line and the cause.
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import t, { type Test } from 'tap'
import { readRecords } from './snapshot-file.ts'

function read(t: Test, version: unknown, topic: string) {
  const topics = [{ name: 'orders', partitions: 1, replicas: 1, config: {} }]
  const lines = [
    { format: 'actorlog-snapshot', version, savedAt: '2026-01-02T03:04:05.000Z', topics },
    { topic, partition: 0, key: null, value: null, headers: [] },
  ]
  const file = gzipSync(lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
  return readRecords(join(t.testdir({ file }), 'file')).next()
}

t.test('only a greater number is a newer version', async (t) => {
  await t.rejects(read(t, 2, 'orders'), { code: 'NEWER_FORMAT' })
  for (const version of ['1', 0])
    await t.rejects(read(t, version, 'orders'), { message: /line 1: version is not what/ })
})

t.test('a record of a topic that is not listed names it', async (t) => {
  await t.rejects(read(t, 1, 'Orders '), { message: /line 2: .* no partition 0 of "Orders "$/ })
})
