// A durable actor whose journal is the input of a processor, on a cluster without a port.
import { Cluster } from 'actorlog'
import { actor, isActorThread, processor, System } from 'actorlog/actors'

export const writer = actor('writer', {
  module: import.meta.url,
  journal: 'words',
  state: () => ({ n: 0 }),
  apply: (s) => s.n++,
  on: {
    write(s) {
      this.persist('written')
      return s.n
    },
  },
})

export const counts = processor('counts', {
  module: import.meta.url,
  input: 'words',
  state: () => ({ n: 0 }),
  process(s, { key }) {
    if (++s.n === 2) this.send('counted', { value: `${Buffer.from(key)} ${s.n}` })
  },
})

if (!isActorThread()) {
  const cluster = await Cluster.start()
  await cluster.admin.createTopics({ name: 'counted' })
  const system = await System.start({ workers: 1, cluster })
  system.watch(() => {})
  const ref = await system.spawn(writer, 'word')
  await ref.ask.write()
  await system.killWorker(1)
  console.log(await ref.ask.write())
  await system.run(counts)
  for await (const { value } of cluster.consumer({
    topics: 'counted',
    from: 'earliest',
    isolation: 'read_committed',
  })) {
    console.log(`${Buffer.from(value)}`)
    break
  }
  await system.close()
  await cluster.close()
}
