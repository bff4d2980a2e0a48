// A socket reads into shared memory, as a broker's does for a large request.
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import t, { seededBytes } from 'tap'
import { readTarget } from './read-target.ts'

t.test('several reads arrive at their places in shared memory', async (t) => {
  const sent = Buffer.from(seededBytes(3_000))
  const server = createServer((socket) => socket.end(sent)).listen(0, '127.0.0.1')
  t.teardown(() => server.close())
  await once(server, 'listening')
  const memory = new Uint8Array(new SharedArrayBuffer(2 * sent.length))
  let received = 0
  const onread = {
    buffer: () => readTarget(memory.subarray(received, received + 1_000)),
    callback(length: number) {
      received += length
      return true
    },
  }
  const { port } = server.address() as AddressInfo
  await once(connect({ host: '127.0.0.1', port, onread }), 'close')
  t.ok(sent.equals(memory.subarray(0, received)))
})
