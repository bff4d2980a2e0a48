// Brokers with two disks: replicas are spread over them, and the loss of the second one takes only its own along.
import { eventually } from '@actorlog/assert/eventually'
import { type LocalCluster, startLocal } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { type Files, faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import { NodeRandom, nodeClock } from '@actorlog/io-node'
import t from 'tap'

const PARTITIONS = 6

class Disks {
  readonly broken = new Set<string>()
  readonly files = new Map<string, MemoryFiles>()

  open = (node: string): Files => {
    const files = new MemoryFiles()
    this.files.set(node, files)
    return faultyFiles(files, ({ path }) => {
      const isLost = this.broken.has(node) && path.startsWith('/second/')
      return isLost ? { code: 'EIO' } : undefined
    })
  }

  /** The partitions of `spread` that a broker keeps below `folder`. */
  kept(broker: number, folder: string): number[] {
    const { folders } = this.files.get(`broker-${broker}`)?.list(folder) ?? { folders: [] }
    return folders.flatMap((name) => /^spread-(\d+)$/.exec(name)?.[1] ?? []).map(Number)
  }
}

function clientOf({ cluster, sockets }: LocalCluster): Promise<Client> {
  const timer = (afterMs: number, due: () => void) => {
    const waiting = setTimeout(due, afterMs)
    return () => clearTimeout(waiting)
  }
  const doors = { clock: nodeClock, random: new NodeRandom(), sockets, timer }
  return Client.connect(cluster.bootstrapServers, { doors })
}

t.test('a lost disk moves its leaders, and its broker goes on with the other', async (t) => {
  const disks = new Disks()
  const local = await startLocal({
    brokers: 3,
    host: 'local',
    ports: [],
    folder: undefined,
    moreFolders: ['/second'],
    properties: {},
    isInternal: true,
    openDisk: disks.open,
  })
  const client = await clientOf(local)
  const { admin } = client
  await admin.createTopics({ name: 'spread', partitions: PARTITIONS, replicas: 3 })
  const producer = client.producer()
  const send = async () => {
    for (let partition = 0; partition < PARTITIONS; partition++) {
      await producer.send('spread', { value: 'x', partition })
    }
  }
  await send()
  const lost = disks.kept(1, '/second/broker-1')
  const left = disks.kept(1, '/broker-1')
  t.same([lost.length, left.length], [PARTITIONS / 2, PARTITIONS / 2], 'as many on each disk')

  disks.broken.add('broker-1')
  await send()
  const isMoved = async () => {
    const [topic] = await admin.describeTopics(['spread'], { offsets: false })
    const isRight = topic?.partitions.every(({ partition, leader, isr }) => {
      return lost.includes(partition) ? leader !== 1 && !isr.includes(1) : isr.length === 3
    })
    return isRight === true
  }
  await eventually(
    async () => {
      await send()
      return await isMoved()
    },
    { what: 'the lost replicas are led by others' },
  )
  t.match(local.cluster.brokers[0], { id: 1, state: 'running' })

  await local.cluster.kill(1)
  await local.cluster.restart(1)
  await eventually(isMoved, { what: 'what it has left is in sync again' })
  t.same(disks.kept(1, '/broker-1'), left, 'no second copy of what lies on the lost disk')

  disks.broken.clear()
  await local.cluster.kill(1)
  await local.cluster.restart(1)
  await eventually(
    async () => {
      const [topic] = await admin.describeTopics(['spread'], { offsets: false })
      return topic?.partitions.every(({ isr }) => isr.length === 3) === true
    },
    { what: 'the disk is back, and all it had' },
  )

  await producer.close()
  await client.close()
  await local.cluster.close()
})
