// The source of a consumer's partitions: all partitions of its topics, or those its group assigns.

import type { Millis } from '@actorlog/io-interfaces'
import { isInstance } from '@actorlog/io-node/errors'
import { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import type { TransactionOffsets } from '../transactions/transaction.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { Assigned } from './assigned.ts'
import { CallbackFailure, type Callbacks } from './callbacks.ts'
import type { AnyConsumerOptions } from './consumer.ts'
import type { GivenOffsets } from './given-offsets.ts'
import { PartitionFlow } from './partition-flow.ts'
import type { Settings } from './settings.ts'
import type { Subscription } from './subscription.ts'

const findTopicMs = 30_000

/** The consumer as its source sees it. */
export interface SourceHooks {
  readonly subscription: Subscription
  readonly settings: Settings
  readonly lane: string
  readonly options: AnyConsumerOptions
  readonly assigned: Assigned
  readonly callbacks: Callbacks
  readonly givenOffsets: GivenOffsets
  /** Replaces the set of partitions to read. */
  flows(flows: readonly PartitionFlow[]): void
  /** Adds partitions to those being read. */
  added(flows: readonly PartitionFlow[]): void
  /** Stops reading some partitions; what was fetched for the `kept` ones is still delivered. */
  removed(gone: readonly PartitionFlow[], kept: readonly PartitionFlow[]): void
  /** Stops delivery until `flows` or `removed` is called, and resolves once the loop holds nothing. */
  quiet(): Promise<void>
  failed(error: unknown): void
  lastPollAt(): number | undefined
}

/** Offsets for a transaction, which calls `committed` once its commit is confirmed. */
export interface OffsetsToCommit {
  readonly offsets: TransactionOffsets
  readonly committed: () => void
}

/** Provides a consumer's partitions. */
export interface Source {
  start(): void
  /** The names of the subscription have changed. */
  resubscribe(): void
  /** The loop asked for the next record. */
  asked(): void
  commit(deadline: Deadline): Promise<void>
  /** Commits if the consumer does so by itself. Never rejects: a failure is an event. */
  autoCommit(): Promise<void>
  /** The positions that are not committed, for a transaction that began at `beganAt`. */
  transactionOffsets(beganAt: Millis): OffsetsToCommit
  /** Gives the partitions up and calls no hook afterwards. Rejects with an error that `onRevoked` throws. */
  stop(): Promise<void>
}

/** All partitions, or those that the options name; partitions and topics added later are read from their start. */
export function alone(cluster: Cluster, hooks: SourceHooks): Source {
  const { subscription, settings, options } = hooks
  let isStopped = false
  let unsubscribe: (() => void) | undefined
  const flowsNow = (isFirst: boolean): PartitionFlow[] => {
    const byTopic = Map.groupBy(hooks.assigned.flows, (flow) => flow.topic)
    return subscription.names.flatMap((topic) => {
      // A topic missing from one view may be back in the next: keep its partitions.
      const read = byTopic.get(topic) ?? []
      const count = Math.max(read.length, cluster.view.topic(topic)?.count ?? 0)
      const wanted = options.partitions ?? Array.from({ length: count }, (_, index) => index)
      return wanted.map((partition) => {
        const known = hooks.assigned.find({ topic, partition })
        if (known !== undefined) return known
        const flow = new PartitionFlow(topic, partition)
        if (!isFirst) flow.restart('earliest')
        else if (typeof settings.from === 'number') hooks.givenOffsets.begin(flow, settings.from)
        else flow.restart(settings.from)
        return flow
      })
    })
  }
  const noticeNew = (): void => {
    const flows = flowsNow(false)
    const wanted = new Set(flows)
    const gone = hooks.assigned.flows.filter((flow) => !wanted.has(flow))
    if (gone.length > 0) hooks.removed(gone, flows)
    else if (flows.length > hooks.assigned.flows.length) hooks.added(flows)
  }
  const begin = async (): Promise<void> => {
    const deadline = new Deadline(cluster.doors, {}, findTopicMs)
    const partition = Math.max(0, ...(options.partitions ?? []))
    await cluster.lookUpAll(subscription.named)
    for (const topic of subscription.named) await cluster.findTopic(topic, deadline, { partition })
    if (subscription.hasPatterns) await cluster.refreshWithin(deadline)
    if (isStopped) return
    hooks.flows(flowsNow(true))
    await hooks.callbacks.call('onAssigned', hooks.assigned.flows)
    if (isStopped) return
    unsubscribe = cluster.onChange(noticeNew)
    noticeNew()
  }
  return {
    start: () => {
      begin().catch((error: unknown) => {
        hooks.failed(isInstance(error, CallbackFailure) ? error.cause : error)
      })
    },
    resubscribe: () => cluster.refreshSoon(),
    asked: () => {},
    commit: () => Promise.reject(nowhere()),
    autoCommit: () => Promise.resolve(),
    transactionOffsets: () => {
      throw nowhere()
    },
    stop: () => {
      isStopped = true
      unsubscribe?.()
      return Promise.resolve()
    },
  }
}

function nowhere(): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', 'a consumer without a group cannot commit', {
    hint: "pass group: 'name'",
  })
}
