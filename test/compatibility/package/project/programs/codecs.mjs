// Brokers on threads and the client both find the libraries of every codec.
import assert from 'node:assert/strict'
import { Cluster, codec, topic } from 'actorlog'

const CODECS = ['gzip', 'snappy', 'lz4', 'zstd']
const cluster = await Cluster.start({ threads: true })
for (const [at, compression] of CODECS.entries()) {
  // Another codec than the producer's makes the broker decompress and compress.
  const config = { 'compression.type': CODECS.at(at - 1) }
  const Lines = topic(compression, { key: codec.string, value: codec.string, config })
  await cluster.admin.createTopics(Lines)
  await cluster.producer({ compression }).send(Lines, { key: 'k', value: compression })
  const records = cluster.consumer({ topics: Lines, from: 'earliest' })
  const { value: record } = await records[Symbol.asyncIterator]().next()
  assert.equal(record.value, compression)
}
await cluster.close()
