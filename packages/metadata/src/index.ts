// The state of the cluster, and the decisions of the active controller.

export { decodeBatch, encodeBatch } from './batch.ts'
export { Controller, type ControllerOptions } from './controller/controller.ts'
export { knowsCordons } from './controller/cordoned-dirs.ts'
export { PARTITIONS_PER_REQUEST_MAX } from './controller/create-topics.ts'
export type {
  ControllerApis,
  ControllerRequest,
  ControllerResponse,
  Decision,
  Moment,
} from './controller/decision.ts'
export { principalParts } from './controller/delegation-tokens.ts'
export {
  BOOTSTRAP_LEVELS,
  bootstrapLevels,
  bootstrapRecords,
  disabledFeatures,
  featureFault,
  hasHostRanges,
  metadataVersionOf,
  SUPPORTED_FEATURES,
  supportedFeatures,
} from './controller/features.ts'
export { canLead, isActive } from './controller/leader-places.ts'
export { knowsDirectories } from './controller/log-dirs.ts'
export { faultOfTopicName } from './controller/topic-names.ts'
export {
  type Change,
  delta,
  type LocalChanges,
  localChanges,
  type MetadataDelta,
  type ReplicaChange,
} from './delta.ts'
export {
  directoryOfReplica,
  hasDirectory,
  isReservedDirectory,
  LOST_DIRECTORY,
} from './directories.ts'
export {
  type BrokerImage,
  type ConfigImage,
  ConfigResource,
  type ControllerImage,
  configKey,
  configOf,
  EMPTY_IMAGE,
  type ListenerImage,
  type MetadataImage,
  NO_LEADER,
  type PartitionImage,
  type SupportedFeature,
  type TopicImage,
  topicByName,
  topicConfig,
} from './image.ts'
export { type ImagePatch, imagePatch, patchedImage } from './image-patch.ts'
export type { MetadataBatch, MetadataRecord } from './metadata-record.ts'
export { PersistentMap } from './persistent-map.ts'
export { replay } from './replay.ts'
export { hasUnknownCodes, matchesAcl } from './security/acl-filter.ts'
export { tokenHmac } from './security/hashes.ts'
export {
  aclsOf,
  clientQuotasOf,
  delegationTokenOf,
  delegationTokensOf,
  entityKey,
  orderedEntity,
  scramCredentialOf,
  scramCredentialsOf,
} from './security/records.ts'
export { snapshotBatches } from './snapshot.ts'
