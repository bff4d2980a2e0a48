// One process of the application: it runs the processor, reports its partitions, and deposits on request.
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { clickCounts } from '../../dist/processors/click-counts.js'
import { account } from './account.mjs'

process.on('disconnect', () => process.exit())
const cluster = await Cluster.connect(process.argv[2])
const system = await System.start({ workers: 2, cluster })
const running = await system.run(clickCounts)
process.on('message', async () => {
  const ref = await system.spawn(account, 'ada')
  process.send({ balance: `${await ref.ask.deposit(1000n)}` })
})
setInterval(() => process.send({ partitions: running.partitions }), 50)
