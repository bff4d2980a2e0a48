// Eligible leader replicas (KIP-966): elections without an in-sync replica, and the effect of an unclean shutdown.
import { errorCodes as E } from '@actorlog/protocol'
import t from 'tap'
import { Cluster, directoryOf, uuid } from './cluster.test.kit.ts'

const TWO_IN_SYNC = { configs: [{ name: 'min.insync.replicas', value: '2' }] }

/** Three brokers, and a topic with min.insync.replicas of two. */
function withTopic(): Cluster {
  const cluster = new Cluster().start(1, 2, 3)
  const assignments = [{ partitionIndex: 0, brokerIds: [1, 2, 3] }]
  cluster.create('a', { assignments, ...TWO_IN_SYNC })
  return cluster
}

t.test(
  'an eligible replica is elected after the last in-sync one lost power and its latest records',
  async (t) => {
    const cluster = withTopic()
    cluster.alterIsr('a', [1, 2])
    t.match(cluster.partition('a'), { isr: [1, 2], eligibleLeaderReplicas: [] }, 'two suffice')
    cluster.beat(2, { shutDown: true })
    t.match(cluster.partition('a'), { isr: [1], eligibleLeaderReplicas: [2] })
    cluster.lose(1)
    const waiting = { isr: [], eligibleLeaderReplicas: [1, 2], lastKnownEligible: [1], leader: -1 }
    t.match(cluster.partition('a'), waiting)
    cluster.start(1)
    t.match(
      cluster.partition('a'),
      { leader: -1, eligibleLeaderReplicas: [2] },
      'it may have lost records',
    )
    cluster.controller.lost(2)
    cluster.returnClean(2)
    t.match(cluster.partition('a'), { leader: 2, isr: [2], eligibleLeaderReplicas: [] })
    t.match(cluster.partition('a'), { recovering: false, lastKnownEligible: [] }, 'no data loss')
  },
)

t.test('without an eligible replica, the last known leader is elected', async (t) => {
  const cluster = withTopic().lose(2, 3, 1)
  t.match(cluster.partition('a'), { isr: [], leader: -1, lastKnownEligible: [1] })
  cluster.start(2, 3)
  t.match(cluster.partition('a'), { leader: -1, eligibleLeaderReplicas: [1] })
  cluster.start(1)
  t.match(cluster.partition('a'), { leader: 1, isr: [1], recovering: true, lastKnownEligible: [] })
})

t.test('an unclean restart within the session leaves the ISR, too', async (t) => {
  const cluster = withTopic()
  cluster.controller.lost(1)
  cluster.register(1)
  t.match(cluster.partition('a'), { leader: 2, isr: [2, 3], eligibleLeaderReplicas: [] })
  cluster.controller.lost(2)
  cluster.register(2)
  t.match(cluster.partition('a'), { leader: 3, isr: [3], eligibleLeaderReplicas: [] })
})

t.test(
  'a change of min.insync.replicas clears the eligible replicas, which may lack records',
  async (t) => {
    const cluster = withTopic().lose(2, 3)
    t.match(cluster.partition('a'), { isr: [1], eligibleLeaderReplicas: [3] })
    const alter = (resourceType: number, resourceName: string, value: string | null) => {
      const operation = { configOperation: value === null ? 1 : 0, value }
      const configs = [{ name: 'min.insync.replicas', ...operation }]
      const resources = [{ resourceType, resourceName, configs }]
      return cluster.ask('incrementalAlterConfigs', { resources, validateOnly: false }).responses[0]
    }
    t.match(alter(2, 'a', '1'), { errorCode: E.NONE })
    t.match(cluster.partition('a'), { isr: [1], eligibleLeaderReplicas: [] })
    t.match(alter(4, '1', '2'), { errorCode: E.INVALID_CONFIG }, 'only cluster-wide')
    t.match(alter(4, '', null), { errorCode: E.INVALID_CONFIG }, 'it cannot be removed')
    cluster.lose(1)
    const { partitionEpoch } = cluster.partition('a')
    t.match(alter(4, '', '2'), { errorCode: E.NONE })
    const waiting = { eligibleLeaderReplicas: [1], lastKnownEligible: [1] }
    t.match(
      cluster.partition('a'),
      waiting,
      'nothing is committed without a leader, whatever the minimum',
    )
    t.ok(cluster.partition('a').partitionEpoch > partitionEpoch)
  },
)

t.test('a replica on a new disk may lead once it has caught up there', async (t) => {
  const cluster = withTopic().lose(2, 3, 1)
  cluster.register(1, null, uuid(77))
  cluster.beat(1)
  t.match(
    cluster.partition('a'),
    { leader: -1, directories: [1, 2, 3].map(directoryOf) },
    'it may lack data',
  )
  cluster.controller.lost(3)
  cluster.returnClean(3)
  t.match(cluster.partition('a'), { leader: 3 })
  t.match(cluster.alterIsr('a', [1, 3]), { errorCode: E.INELIGIBLE_REPLICA })
  t.equal(cluster.assign(1, uuid(77), 'a'), E.NONE, 'another replica has the records')
  cluster.alterIsr('a', [1, 3])
  t.match(cluster.partition('a'), {
    isr: [1, 3],
    directories: [uuid(77), directoryOf(2), directoryOf(3)],
  })
})

t.test("a change of one topic's minimum leaves the others' eligible replicas alone", async (t) => {
  const cluster = withTopic()
  cluster.create('b', {
    assignments: [{ partitionIndex: 0, brokerIds: [1, 2, 3] }],
    ...TWO_IN_SYNC,
  })
  cluster.lose(2, 3)
  const eligibleAfter = (resourceType: number, resourceName: string) => {
    const configs = [{ name: 'min.insync.replicas', configOperation: 0, value: '3' }]
    const resources = [{ resourceType, resourceName, configs }]
    cluster.ask('incrementalAlterConfigs', { resources, validateOnly: false })
    return ['a', 'b'].map((name) => cluster.partition(name).eligibleLeaderReplicas)
  }
  t.same(eligibleAfter(2, 'a'), [[], [3]])
  t.same(eligibleAfter(4, ''), [[], []], "the cluster's minimum concerns all")
})
