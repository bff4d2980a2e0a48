// The rooms of a broker, in the order in which data passes through them.
export { GroupLogReader } from './coordinators/group-log.ts'
export type {
  Activity,
  GroupMember,
  Lookup,
  OffsetRun,
  Place,
  Reading,
  Refusal,
  Writing,
} from './network/activity/activity.ts'
export { DataFolderError } from './node/data-folder.ts'
export { kinds } from './node/kinds.ts'
export type { NodeMeasures, TopicState } from './node/node-measures.ts'
export type { NodeProps } from './node/node-props.ts'
export type { NodeStatus } from './node/node-status.ts'
export type { ControllerProtocol, VoterMeasures } from './protocols/controller-protocol.ts'
export type { NewTopic, NodeProtocol } from './protocols/node-protocol.ts'
export type { BrokerView } from './view/broker-view.ts'
