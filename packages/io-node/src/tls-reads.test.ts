// Over TLS, whose reads take another way than those of TCP, no byte is lost or moved, however the receiver pauses.
import { connect } from 'node:tls'
import type { Socket } from '@actorlog/io-interfaces'
import t, { seededBytes } from 'tap'
import { newAuthority, serverCertificate } from './local-authority.ts'
import { NodeSockets } from './sockets.ts'

const authority = newAuthority()
const tls = { ...serverCertificate(authority, ['127.0.0.1']), clientAuth: 'none' } as const
const sent = seededBytes(1_000_003)

/** Reads into small, unaligned pieces of shared memory, and pauses after each. */
function readAll(socket: Socket, done: (bytes: Uint8Array) => void): void {
  const memory = new Uint8Array(new SharedArrayBuffer(2 * sent.length))
  let end = 0
  const received = (length: number): void => {
    end += length
    socket.pause()
    setImmediate(() => socket.resume())
  }
  socket.start(
    { buffer: () => memory.subarray(end, end + 10_001), received },
    { drained: () => {}, closed: () => done(memory.slice(0, end)) },
  )
}

for (const turns of [0, 20]) {
  t.test(`a receiver that starts after ${turns} turns gets every byte in order`, async (t) => {
    const got = await new Promise<Uint8Array>((resolve, reject) => {
      const startAfter = (left: number, socket: Socket): void => {
        if (left === 0) readAll(socket, resolve)
        else setImmediate(startAfter, left - 1, socket)
      }
      const listener = new NodeSockets().listen(
        { host: '127.0.0.1', port: 0, tls },
        {
          listening: (address) =>
            void connect({ ...address, ca: authority.cert })
              .end(sent)
              .resume(),
          failed: reject,
          accepted: (socket) => startAfter(turns, socket),
        },
      )
      t.teardown(() => listener.close())
    })
    t.ok(sent.equals(got))
  })
}
