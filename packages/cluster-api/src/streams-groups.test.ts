// A streams group in a running cluster: its internal topics are created, and the admin client shows and removes it.
import { eventually } from '@actorlog/assert/eventually'
import { findCoordinatorApi, streamsGroupHeartbeatApi } from '@actorlog/protocol/client'
import t from 'tap'
import { Cluster } from './cluster/cluster.ts'
import { ask } from './raw-request.test.kit.ts'

t.setTimeout(120_000)

const config = {
  'offsets.topic.num.partitions': 1,
  'group.streams.initial.rebalance.delay.ms': 0,
  'group.streams.assignment.interval.ms': 0,
}
const cluster = await Cluster.start({ brokers: 1, port: 'auto', config })
t.teardown(() => cluster.close())
const { admin } = cluster
await admin.createTopics([
  { name: 'wide', partitions: 2 },
  { name: 'narrow', partitions: 1 },
])
await ask(cluster, findCoordinatorApi, 3, { key: 'app' })

/** Joins, again and again, until the response's tasks and status are as wanted. */
async function join(groupId: string, replicationFactor: number, wanted: RegExp): Promise<string> {
  const topicConfigs = [{ key: 'cleanup.policy', value: 'compact' }]
  const changelog = { name: `${groupId}-log`, partitions: 0, replicationFactor, topicConfigs }
  const subtopology = {
    ...{ subtopologyId: '0', sourceTopics: ['wide', 'narrow'], sourceTopicRegex: [] },
    ...{ repartitionSinkTopics: [], repartitionSourceTopics: [], copartitionGroups: [] },
    stateChangelogTopics: [changelog],
  }
  return await eventually(async () => {
    const { activeTasks, status } = await ask(cluster, streamsGroupHeartbeatApi, 0, {
      ...{ groupId, memberId: 'anna', memberEpoch: 0, endpointInformationEpoch: 0 },
      ...{ activeTasks: [], standbyTasks: [], warmupTasks: [], rebalanceTimeoutMs: 60_000 },
      topology: { epoch: 0, subtopologies: [subtopology] },
    })
    const text = JSON.stringify([activeTasks, status])
    return wanted.test(text) && text
  })
}

t.test('a group is described with the partitions that its tasks read, and removed', async (t) => {
  await join('app', 0, /partitions/)
  const [changelog] = await admin.describeTopics(['app-log'])
  t.equal(changelog?.partitions.length, 2)
  t.match(await admin.listGroups(), [{ group: 'app', type: 'streams', state: 'Stable' }])
  const [group] = await admin.describeGroups(['app'])
  t.match(group, { type: 'streams', protocol: 'sticky', state: 'Stable', lag: 0n })
  t.same(group?.members[0]?.assignment, [
    { topic: 'narrow', partition: 0 },
    { topic: 'wide', partition: 0 },
    { topic: 'wide', partition: 1 },
  ])
  await t.rejects(admin.deleteGroups(['app']), { code: 'NON_EMPTY_GROUP' })
  await admin.removeGroupMembers('app')
  await admin.deleteGroups(['app'])
  t.same(await admin.listGroups(), [])
})

t.test('the status says why an internal topic cannot be created', async (t) => {
  t.match(await join('copies', 3, /failed/), /Creation failed: copies-log \(.*replication factor/)
  t.match(await admin.describeGroups(['copies']), [{ state: 'NotReady' }])
})
