// node member.mjs BOOTSTRAP FILE WORKERS: a process that runs the order of that file, until SIGTERM.
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'

const [bootstrap, file, workers] = process.argv.slice(2)
const { order } = await import(file)
const cluster = await Cluster.connect(bootstrap, { onEvent: () => {} })
const system = await System.start({ workers: Number(workers), cluster })
system.watch((event) => {
  if (event.type === 'deadLetter')
    console.log(`FAILED a dead letter of ${event.id}: ${event.error}`)
})
process.on('disconnect', () => process.exit(1))
process.on('SIGTERM', async () => {
  await system.close()
  await cluster.close()
  process.exit()
})
await system.run(order)
process.send('running')
