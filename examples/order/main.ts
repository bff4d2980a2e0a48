import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { order } from './order.ts'

const cluster = await Cluster.start() // or: await Cluster.connect('kafka-1:9092')
const system = await System.start({ workers: 1, cluster })
await system.run(order)

const run = system.workflow(order, 'o-1')
await run.start({ id: 'cart-1', regretMs: 100 })
await run.signal('review', true)
console.log(await run.result())

await system.close()
await cluster.close()
