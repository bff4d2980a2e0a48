// A user's scenario, with a program of their own.
import { fault, faults, program, scenario, target } from 'actorlog/sim'

export default scenario({
  name: 'orders survive their leader',
  topics: [{ name: 'orders', partitions: 1 }],
  workloads: [program(new URL('./shop.mjs', import.meta.url))],
  faults: faults().at('1s', fault('kill', target.leaderOf('orders', 0)), { for: '1s' }),
  time: '3s',
})
