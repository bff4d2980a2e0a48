// The relay of stdout loses nothing, and ends although the pipe stays open.
import { PassThrough, Writable } from 'node:stream'
import t from 'tap'
import { relayStdout } from './relay-stdout.ts'

t.test('all that was written is passed on, though another process keeps the pipe', async (t) => {
  const source = new PassThrough({ objectMode: true })
  const passed: string[] = []
  const slow = new Writable({
    highWaterMark: 1,
    write(chunk, _encoding, done) {
      passed.push(`${chunk}`)
      setImmediate(done)
    },
  })
  for (const text of ['a', 'b', 'c']) source.write(Buffer.from(text))
  const seen: Buffer[] = []
  await relayStdout(source, slow, (chunk) => seen.push(chunk), Promise.resolve())
  t.same([passed.join(''), seen.join(''), source.destroyed], ['abc', 'abc', true])
})
