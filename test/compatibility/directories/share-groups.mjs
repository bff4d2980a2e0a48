// One round of a share group's journey, with our share consumer on whichever broker is running. Each round adds five
// records and leaves one of them released; the next must get that one again, and nothing that was finished.
//
//   node share-groups.mjs HOST:PORT,... ROUND
import { deepStrictEqual } from 'node:assert'
import { argv } from 'node:process'
import { Cluster } from 'actorlog'

const name = 'shared-jobs'
const round = Number(argv[3])
const cluster = await Cluster.connect(argv[2])
const { admin } = cluster
const call = { timeout: '120s' }
if (round === 1) {
  await admin.createTopics({ name, partitions: 1 })
  await admin.alterShareGroupOffsets(name, [{ topic: name, partition: 0, offset: 0n }], call)
} else {
  const [{ protocolType, lag }] = await admin.describeGroups([name], call)
  deepStrictEqual({ protocolType, lag }, { protocolType: 'share', lag: 1n })
}
const values = ['accepted', 'released', 'rejected', 'renewed', 'last'].map((it) => `${it}-${round}`)
await cluster.producer().sendAll(
  name,
  values.map((value) => ({ value })),
)

const wanted = [...(round > 1 ? [`released-${round - 1}#2`] : []), ...values.map((it) => `${it}#1`)]
const signal = AbortSignal.timeout(120_000)
const consumer = cluster.shareConsumer({
  group: name,
  topics: name,
  acknowledgement: 'explicit',
  signal,
})
const records = []
for await (const record of consumer) if (records.push(record) === wanted.length) break
const nameOf = ({ value, deliveryCount }) => `${Buffer.from(value)}#${deliveryCount}`
deepStrictEqual(records.map(nameOf), wanted)
for (const record of records) {
  if (nameOf(record).startsWith('renewed')) await consumer.renew(record)
  if (nameOf(record) === `released-${round}#1`) consumer.release(record)
  else if (nameOf(record).startsWith('rejected')) consumer.reject(record)
  else consumer.accept(record)
}
await consumer.commit(call)
await cluster.close()
