// The APIs between brokers, and their versions: both sides run this same software.

import type { AnyApi } from '@actorlog/protocol'
import {
  addPartitionsToTxnApi,
  addRaftVoterApi,
  allocateProducerIdsApi,
  alterClientQuotasApi,
  alterConfigsApi,
  alterPartitionApi,
  alterPartitionReassignmentsApi,
  alterUserScramCredentialsApi,
  assignReplicasToDirsApi,
  beginQuorumEpochApi,
  brokerHeartbeatApi,
  brokerRegistrationApi,
  createAclsApi,
  createPartitionsApi,
  createTopicsApi,
  deleteAclsApi,
  deleteShareGroupStateApi,
  deleteTopicsApi,
  describeQuorumApi,
  electLeadersApi,
  endQuorumEpochApi,
  envelopeApi,
  fetchApi,
  fetchSnapshotApi,
  incrementalAlterConfigsApi,
  initializeShareGroupStateApi,
  listOffsetsApi,
  listPartitionReassignmentsApi,
  produceApi,
  readShareGroupStateApi,
  readShareGroupStateSummaryApi,
  removeRaftVoterApi,
  unregisterBrokerApi,
  unregisterControllerApi,
  updateFeaturesApi,
  updateRaftVoterApi,
  voteApi,
  writeShareGroupStateApi,
  writeTxnMarkersApi,
} from '@actorlog/protocol/client'

/** One API between brokers. */
export interface GateApi {
  readonly api: AnyApi
  /** The name that the rooms use. */
  readonly name: string
  /** Belongs to the quorum and may go to any voter; all others are for the active controller. */
  readonly isQuorum: boolean
}

function of(name: string, api: unknown, isQuorum = false): GateApi {
  return { name, api: api as AnyApi, isQuorum }
}

/** Served by the receiving broker's API handlers, not by a controller. */
const handled: readonly GateApi[] = [
  of('produce', produceApi),
  of('listOffsets', listOffsetsApi),
  of('addPartitionsToTxn', addPartitionsToTxnApi),
  of('writeTxnMarkers', writeTxnMarkersApi),
  of('initializeShareGroupState', initializeShareGroupStateApi),
  of('readShareGroupState', readShareGroupStateApi),
  of('writeShareGroupState', writeShareGroupStateApi),
  of('deleteShareGroupState', deleteShareGroupStateApi),
  of('readShareGroupStateSummary', readShareGroupStateSummaryApi),
]

/** The API keys of those. */
export const handledApiKeys: ReadonlySet<number> = new Set(handled.map(({ api }) => api.key))

const all: readonly GateApi[] = [
  ...handled,
  of('fetch', fetchApi, true),
  of('fetchSnapshot', fetchSnapshotApi, true),
  of('vote', voteApi, true),
  of('beginQuorumEpoch', beginQuorumEpochApi, true),
  of('endQuorumEpoch', endQuorumEpochApi, true),
  of('addRaftVoter', addRaftVoterApi, true),
  of('removeRaftVoter', removeRaftVoterApi, true),
  of('updateRaftVoter', updateRaftVoterApi, true),
  of('describeQuorum', describeQuorumApi),
  of('createTopics', createTopicsApi),
  of('deleteTopics', deleteTopicsApi),
  of('createPartitions', createPartitionsApi),
  of('alterConfigs', alterConfigsApi),
  of('incrementalAlterConfigs', incrementalAlterConfigsApi),
  of('createAcls', createAclsApi),
  of('deleteAcls', deleteAclsApi),
  of('alterUserScramCredentials', alterUserScramCredentialsApi),
  of('alterClientQuotas', alterClientQuotasApi),
  of('envelope', envelopeApi),
  of('electLeaders', electLeadersApi),
  of('alterPartitionReassignments', alterPartitionReassignmentsApi),
  of('listPartitionReassignments', listPartitionReassignmentsApi),
  of('alterPartition', alterPartitionApi),
  of('brokerRegistration', brokerRegistrationApi),
  of('brokerHeartbeat', brokerHeartbeatApi),
  of('unregisterBroker', unregisterBrokerApi),
  of('unregisterController', unregisterControllerApi),
  of('updateFeatures', updateFeaturesApi),
  of('assignReplicasToDirs', assignReplicasToDirsApi),
  of('allocateProducerIds', allocateProducerIdsApi),
]

/** By API key. */
export const gateApis: ReadonlyMap<number, GateApi> = new Map(
  all.map((entry) => [entry.api.key, entry]),
)

const byName: ReadonlyMap<string, GateApi> = new Map(all.map((entry) => [entry.name, entry]))

/** By the name that the rooms use. */
export function gateApiNamed(name: string): GateApi {
  const found = byName.get(name)
  if (found === undefined) throw new Error(`brokers do not ask each other for '${name}'`)
  return found
}
