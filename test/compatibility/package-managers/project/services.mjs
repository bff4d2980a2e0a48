// A record through a consumer group, and an actor with a real and a fake service.
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { Bank, till } from './till.mjs'

const cluster = await Cluster.start()
await cluster.producer().send('orders', { value: 'paid' })
for await (const record of cluster.consumer({ topics: 'orders', group: 'billing' })) {
  console.log(String(record.value))
  break
}
await cluster.close()

const answers = []
for (const provider of [Bank.withSettings('real'), Bank.withValue({ name: 'fake' })]) {
  const system = await System.start({ workers: 1, services: [provider] })
  answers.push(await (await system.spawn(till, 'a')).ask.pay())
  await system.close()
}
console.log(answers.join(', '))
