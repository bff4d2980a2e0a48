import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { actor, type System } from 'actorlog/actors'
import { type WebSocket, WebSocketServer } from 'ws'
import { type Line, lines, room } from './room.js'

const sockets = new Map<string, WebSocket>()

/** The callback gets an error only if the socket closes, which stops its actor. */
const send = (id: string, data: object) =>
  new Promise((sent) => sockets.get(id)?.send(JSON.stringify(data), sent))

// It runs on the thread that has the sockets, so it needs no `module`.
const connection = actor('connection', {
  strict: true,
  // A client that reads too slowly loses lines, and does not slow down its room. `system.watch` reports each.
  mailbox: { capacity: 256, overflow: 'reject' },
  state: (place: string) => ({ place, hasHistory: false }),
  start({ place }) {
    this.subscribe(lines, place)
  },
  on: {
    async welcome(state, history: Line[]) {
      state.hasHistory = true
      await send(this.id, { history })
    },
    async hear({ hasHistory }, line: Line) {
      if (hasHistory) await send(this.id, line)
    },
  },
})

/** A client connects to `/ROOM?name=NAME`, gets the room's history, and then each line that anybody sends there. */
async function serve(system: System, socket: WebSocket, path: string) {
  const { pathname, searchParams } = new URL(path, 'ws://localhost')
  const who = searchParams.get('name') ?? 'guest'
  const place = system.actor(room, pathname.slice(1) || 'lobby')
  const closed = new Promise((resolve) => socket.once('close', resolve))
  const id = crypto.randomUUID()
  sockets.set(id, socket)
  try {
    await using guest = await system.spawn(connection, id, { input: place.id, worker: 0 })
    await place.ask.enter(guest)
    socket.on('message', (text) => {
      place.ask.say({ who, text: String(text) }).catch(({ code }) => {
        socket.send(JSON.stringify({ error: code }))
      })
    })
    socket.resume()
    await closed
  } finally {
    sockets.delete(id)
  }
}

export async function listen(system: System, port: number) {
  const server = new WebSocketServer({ host: '127.0.0.1', port, maxPayload: 4096, backlog: 4096 })
  const served = new Set<Promise<unknown>>()
  server.on('connection', (socket, { url = '/' }) => {
    // What the client sends waits until it has joined.
    socket.pause()
    socket.on('error', (error) => console.error(error.message))
    const done = serve(system, socket, url)
      .catch((error) => {
        console.error(error.message)
        socket.terminate()
      })
      .finally(() => served.delete(done))
    served.add(done)
  })
  await once(server, 'listening')
  return {
    url: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      server.close()
      for (const socket of server.clients) socket.close(1001)
      await Promise.all(served)
    },
  }
}
