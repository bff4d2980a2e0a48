// The rooms of a broker, in the order in which data passes through them.

export { DISCONNECTED_GRACE_MS } from '@actorlog/groups'
export { GroupLogReader } from './coordinators/group-log.ts'
export { withoutMarkers } from './network/events/sent-offsets.ts'
export { DataFolderError } from './node/data-folder.ts'
export { kinds } from './node/kinds.ts'
export type { NodeMeasures, TopicState } from './node/node-measures.ts'
export type { NodeProps } from './node/node-props.ts'
export type { NodeStatus } from './node/node-status.ts'
export type { StoredSettings } from './node/stored-settings.ts'
export type {
  AssignedTopic,
  ClientEvent,
  ClientEventBatch,
  ClientEventOf,
  ConnectionEvent,
  Place,
  Subject,
} from './protocols/client-events.ts'
export type { ControllerProtocol, VoterMeasures } from './protocols/controller-protocol.ts'
export type { NewTopic, NodeProtocol } from './protocols/node-protocol.ts'
export type { BrokerView } from './view/broker-view.ts'
export { INTERNAL_TOPICS } from './view/broker-view.ts'
