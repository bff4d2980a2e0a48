// What both sides need of the cluster: topics, their records, and whether a group has processed them.
import { eventually, PollTimeoutError } from '@actorlog/assert/eventually'
import { textTopic } from './product.mjs'

/** Whether it has come true within that time. */
export async function until(isTrue, timeoutMs) {
  return await eventually(isTrue, { timeoutMs, intervalMs: 200 }).then(
    () => true,
    (error) => (error instanceof PollTimeoutError ? false : Promise.reject(error)),
  )
}

export const createTopics = (cluster, topics) =>
  cluster.admin.createTopics(
    topics.map(({ name, partitions }) => ({ name, partitions, config: { 'retention.ms': -1 } })),
  )

async function endsOf({ admin }, names) {
  const places = (await admin.describeTopics(names)).flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition })),
  )
  return admin.listOffsets(places, 'latest')
}

/** The ends are listed after the offsets, so they include what the group has written to these topics itself. */
export async function hasProcessed(cluster, group, names) {
  const [{ offsets }] = await cluster.admin.describeGroups([group]).catch((error) => {
    // The group is unknown before its first member.
    if (error.code !== 'GROUP_ID_NOT_FOUND') throw error
    return [{ offsets: [] }]
  })
  const committed = new Map(offsets.map((it) => [`${it.topic}/${it.partition}`, it.committed]))
  const ends = await endsOf(cluster, names)
  return ends.every((it) => (committed.get(`${it.topic}/${it.partition}`) ?? 0n) >= it.offset)
}

/** Collects the committed records of these topics. */
export function follow(cluster, names) {
  const records = new Map(names.map((name) => [name, []]))
  const options = { topics: names.map(textTopic), from: 'earliest', isolation: 'read_committed' }
  const consumer = cluster.consumer(options)
  const reading = consumer.run(({ topic, key, value }) => {
    records.get(topic).push({ key, value })
  })
  return {
    of: (name) => records.get(name),
    async catchUp() {
      const ends = await endsOf(cluster, names)
      const isRead = () => ends.every((end) => (consumer.position(end) ?? 0n) >= end.offset)
      if (!(await until(isRead, 60_000))) throw new Error('The results cannot be read.')
    },
    close: () => consumer.close().then(() => reading),
  }
}
