// Threads of a Kafka Streams application (KIP-1071) share all tasks, read, and commit what they have read, some of them
// too late. They join and leave at random times; the first one always stays.
import { HeartbeatConsumer } from '../clients/heartbeat-consumer.ts'
import { StreamsHeartbeats } from '../clients/streams-heartbeats.ts'
import {
  HEARTBEAT_GROUP_PARAMS,
  HeartbeatGroup,
  type HeartbeatGroupParams,
} from './heartbeat-group.ts'
import type { WorkloadKind } from './workload.ts'

/** The parameters of a streams group. Its timeouts and the number of standby tasks are the brokers' settings. */
export interface StreamsGroupParams extends HeartbeatGroupParams {
  readonly threadsPerProcess: number
  /** Tasks have changelog topics, which the brokers create, and standby copies. */
  readonly isStateful: boolean
  /** After giving up a task, a member commits for it once more with its old epoch. */
  readonly commitsLate: boolean
}

/** Tasks, standby copies, internal topics, fenced commits. */
export const streamsGroup: WorkloadKind<StreamsGroupParams> = {
  name: 'streams-group',
  needsKafka4: () => true,
  summary: 'members of a streams group of KIP-1071 run tasks and commit, while members come and go',
  params: {
    ...HEARTBEAT_GROUP_PARAMS,
    threadsPerProcess: { type: 'number', min: 1, max: 3, mild: 1 },
    isStateful: { type: 'flag', mild: false },
    commitsLate: { type: 'flag', mild: false },
    rate: { type: 'number', min: 1, max: 30, mild: 2 },
  },
  calls: {
    often: ['Produce', 'Fetch'],
    seldom: ['FindCoordinator', 'StreamsGroupHeartbeat', 'OffsetCommit', 'OffsetFetch'],
  },
  isWriter: true,
  start: (stage, { id, params }) =>
    new HeartbeatGroup(stage, id, params, (parts, at, common) => {
      const process = `process-${Math.floor(at / params.threadsPerProcess)}`
      const { isStateful, commitsLate } = params
      const options = { ...common, instance: undefined, process, isStateful, commitsLate }
      return new HeartbeatConsumer(parts, stage.history, options, (coordinator) => {
        return new StreamsHeartbeats(coordinator, options)
      })
    }),
}
