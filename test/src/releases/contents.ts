// Everything that clients can learn about a cluster's stored data, as JSON: what a release reported about the
// directory it wrote, and what later versions must report about it.
import type { ConfigResource } from '@actorlog/client'
import type { Admin, ConnectedCluster } from 'actorlog'

/** The stored data of a cluster. */
export interface Contents {
  readonly clusterId: string | null
  readonly topics: Readonly<Record<string, TopicContents>>
  /** Settings changed while the cluster ran, by broker id; `''` holds the defaults of all brokers. */
  readonly brokerConfigs: Readonly<Record<string, Configs>>
  readonly groups: Readonly<Record<string, { offsets: Record<string, number>; configs: Configs }>>
}

type Configs = Readonly<Record<string, string | null>>

interface TopicContents {
  readonly id: string
  readonly configs: Configs
  readonly partitions: readonly {
    readonly replicas: readonly number[]
    readonly logStartOffset: number
    readonly highWatermark: number
    /** One line per record: `offset|timestamp|key|value|headers`, with `-` for null. */
    readonly records: readonly string[]
  }[]
}

/** Reads every record, offset and setting. */
export async function readContents(cluster: ConnectedCluster): Promise<Contents> {
  const { admin } = cluster
  const { clusterId, brokers } = await admin.describeCluster()
  const topics: Record<string, TopicContents> = {}
  for (const name of (await admin.listTopics()).map(({ name }) => name).sort()) {
    topics[name] = await readTopic(cluster, name)
  }
  const brokerConfigs: Record<string, Configs> = {}
  for (const name of ['', ...brokers.map(({ id }) => String(id))]) {
    brokerConfigs[name] = await changedConfigs(admin, { type: 'broker', name })
  }
  const names = (await admin.listGroups()).map(({ group }) => group).sort()
  const groups: Record<string, Contents['groups'][string]> = {}
  for (const { group, offsets } of await admin.describeGroups(names)) {
    groups[group] = {
      offsets: Object.fromEntries(
        offsets.map((at) => [`${at.topic}-${at.partition}`, Number(at.committed)]),
      ),
      configs: await changedConfigs(admin, { type: 'group', name: group }),
    }
  }
  return { clusterId, topics, brokerConfigs, groups }
}

async function readTopic(cluster: ConnectedCluster, name: string): Promise<TopicContents> {
  const [topic] = await cluster.admin.describeTopics([name])
  if (topic === undefined) throw new Error(`${name} is listed, but cannot be described`)
  const partitions: TopicContents['partitions'][number][] = []
  for (const { partition, replicas, ...ends } of topic.partitions) {
    const logStartOffset = Number(ends.logStartOffset)
    const highWatermark = Number(ends.highWatermark)
    const isEmpty = logStartOffset === highWatermark
    const records = isEmpty ? [] : await readRecords(cluster, name, partition, highWatermark)
    partitions.push({ replicas, logStartOffset, highWatermark, records })
  }
  const configs = await changedConfigs(cluster.admin, { type: 'topic', name })
  return { id: topic.id, configs, partitions }
}

async function readRecords(
  cluster: ConnectedCluster,
  topics: string,
  partition: number,
  end: number,
): Promise<string[]> {
  await using consumer = cluster.consumer({ topics, partitions: [partition], from: 'earliest' })
  const lines: string[] = []
  for await (const { offset, timestamp, key, value, headers } of consumer) {
    const pairs = Array.from(headers, ([name, bytes]) => `${name}=${textOf(bytes)}`)
    lines.push([offset, timestamp.getTime(), textOf(key), textOf(value), pairs].join('|'))
    if (Number(offset) >= end - 1) break
  }
  return lines
}

/** Latin-1 gives every byte a character of its own. */
function textOf(bytes: Uint8Array | null): string {
  return bytes === null ? '-' : Buffer.from(bytes).toString('latin1')
}

async function changedConfigs(admin: Admin, resource: ConfigResource): Promise<Configs> {
  const all = await admin.describeConfigs(resource)
  const isOwn = (source: string): boolean =>
    resource.type === 'broker' ? source.startsWith('DYNAMIC_') : /TOPIC|GROUP/.test(source)
  return Object.fromEntries(
    all.filter(({ source }) => isOwn(source)).map(({ name, value }) => [name, value]),
  )
}
