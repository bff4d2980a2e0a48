// 10,000 cars, of which four have a problem. Which ones is chosen anew at each start.
import { randomInt } from 'node:crypto'
import { createInterface } from 'node:readline/promises'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { bill, depot } from './fleet.js'

const cluster = await Cluster.start({ brokers: 1 })
const system = await System.start({ cluster, workers: 3, console: true })
// Without a listener, the warnings would give the answers away.
system.watch(() => {})
await system.run(bill)

/** The cars of each worker thread. */
const carsOn = [[], [], []]
for (let number = 0; number < 100; number++) {
  const ref = await system.spawn(depot, `${number}`, { worker: 1 + (number % 3) })
  const ids = Array.from({ length: 100 }, (_, at) => `${100 * number + at}`)
  carsOn[number % 3].push(...(await ref.ask.open(ids)))
}
const anyOf = (cars) => cars[randomInt(cars.length)]
const [slow, flooded, looping] = carsOn.map(anyOf)
const unpaid = anyOf(carsOn[0])

const traffic = setInterval(() => {
  for (let count = 0; count < 20; count++) anyOf(anyOf(carsOn)).tell.drive(1)
  for (let count = 0; count < 50; count++) flooded.tell.locate()
  if (randomInt(10) === 0) slow.tell.upload()
}, 100)
slow.tell.upload()
looping.tell.plan(10, 0)
await system.entity(bill, unpaid.id).tell.charge(9.5)

console.log(`Find the four problems at ${system.consoleUrl}`)
console.log('Type "view" for the result of system.inspect(), or "answers" to end.')
for await (const line of createInterface({ input: process.stdin })) {
  if (line === 'view') console.log(JSON.stringify(await system.inspect({ top: 3 }), null, 2))
  if (line === 'answers') break
}
console.log(`An endless loop: car/${looping.id}`)
console.log(`A slow handler: car/${slow.id}`)
console.log(`A growing mailbox: car/${flooded.id}`)
console.log(`A blocked key: bill/${unpaid.id}`)

clearInterval(traffic)
await system.close({ timeout: '1s' })
await cluster.close()
process.stdin.unref()
