// A process that runs counters as entities, and obeys a CounterProcess. It ends with its parent.
import { once } from 'node:events'
import { createServer } from 'node:http'
import process from 'node:process'
import { exportUrl, OWN_LIBRARY } from './checkout-export.ts'
import { callCounters, counterEntity } from './counter-load.ts'
import type { CounterOptions, Loaded, LoadOrder } from './counter-process.ts'

const { Cluster }: typeof import('actorlog') = await import(exportUrl(OWN_LIBRARY, 'actorlog'))
const { System }: typeof import('actorlog/actors') = await import(
  exportUrl(OWN_LIBRARY, 'actorlog/actors')
)
const { servers, name, partitions }: CounterOptions = JSON.parse(process.argv[2] ?? '')
const counter = counterEntity(name, partitions)
const cluster = await Cluster.connect(servers)
const system = await System.start({ workers: 0, cluster })
await system.run(counter)

// POST /counter/ID/add, as Restate's ingress takes it.
const server = createServer((request, response) => {
  const chunks: Buffer[] = []
  request.on('data', (chunk: Buffer) => chunks.push(chunk))
  request.on('end', async () => {
    response.setHeader('content-type', 'application/json')
    try {
      const id = request.url?.split('/')[2] ?? ''
      const by: number = JSON.parse(Buffer.concat(chunks).toString())
      response.end(JSON.stringify(await system.entity(counter, id).ask.add(by)))
    } catch (error) {
      response.statusCode = 500
      response.end(JSON.stringify(String(error)))
    }
  })
})
await once(server.listen(0, '127.0.0.1', 1024), 'listening')

process.on('message', async ({ counts, concurrency, ms, by = 1 }: LoadOrder) => {
  const add = (id: string): Promise<number> => system.entity(counter, id).ask.add(by)
  const calls = await callCounters(add, counts, concurrency, ms, by)
  process.send?.({ ...calls, counts } satisfies Loaded)
})
process.on('disconnect', async () => {
  await system.close()
  await cluster.close()
  process.exit()
})
process.send?.(server.address())
