import { once } from 'node:events'
import { System } from 'actorlog/actors'
import { listen } from './server.js'

await using system = await System.start()
await using server = await listen(system, Number(process.env.PORT ?? 8080))
console.log(`Connect to ${server.url}/lobby?name=ada. Ctrl-C ends the server.`)
await once(process, 'SIGINT')
