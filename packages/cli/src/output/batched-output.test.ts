// Lines are joined, and none is kept back.
import { Writable } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import t from 'tap'
import { BatchedOutput } from './batched-output.ts'

function start() {
  const writes: string[] = []
  const callbacks: ((error?: Error) => void)[] = []
  const write = (chunk: Buffer, _: unknown, done: () => void) => {
    writes.push(String(chunk))
    callbacks.push(done)
  }
  const stream = new Writable({ write }).on('error', () => {})
  return { writes, callbacks, output: new BatchedOutput(stream) }
}

t.test('the lines of one turn are one write, which needs no further line', async (t) => {
  const { writes, output } = start()
  t.same([output.add('ä\n'), output.add([Buffer.from('b'), '\n'])], [undefined, undefined])
  await turn()
  t.same(writes, ['ä\nb\n'])
})

t.test('a full batch waits for a slow reader', async (t) => {
  const { writes, callbacks, output } = start()
  let hasGoneOn = false
  const added = output.add('x'.repeat(100_000))?.then(() => (hasGoneOn = true))
  await turn()
  t.same([writes.length, hasGoneOn], [1, false])
  callbacks[0]?.()
  await added
  void output.add('last')
  const flushed = output.flush()
  callbacks[1]?.()
  await flushed
  t.equal(writes[1], 'last')
})

t.test('a flush waits even for a short line, and fails with its write', async (t) => {
  const { callbacks, output } = start()
  void output.add('short')
  const flushed = output.flush()
  t.equal(await Promise.race([flushed, turn('waiting')]), 'waiting')
  callbacks[0]?.(new Error('EPIPE'))
  await t.rejects(flushed, { message: 'EPIPE' })
})

t.test('lines of any size keep their bytes, however late the stream reads them', async (t) => {
  const sizes = [1, 20_000, 90_000, 0, 7, 400_000, ...Array<number>(50).fill(3_000)]
  const lines = sizes.map((size, at) => `${'€'.repeat(size)}${at}`)
  for (const isAwaited of [true, false]) {
    let text = ''
    const write = (chunk: Buffer, _: unknown, done: () => void) =>
      setImmediate(() => {
        text += chunk
        done()
      })
    const output = new BatchedOutput(new Writable({ write }))
    for (const line of lines) {
      const writing = output.add([line, Buffer.from(line)])
      if (isAwaited) await writing
    }
    await output.flush()
    t.ok(text === lines.map((it) => it + it).join(''))
  }
})
