// What is remembered of the sockets of a broker that lives long.
import type { Address, ListenerEvents, Socket, Sockets } from '@actorlog/io-interfaces'
import t from 'tap'
import { OwnedSockets } from './owned-sockets.ts'

t.test('a client that was turned away is forgotten', (t) => {
  const remote: Address = { host: 'localhost', port: 1 }
  const destroyed: number[] = []
  let events: ListenerEvents | undefined
  const listen = (_: Address, heard: ListenerEvents) => {
    events = heard
    return { close: () => {} }
  }
  const sockets = new OwnedSockets({ listen } as Partial<Sockets> as Sockets)
  const accepted: Socket[] = []
  const ignored = () => {}
  sockets.listen(remote, {
    listening: ignored,
    failed: ignored,
    accepted: (socket) => accepted.push(socket),
  })
  for (const id of [0, 1]) {
    const socket = { remote, destroy: () => destroyed.push(id) } as Partial<Socket> as Socket
    events?.accepted(socket)
  }
  accepted[0]?.destroy()
  sockets.cut()
  t.same(destroyed, [0, 1], 'each is cut once')
  t.end()
})
