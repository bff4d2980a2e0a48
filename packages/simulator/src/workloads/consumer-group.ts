// Members of a consumer group (KIP-848) share all partitions, read, and commit what they have read. They join and leave
// at random times; the first one always stays.
import { ConsumerHeartbeats } from '../clients/consumer-heartbeats.ts'
import { HeartbeatConsumer } from '../clients/heartbeat-consumer.ts'
import {
  HEARTBEAT_GROUP_PARAMS,
  HeartbeatGroup,
  type HeartbeatGroupParams,
} from './heartbeat-group.ts'
import type { WorkloadKind } from './workload.ts'

/** The parameters of a consumer group. */
export interface ConsumerGroupParams extends HeartbeatGroupParams {
  readonly assignor: string
  readonly isStatic: boolean
  /** Every other member subscribes by a regular expression. */
  readonly usesRegex: boolean
}

/** Members, commits, reconciliation. */
export const consumerGroup: WorkloadKind<ConsumerGroupParams> = {
  name: 'consumer-group',
  needsKafka4: () => true,
  summary: 'consumers of a group of KIP-848 read and commit, while members come and go',
  params: {
    ...HEARTBEAT_GROUP_PARAMS,
    assignor: { type: 'choice', of: ['uniform', 'range'], mild: 'uniform' },
    isStatic: { type: 'flag', mild: false },
    usesRegex: { type: 'flag', mild: false },
    rate: { type: 'number', min: 1, max: 30, mild: 2 },
  },
  calls: {
    often: ['Produce', 'Fetch'],
    seldom: ['FindCoordinator', 'ConsumerGroupHeartbeat', 'OffsetCommit', 'OffsetFetch'],
  },
  isWriter: true,
  start: (stage, { id, params }) =>
    new HeartbeatGroup(stage, id, params, (parts, at, common) => {
      const instance = params.isStatic ? `${common.group}-${at}` : undefined
      const usesRegex = params.usesRegex && at % 2 === 1
      const options = { ...common, instance, usesRegex, assignor: params.assignor }
      return new HeartbeatConsumer(parts, stage.history, options, (coordinator) => {
        return new ConsumerHeartbeats(parts, coordinator, options)
      })
    }),
}
