// Random members of both protocols against one shard whose writes fail and whose leadership moves. The log never gives
// a partition to two members, the live state is what the log says, and the group settles once the faults end.
import { searchSize } from '@actorlog/assert/long-tests'
import { errorCodes as E } from '@actorlog/protocol'
import {
  decodeAssignment,
  encodeAssignment,
  encodeSubscription,
} from '@actorlog/protocol/consumer-protocol'
import * as fc from 'fast-check'
import t from 'tap'
import { CommittedState } from '../committed-state.ts'
import { encodeGroupRecord, type GroupRecord } from '../group-record.ts'
import { beating, GROUP, joining, ShardWorld, syncing } from '../shard-world.test.kit.ts'
import type { Partitions } from './partitions.ts'

const ALL = [0, 1, 2, 3, 4, 5, 6, 7]

/** A client; `step` takes the response to its last request, unless that is lost, and sends the next. */
interface Client {
  owned: readonly number[]
  step(isLost: boolean): void
  leave(): void
}

function newClient(world: ShardWorld, memberId: string, instanceId: string | null): Client {
  let [epoch, waiter, topicPartitions]: [number, string | undefined, Partitions] = [
    0,
    undefined,
    [],
  ]
  const send = (memberEpoch: number) =>
    world.call('consumerGroupHeartbeat', {
      ...{ groupId: GROUP, memberId, memberEpoch, instanceId, rackId: null, serverAssignor: null },
      ...{
        rebalanceTimeoutMs: 30_000,
        subscribedTopicNames: ['orders'],
        subscribedTopicRegex: null,
      },
      topicPartitions,
    })
  return {
    get owned() {
      return topicPartitions.flatMap(({ partitions }) => partitions)
    },
    step(isLost) {
      const response =
        waiter === undefined ? undefined : world.replyTo<'consumerGroupHeartbeat'>(waiter)
      if (waiter !== undefined && response === undefined) return
      const removed: number[] = [E.UNKNOWN_MEMBER_ID, E.FENCED_MEMBER_EPOCH, E.GROUP_ID_NOT_FOUND]
      if (!isLost && response?.errorCode === 0) {
        epoch = response.memberEpoch
        topicPartitions = response.assignment?.topicPartitions ?? topicPartitions
      } else if (removed.includes(response?.errorCode ?? 0)) [epoch, topicPartitions] = [0, []]
      waiter = send(epoch)
    },
    leave() {
      ;[epoch, waiter, topicPartitions] = [0, undefined, []]
      send(instanceId === null ? -1 : -2)
    },
  }
}

function classicClient(world: ShardWorld): Client {
  const protocols = [
    { name: 'range', metadata: encodeSubscription({ topics: ['orders'], userData: null }, 1) },
  ]
  let [memberId, generationId, waiter] = ['', -1, '']
  let asked: 'nothing' | 'joinGroup' | 'syncGroup' | 'heartbeat' = 'nothing'
  const client: Client = {
    owned: [],
    step() {
      const response = world.replyTo<'joinGroup'>(waiter)
      if (asked !== 'nothing' && response === undefined) return
      if (response?.errorCode === E.UNKNOWN_MEMBER_ID) memberId = ''
      else if (asked === 'joinGroup') memberId = response?.memberId || memberId
      if (asked === 'nothing' || response?.errorCode !== 0) {
        client.owned = []
        asked = 'joinGroup'
        waiter = world.call(asked, joining({ memberId, protocols, sessionTimeoutMs: 45_000 }))
      } else if (asked === 'joinGroup') {
        generationId = response.generationId ?? -1
        const assignments = response.members.map(({ memberId }, at, all) => {
          const assignedPartitions = [
            { topic: 'orders', partitions: ALL.filter((it) => it % all.length === at) },
          ]
          return {
            memberId,
            assignment: encodeAssignment({ assignedPartitions, userData: null }, 1),
          }
        })
        asked = 'syncGroup'
        waiter = world.call(asked, syncing({ memberId, generationId, assignments }))
      } else {
        const bytes = world.replyTo<'syncGroup'>(waiter)?.assignment
        if (bytes?.length)
          client.owned = decodeAssignment(bytes).assignedPartitions.flatMap((it) => it.partitions)
        asked = 'heartbeat'
        waiter = world.call(asked, beating({ memberId, generationId }))
      }
    },
    leave() {
      const members = [{ memberId, groupInstanceId: null, reason: null }]
      world.call('leaveGroup', { groupId: GROUP, memberId, members })
      client.owned = []
      asked = 'nothing'
      memberId = ''
    },
  }
  return client
}

/** Replays the log as strictly as Apache Kafka does. */
function checkLog(log: readonly GroupRecord[]): void {
  const held = new Map<string, number[]>()
  const members = new Set<string>()
  let type = 'none'
  for (const record of log) {
    if (record.type === 'groupMetadata') {
      if (type === 'consumer') throw new Error('a classic record in a consumer group')
      type = record.value === null ? 'none' : 'classic'
    } else if (type === 'classic') throw new Error(`${record.type} in a classic group`)
    else
      type = record.type === 'consumerGroupMetadata' && record.value === null ? 'none' : 'consumer'
    if (type === 'none' && members.size > 0) throw new Error('a group with members is deleted')
    if (record.type === 'consumerGroupMemberMetadata') {
      if (record.value !== null) members.add(record.key.memberId)
      else if (held.has(record.key.memberId))
        throw new Error('a member is deleted before its assignment')
      else members.delete(record.key.memberId)
    }
    if (record.type !== 'consumerGroupCurrentMemberAssignment') continue
    const { assignedPartitions = [], partitionsPendingRevocation = [] } = record.value ?? {}
    held.set(
      record.key.memberId,
      [...assignedPartitions, ...partitionsPendingRevocation].flatMap((it) => it.partitions),
    )
    if (record.value === null) held.delete(record.key.memberId)
    const all = [...held.values()].flat()
    if (new Set(all).size < all.length) throw new Error(`two owners: ${JSON.stringify([...held])}`)
  }
}

const textOf = (records: Iterable<GroupRecord>) =>
  Array.from(records, (record) => Object.values(encodeGroupRecord(record)).join(' '))
    .sort()
    .join('\n')

const verbs = [
  'step',
  'step',
  'step',
  'step',
  'step',
  'step',
  'lose',
  'leave',
  'replicate',
  'replicate',
  'fail',
  'late',
  'move',
  'wait',
] as const

t.test('one owner for each partition, whatever fails', async (t) => {
  const steps = fc.array(fc.tuple(fc.constantFrom(...verbs), fc.nat(4)), {
    minLength: 60,
    maxLength: 200,
  })
  const holds = fc.property(steps, fc.integer({ min: 1, max: 31 }), (script, staying) => {
    const world = new ShardWorld()
    world.isReplicating = false
    const clients = [
      newClient(world, 'anna', null),
      newClient(world, 'bert', null),
      newClient(world, 'carl', 'one'),
      classicClient(world),
      classicClient(world),
    ]
    for (const [verb, who] of script) {
      if (verb === 'step' || verb === 'lose') clients[who]?.step(verb === 'lose')
      else if (verb === 'leave') clients[who]?.leave()
      else if (verb === 'replicate') world.replicate(who + 1)
      else if (verb === 'fail') world.fail(E.NOT_ENOUGH_REPLICAS)
      else if (verb === 'late') world.fail(E.REQUEST_TIMED_OUT, true)
      else if (verb === 'move') world.failover()
      else world.after(who * 8000)
    }
    world.isReplicating = true
    world.replicate()
    const live = clients.filter((_, at) => (staying >> at) & 1)
    for (let round = 0; round < 60; round++) {
      for (const client of live) client.step(false)
      world.after(3000)
    }
    checkLog(world.log)
    const owned = live.flatMap((client) => client.owned).sort()
    if (owned.join() !== ALL.join()) throw new Error(`the members own ${owned}`)
    const loaded = new CommittedState()
    for (const [offset, record] of world.log.entries())
      loaded.replay(record, { offset, producerId: -1 })
    return textOf(loaded.records()) === textOf(world.coordinator.records())
  })
  await t.resolves(fc.assert(holds, { numRuns: searchSize(60, 300) }))
})
