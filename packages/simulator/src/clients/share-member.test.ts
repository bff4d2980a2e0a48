// What a member of a share group acknowledges, whatever its metadata says by then.
import { shareAcknowledgeApi } from '@actorlog/protocol/client'
import { History } from '@actorlog/simulator-checkers/history'
import t from 'tap'
import { manualClient } from './manual-client.test.kit.ts'
import { ShareMember } from './share-member.ts'

const topicId = 'AAAAAAAAAAAAAAAAAAAABw'

t.test('records are acknowledged under the topic id of their fetch', async (t) => {
  const client = manualClient()
  client.topicIds.set('orders', topicId)
  new ShareMember(client.parts, new History(() => 0), {
    ...{ workload: 'W1', group: 'g', topics: ['orders'], brokers: 1, requestMs: 1_000 },
    ...{ maxRecords: 10, isStrict: false, workMs: 0, troubleRate: () => 0, found: () => {} },
  })
  client.fireTimer()
  client.respond({ coordinators: [{ errorCode: 0, nodeId: 1 }] })
  const assignment = { topicPartitions: [{ topicId, partitions: [0] }] }
  client.respond({ errorCode: 0, memberEpoch: 1, heartbeatIntervalMs: 1_000, assignment })
  client.fireTimer()
  const acquiredRecords = [{ firstOffset: 5, lastOffset: 5, deliveryCount: 1 }]
  const partitions = [
    { partitionIndex: 0, errorCode: 0, records: new Uint8Array(0), acquiredRecords },
  ]
  client.respond({ errorCode: 0, responses: [{ topicId, partitions }] })

  client.topicIds.clear()
  client.fireTimer()
  const acknowledgementBatches = [{ firstOffset: 5, lastOffset: 5 }]
  t.match(client.requests, [
    {
      key: shareAcknowledgeApi.key,
      body: { topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }] },
    },
  ])
})
