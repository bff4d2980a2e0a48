// kafkajs gives up at UNKNOWN_TOPIC_OR_PARTITION, so the first response must have the topic that the request creates.
import t from 'tap'
import { Wire } from '../faults/fixtures/lab.ts'
import { Cluster } from './cluster.ts'

for (const options of [{ brokers: 1 }, { brokers: 3 }, { brokers: 1, threads: true }]) {
  t.test(`Metadata returns the topic that it creates: ${JSON.stringify(options)}`, async (t) => {
    await using cluster = await Cluster.start({ ...options, port: 'auto' })
    const ports = cluster.bootstrapServers.split(',').map((it) => Number(it.split(':')[1]))
    const wires = [...ports, ...ports].map((port) => new Wire(port, 'test'))
    for (const name of ['a', 'b', 'c']) {
      // All but one find that another request has just created it.
      const request = { topics: [{ name }], allowAutoTopicCreation: true }
      const responses = await Promise.all(wires.map((wire) => wire.call(3, 6, request)))
      for (const { topics } of responses) {
        t.match(topics, [{ name, errorCode: 0, partitions: [{ errorCode: 0 }] }])
      }
    }
    for (const { socket } of wires) socket.destroy()
  })
}
