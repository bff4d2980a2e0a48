// Connections that make a broker hold something and then go: slow readers, abandoned fetches, and broken frames.
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import type { Address } from '@actorlog/io-interfaces'
import { encodeRequest } from '@actorlog/protocol'
import { fetchApi } from '@actorlog/protocol/client'

const FETCH_BYTES = 16 * 1024 * 1024
/** Like Apache Kafka, a broker keeps a fetch until its wait is over, even if its client has gone. */
const ABANDONED_WAIT_MS = 2_000
const BROKEN = [Buffer.alloc(0), Buffer.from([0, 0, 1, 0, 0, 18]), Buffer.alloc(64, 0xff)]

/** Fetches partition 0 of each topic and stops reading at the first byte, so the responses wait in the broker. */
export async function slowReader(broker: Address, topics: readonly string[]): Promise<Socket> {
  const socket = open(broker)
  socket.write(Buffer.concat(topics.flatMap((topic) => fetchOf(topic))))
  await once(socket, 'readable')
  return socket
}

/** Reads the rest at last, or resets the connection. */
export async function endSlowReader(socket: Socket, reads: boolean): Promise<void> {
  if (socket.closed) return
  const closed = new Promise((resolve) => socket.once('close', resolve))
  if (reads) socket.end().resume()
  else socket.resetAndDestroy()
  await closed
}

/** Closes after nothing, half a frame, nonsense and a fetch that waits; resets during another. */
export async function breakConnections(broker: Address, topic: string): Promise<void> {
  for (const bytes of [...BROKEN, Buffer.concat(fetchOf(topic, ABANDONED_WAIT_MS))]) {
    const socket = open(broker)
    await new Promise((resolve) => socket.write(bytes, resolve))
    socket.destroy()
  }
  // When the first is answered, the second has arrived.
  const socket = open(broker)
  socket.write(Buffer.concat([...fetchOf('no-such-topic'), ...fetchOf(topic, ABANDONED_WAIT_MS)]))
  await once(socket, 'readable')
  socket.resetAndDestroy()
}

function open({ host, port }: Address): Socket {
  // The broker may end such a connection in any way.
  return connect(port, host).on('error', () => undefined)
}

/** With `maxWaitMs`, it asks for more than there is. */
function fetchOf(topic: string, maxWaitMs = 0): readonly Uint8Array[] {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: FETCH_BYTES }]
  const request = { maxWaitMs, minBytes: FETCH_BYTES, topics: [{ topic, partitions }] }
  return encodeRequest(fetchApi, { apiVersion: 12, correlationId: 1, clientId: 'soak' }, request)
}
