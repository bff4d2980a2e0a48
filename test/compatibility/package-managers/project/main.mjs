// Each kind of thread, and each native package.
import { readdirSync } from 'node:fs'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { cart } from './cart.mjs'

const options = process.argv[2] === 'portless' ? {} : { threads: true, schemaRegistry: true }
const cluster = await Cluster.start({ brokers: 1, ...options })
const system = await System.start({ workers: 1, cluster, stateDir: 'state' })
await system.run(cart)
await system.entity(cart, 'a').ask.add()
console.log(String(await system.entity(cart, 'a').ask.add()))
const registered = await fetch(`${cluster.env.SCHEMA_REGISTRY_URL}/subjects/carts-value/versions`, {
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ schema: '"string"' }),
})
console.log(JSON.stringify({ id: (await registered.json()).id }))
await system.close()
await cluster.close()
if (readdirSync('state', { recursive: true }).some((path) => path.endsWith('data.mdb')))
  console.log('state on disk')
