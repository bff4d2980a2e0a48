// A large record through each codec. Bun and Deno have a zlib of their own, without CRC-32C.
import { Cluster } from 'actorlog'

const cluster = await Cluster.start({ brokers: 1 })
const value = Array.from({ length: 50_000 }, (_, at) => at).join()
const whole = []
for (const compression of ['gzip', 'snappy', 'lz4', 'zstd']) {
  // The check of the second batch frees the memory of the first.
  for (const _ of [1, 2]) await cluster.producer({ compression }).send(compression, { value })
  for await (const record of cluster.consumer({ topics: compression, group: compression })) {
    if (String(record.value) === value) whole.push(compression)
    break
  }
}
await cluster.close()
console.log(whole.join(' '))
