// Lines are joined, and none is kept back.
import { Writable } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import t from 'tap'
import { BatchedOutput } from './batched-output.ts'

function start() {
  const writes: string[] = []
  const callbacks: (() => void)[] = []
  const write = (chunk: Buffer, _: unknown, done: () => void) => {
    writes.push(String(chunk))
    callbacks.push(done)
  }
  return { writes, callbacks, output: new BatchedOutput(new Writable({ write })) }
}

t.test('the lines of one turn are one write, which needs no further line', async (t) => {
  const { writes, output } = start()
  t.same([output.add('ä\n'), output.add(Buffer.from('b\n'))], [undefined, undefined])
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
  await output.flush()
  t.equal(writes[1], 'last')
})
