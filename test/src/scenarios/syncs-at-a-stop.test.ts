// A start and a stop sync only what has changed. On macOS each sync flushes the whole drive.
import { eventually } from '@actorlog/assert/eventually'
import { startLocal } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import t from 'tap'

t.setTimeout(240_000)

const PARTITIONS = 120
const REPLICAS = 3 * PARTITIONS
/** For the quorum's log, its votes and the checkpoints of three brokers; elections make it vary. */
const OTHER_SYNCS_MAX = 150

t.test('360 replicas cost five syncs each if they have changed, and none otherwise', async (t) => {
  const disk = new MemoryFiles({ powerLoss: true })
  let synced: string[] = []
  const openDisk = () =>
    faultyFiles(disk, ({ operation, path }) => {
      if (operation.startsWith('sync')) synced.push(path)
      return undefined
    })
  /** One life of the cluster, with a power failure after it; returns how many syncs were of replicas. */
  const life = async (work: 'create' | 'write' | 'read') => {
    synced = []
    const options = { brokers: 3, host: '127.0.0.1', ports: [0, 0, 0], properties: {} }
    const { cluster } = await startLocal({
      ...options,
      folder: '/data',
      isInternal: false,
      openDisk,
    })
    t.teardown(() => cluster.close({ now: true }))
    if (work === 'create')
      await cluster.createTopics([{ name: 'orders', partitions: PARTITIONS, replicas: 3 }])
    if (work !== 'read') {
      await using client = await Client.connect(cluster.bootstrapServers)
      await using producer = client.producer()
      const records = Array.from({ length: PARTITIONS }, (_, partition) => ({
        partition,
        value: 'x',
      }))
      await producer.sendAll('orders', records)
    }
    const hosted = async () => (await cluster.statuses()).flatMap(({ replicas }) => replicas)
    const wanted = REPLICAS * (work === 'create' ? 1 : 2)
    const records = async () => (await hosted()).reduce((sum, { endOffset }) => sum + endOffset, 0)
    await eventually(async () => (await records()) === wanted, {
      what: 'all replicas have all records',
    })
    const whileRunning = synced.splice(0)
    await cluster.close()
    disk.losePower()
    const ofReplicas = (paths: string[]) => paths.filter((path) => path.includes('/orders-')).length
    t.ok(synced.length - ofReplicas(synced) < OTHER_SYNCS_MAX, `${synced.length} syncs at the stop`)
    return { start: ofReplicas(whileRunning), stop: ofReplicas(synced) }
  }
  t.same(
    await life('create'),
    { start: 0, stop: 6 * REPLICAS },
    'new ones also sync their topic id',
  )
  // The segment, its time index, the producers, the leader epochs, and the folder.
  t.same(await life('write'), { start: 0, stop: 5 * REPLICAS })
  t.same(await life('read'), { start: 0, stop: 0 })
})
