// Snapshots of the metadata image: replaying their records restores it.
import t from 'tap'
import { decodeBatch } from './batch.ts'
import { Cluster, uuid } from './controller/cluster.test.kit.ts'
import { EMPTY_IMAGE, type MetadataImage } from './image.ts'
import { imagePatch, patchedImage } from './image-patch.ts'
import type { PersistentMap } from './persistent-map.ts'
import { replay } from './replay.ts'
import { snapshotBatches, snapshotRecords } from './snapshot.ts'

function restored(image: MetadataImage): MetadataImage {
  const { endOffset, epoch } = image
  let made = EMPTY_IMAGE
  for (const batch of snapshotBatches(image, 7)) {
    made = replay(made, { records: decodeBatch(batch).records, endOffset, epoch })
  }
  return made
}

/** A comparable form of an image, independent of how its maps were built. */
function contents(image: MetadataImage): unknown {
  const plain = Object.entries(image).map(([name, value]) => {
    const isMap = typeof value === 'object' && value !== null && Symbol.iterator in value
    if (!isMap) return [name, value]
    const entries = [...(value as PersistentMap<string, unknown>)]
    const inner = entries.map(([key, each]) => [
      String(key),
      each instanceof Map ? [...each].sort() : each,
    ])
    return [name, inner.sort(([a], [b]) => (String(a) < String(b) ? -1 : 1))]
  })
  return Object.fromEntries(plain)
}

function grown(): Cluster {
  const cluster = new Cluster().start(1, 2, 3)
  cluster.placed('orders', [1, 2, 3], [2, 3, 1], [3, 1, 2]).placed('shop.clicks', [1], [2])
  cluster.create('many', { numPartitions: 1200, replicationFactor: 2 })
  cluster.create('short', { configs: [{ name: 'retention.ms', value: '1000' }] })
  const brokerEpoch = cluster.image.brokers.get(1)?.epoch ?? -1
  cluster.ask('allocateProducerIds', { brokerId: 1, brokerEpoch })
  cluster.alterIsr('orders', [1, 2])
  cluster.beat(3, { shutDown: true })
  cluster.write([
    { type: 'config', body: { resourceType: 4, resourceName: '', name: 'a', value: 'b' } },
    {
      type: 'clientQuota',
      body: {
        entity: [{ entityType: 'user', entityName: 'anna' }],
        key: 'producer_byte_rate',
        value: 1000,
        remove: false,
      },
    },
    {
      type: 'accessControlEntry',
      body: {
        id: uuid(1),
        resourceType: 2,
        resourceName: 'orders',
        patternType: 3,
        principal: 'User:anna',
        host: '*',
        operation: 2,
        permissionType: 3,
      },
    },
  ])
  return cluster
}

t.test('an image survives a round trip through a snapshot', async (t) => {
  const { image } = grown()
  t.same(contents(restored(image)), contents(image))
  t.same(contents(restored(EMPTY_IMAGE)), contents(EMPTY_IMAGE))
})

t.test("snapshot records are in Kafka's order", async (t) => {
  const records = [...snapshotRecords(grown().image)]
  t.match(records[0], { type: 'featureLevel', body: { name: 'metadata.version' } })
  const order = [...new Set(records.map(({ type }) => type))]
  t.same(order, [
    'featureLevel',
    'registerBroker',
    'topic',
    'partition',
    'config',
    'clientQuota',
    'producerIds',
    'accessControlEntry',
  ])
})

t.test('a snapshot has a record of producer ids only once some are allocated', async (t) => {
  const cluster = new Cluster().start(1)
  const found = () =>
    [...snapshotRecords(cluster.image)].filter(({ type }) => type === 'producerIds')
  t.same(found(), [])
  const brokerEpoch = cluster.image.brokers.get(1)?.epoch ?? -1
  cluster.ask('allocateProducerIds', { brokerId: 1, brokerEpoch })
  const body = { brokerId: -1, brokerEpoch: -1, nextProducerId: 1000 }
  t.same(found(), [{ type: 'producerIds', body }])
})

t.test('a controller restored from a snapshot completes a controlled shutdown', async (t) => {
  const cluster = new Cluster().start(1, 2).placed('orders', [2, 1])
  cluster.beat(2, { shutDown: true })
  t.equal(cluster.image.brokers.get(2)?.inControlledShutdown, true)
  cluster.controller.restore(cluster.image)
  cluster.controller.activate(cluster)
  cluster.beat(1, { offset: 0 })
  t.equal(cluster.beat(2, { shutDown: true }).shouldShutDown, false, 'others have not read it')
  cluster.beat(1)
  t.equal(cluster.beat(2, { shutDown: true }).shouldShutDown, true)
})

t.test('a copy follows an image by patches, which hold only what has changed', async (t) => {
  const cluster = grown()
  const first = cluster.image
  const copy = patchedImage(EMPTY_IMAGE, structuredClone(imagePatch(EMPTY_IMAGE, first)))
  t.strictSame(contents(copy), contents(first))
  const idOf = (name: string) => first.topicIds.get(name) as string
  cluster.alterIsr('orders', [1])
  cluster.write([{ type: 'removeTopic', body: { topicId: idOf('short') } }])
  const patch = structuredClone(imagePatch(first, cluster.image))
  const next = patchedImage(copy, patch)
  t.strictSame(contents(next), contents(cluster.image))
  t.same(patch.topics.map(([, topic]) => topic?.changed.size).sort(), [1, undefined])
  const partitionsOf = (image: MetadataImage) => image.topics.get(idOf('orders'))?.partitions ?? []
  t.same(
    partitionsOf(next).map((partition, at) => partition === partitionsOf(copy)[at]),
    [false, true, true],
  )
  t.equal(next.brokers, copy.brokers)
})
