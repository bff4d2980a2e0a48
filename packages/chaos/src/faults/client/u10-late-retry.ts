// A write is stored, and its client can retry only much later, at a leader that has rebuilt its producer state since.
// That leader recognizes the retry only if nobody has deleted the record meanwhile.
import type { ProduceRequest } from '@actorlog/protocol/client'
import type { Call } from '../../world/calls.ts'
import type { PartitionView } from '../../world/cluster-view.ts'
import type { Removal } from '../../world/hook.ts'
import type { World } from '../../world/world.ts'
import { again, allOf, brokerParty, restartAll, startAll } from '../again.ts'
import type { BegunFault, FaultKind } from '../fault.ts'
import { CUT, linkRule } from '../network/link-rule.ts'
import { API, callRule } from '../protocol/call-rule.ts'

type LateRetryParams = {
  readonly ms: number
  readonly leader: string
  readonly writes: string
}

/** With fewer, a partition takes no writes while one is down. */
const SPARE_REPLICAS_MIN = 3
/** The preferred replica may be the leader, which must first store the write and those behind it. */
const STOP_AFTER_MS = 1_500
const LOOK = { msMin: 250, msMax: 250 }

/** From one write on, keeps all answers from its client until the partition has such a leader. */
export const lateRetry: FaultKind<LateRetryParams> = {
  id: 'U10',
  name: 'late-retry',
  family: 'client',
  budget: 'safe',
  summary:
    'A write is stored, and its client gets no response for `ms`. It then retries at a `leader` that has restarted, or that was down meanwhile.',
  aims: 'calls',
  apis: ['Produce'],
  params: {
    ms: { type: 'number', min: 9000, max: 14000, mild: 9000 },
    leader: { type: 'choice', of: ['restarted', 'late-follower'], mild: 'restarted' },
    writes: { type: 'choice', of: ['any', 'without-transaction'], mild: 'any' },
  },
  lasts: { msMin: 15000, msMax: 25000 },
  begin(world, fault) {
    let ending: Removal | undefined
    const waiting = callRule(
      world,
      fault,
      (call) => {
        const written = ending === undefined ? writtenBy(world, fault, call) : undefined
        if (written !== undefined) ending = delayRetry(world, fault, call.from, written)
        return undefined
      },
      [API.produce],
    )
    return allOf([waiting, () => ending?.()])
  },
}

/** A partition that the request writes to and that its broker leads, if it is a request for this fault. */
function writtenBy(
  { cluster }: World,
  { params, target }: BegunFault<LateRetryParams>,
  call: Call,
): PartitionView | undefined {
  const { acks, transactionalId, topicData } = call.body as ProduceRequest
  if (acks === 0 || (params.writes !== 'any' && transactionalId !== null)) return undefined
  const named = 'calls' in target ? target.calls.topic : undefined
  return cluster
    .partitions()
    .find(
      ({ topic, partition, leader }) =>
        leader === call.broker &&
        topic === (named ?? topic) &&
        topicData.some(
          ({ name, topicId, partitionData }) =>
            (name ? name === topic : topicId === cluster.topicId?.(topic)) &&
            partitionData.some(({ index }) => index === partition),
        ),
    )
}

function delayRetry(
  world: World,
  fault: BegunFault<LateRetryParams>,
  client: string,
  { topic, partition, replicas }: PartitionView,
): Removal {
  const { cluster, processes } = world
  // One way only: what the client sends on its open connections is stored too, and is not acknowledged either.
  const answers = cluster.brokers.map((broker) => ({ from: brokerParty(broker), to: client }))
  const reconnect = linkRule(world, fault, answers, CUT)
  const isLate = fault.params.leader === 'late-follower' && replicas.length >= SPARE_REPLICAS_MIN
  // Only the preferred replica can be elected on request.
  const restarted = isLate ? replicas.slice(0, 1) : replicas
  const stopping = world.later(STOP_AFTER_MS, () => {
    for (const broker of isLate ? restarted : []) processes.stop(broker)
  })
  let electing: Removal = () => {}
  const returning = world.later(fault.params.ms, () => {
    restartAll(world, restarted)
    for (const broker of restarted) fault.fired(brokerParty(broker))
    if (!isLate) return reconnect()
    electing = again(world, fault.random, LOOK, () => {
      const { leader = -1, isr = [] } = cluster.partition(topic, partition) ?? {}
      if (restarted.includes(leader)) {
        electing()
        reconnect()
      } else if (isr.some((broker) => restarted.includes(broker)))
        world.administer({ type: 'electLeaders', topic, partition })
    })
  })
  return allOf([reconnect, stopping, returning, () => electing(), () => startAll(world, restarted)])
}
