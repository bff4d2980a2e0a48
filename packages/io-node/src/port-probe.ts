// Notices a program that already answers on a port. Linux refuses to bind such a port. macOS and Windows let
// 127.0.0.1 be bound beside another program's wildcard address, and the other way round, so there the bind alone
// would take that program's clients, or leave ours with it.

import { lookup } from 'node:dns/promises'
import { connect } from 'node:net'

/** This machine accepts or refuses at once, unless a firewall or a full backlog drops the attempt. */
const SILENCE_MS = 1000

/** The addresses to try for a host that stands for several. An empty host is Node's for all addresses. */
const LOOPBACKS = new Map([
  ['localhost', ['127.0.0.1', '::1']],
  ['', ['127.0.0.1', '::1']],
  ['::', ['127.0.0.1', '::1']],
  ['0.0.0.0', ['127.0.0.1']],
])

/**
 * To be called before each bind. Rejects as `listen` does, with EADDRINUSE, if a program accepts connections there.
 * Everything else is left to the bind: port 0, an unknown host, an address of another machine, and silence.
 */
export async function expectNoListener(host: string, port: number): Promise<void> {
  if (port === 0) return
  const addresses = LOOPBACKS.get(host) ?? (await resolved(host))
  const answers = await Promise.all(addresses.map((address) => accepts(address, port)))
  const address = addresses[answers.indexOf(true)]
  if (address === undefined) return
  const error = new Error(`listen EADDRINUSE: address already in use ${address}:${port}`)
  throw Object.assign(error, { code: 'EADDRINUSE', syscall: 'listen', address, port })
}

/** The address that `listen` takes for a host. */
function resolved(host: string): Promise<string[]> {
  return lookup(host).then(
    ({ address }) => LOOPBACKS.get(address) ?? [address],
    () => [],
  )
}

function accepts(address: string, port: number): Promise<boolean> {
  // Only an address of this machine can be the local one, so nothing is ever sent to another machine.
  const socket = connect({ host: address, port, localAddress: address })
  // A thread that was busy runs its timers before it learns of the connection.
  const timer = setTimeout(() => setImmediate(() => socket.destroy()), SILENCE_MS)
  let isAccepted = false
  socket.on('error', (error: NodeJS.ErrnoException) => {
    // The program has accepted the connection and dropped it, before this thread learned of either.
    isAccepted ||= error.code === 'ECONNRESET'
  })
  socket.once('connect', () => {
    // If the system gives the socket this very port, TCP connects it to itself. A reset frees the port at once.
    isAccepted = socket.localPort !== port
    if (isAccepted) socket.destroy()
    else socket.resetAndDestroy()
  })
  return new Promise((resolve) =>
    socket.once('close', () => {
      clearTimeout(timer)
      resolve(isAccepted)
    }),
  )
}
