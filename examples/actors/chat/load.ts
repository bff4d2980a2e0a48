// Opens 2,000 sockets to 100 rooms, ends a worker thread, and shows that each room answers again.
import { once } from 'node:events'
import { System } from 'actorlog/actors'
import { listen } from './server.js'

const ROOMS = 100
const SOCKETS = 2000

const next = async (socket: WebSocket) => JSON.parse((await once(socket, 'message'))[0].data)

async function join(url: string, number: number) {
  const socket = new WebSocket(`${url}/room-${number % ROOMS}?name=user-${number}`)
  await next(socket)
  return socket
}

/** One member of each room says a line. Resolves with the number of sockets that have heard that of their own room. */
async function sayInEachRoom(sockets: WebSocket[], text: string) {
  const heard = Promise.all(sockets.map(next))
  for (const socket of sockets.slice(0, ROOMS)) socket.send(text)
  const isRight = (line: { who: string; text: string }, number: number) =>
    line.text === text && line.who === `user-${number % ROOMS}`
  return (await heard).filter(isRight).length
}

await using system = await System.start({ workers: 2 })
const restarted = Promise.withResolvers<void>()
using _ = system.watch((event) => {
  if (event.type === 'workerRestarted') restarted.resolve()
  else console.log('event', event.type)
})
{
  await using server = await listen(system, 0)
  const sockets = await Promise.all(
    Array.from({ length: SOCKETS }, (_, at) => join(server.url, at)),
  )
  console.log(await sayInEachRoom(sockets, 'hello'), 'sockets have heard their room')
  const { threads } = await system.inspect()
  console.log('actors by thread:', ...threads.map(({ actors }) => actors))
  await system.killWorker(1)
  await restarted.promise
  console.log(await sayInEachRoom(sockets, 'again'), 'sockets have heard their room again')
}
const { broadcasts, threads } = await system.inspect()
console.log(
  `left: ${threads[0]?.actors} connections, ${broadcasts[0]?.subscriptions} subscriptions`,
)
