// node member.mjs BOOTSTRAP WORKERS: a process that runs both workflows, until it is killed.
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { cart } from './cart.js'
import { nightly } from './nightly.js'

const [bootstrap, workers] = process.argv.slice(2)
const cluster = await Cluster.connect(bootstrap, { onEvent: () => {} })
const system = await System.start({ workers: Number(workers), cluster })
system.watch((event) => {
  if (event.type === 'deadLetter')
    console.log(`FAILED a dead letter of ${event.id}: ${event.error}`)
})
process.on('disconnect', () => process.exit(1))
await Promise.all([system.run(cart), system.run(nightly)])
process.send('running')
