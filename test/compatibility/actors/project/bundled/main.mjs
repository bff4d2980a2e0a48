// Worker threads, a CommonJS dependency and a native package (lmdb, for `stateDir`), from a bundle.
import { Cluster } from 'actorlog'
import { isActorThread, System } from 'actorlog/actors'
import { account } from './account.mjs'
import { Server } from './framework.cjs'

export { account }

async function main() {
  const cluster = await Cluster.start({ brokers: 1 })
  const system = await System.start({ workers: 1, cluster, stateDir: 'built/state' })
  await system.run(account)
  const ada = system.entity(account, Server.name)
  console.log(`${await ada.ask.credit(5)} ${await ada.ask.balance()}`)
  await system.close()
  await cluster.close()
}

if (!isActorThread()) void main()
