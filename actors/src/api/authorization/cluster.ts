// The rules of the APIs that administer the cluster: brokers, the quorum, ACLs, users, tokens and quotas.
import { grantingSpellings } from '@actorlog/access'
import { errorCodes } from '@actorlog/protocol'
import { tokenNotCreated, tokenRefusal } from '../38-41-delegation-tokens.ts'
import { CLUSTER_DENIAL, CLUSTER_DENIED, partitionErrors, type Rules } from './rule.ts'

const DENIED = { throttleTimeMs: 0, ...CLUSTER_DENIAL }

export const CLUSTER_RULES: Rules<
  | 'describeCluster'
  | 'describeLogDirs'
  | 'alterReplicaLogDirs'
  | 'electLeaders'
  | 'alterPartitionReassignments'
  | 'listPartitionReassignments'
  | 'describeQuorum'
  | 'addRaftVoter'
  | 'removeRaftVoter'
  | 'updateFeatures'
  | 'unregisterBroker'
  | 'unregisterController'
  | 'describeAcls'
  | 'createAcls'
  | 'deleteAcls'
  | 'describeUserScramCredentials'
  | 'alterUserScramCredentials'
  | 'describeClientQuotas'
  | 'alterClientQuotas'
  | 'createDelegationToken'
  | 'describeDelegationToken'
> = {
  describeCluster: (request, may, serve) =>
    serve(request, (response) => ({
      ...response,
      clusterAuthorizedOperations: may.clusterOperations(response.clusterAuthorizedOperations),
    })),

  describeLogDirs: (request, may, serve) =>
    may.cluster('describe') ? serve(request) : { answer: { ...DENIED, results: [] } },

  alterReplicaLogDirs(request, may, serve) {
    if (may.cluster('alter')) return serve(request)
    const results = request.dirs
      .flatMap(({ topics }) => topics)
      .map(({ name, partitions }) => ({
        topicName: name,
        partitions: partitionErrors(partitions, CLUSTER_DENIED),
      }))
    return { answer: { throttleTimeMs: 0, results } }
  },

  electLeaders(request, may, serve) {
    if (may.cluster('alter')) return serve(request)
    const replicaElectionResults = (request.topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, ...CLUSTER_DENIAL })),
    }))
    // Version 0 has no error of the whole request.
    const errorCode = may.caller.apiVersion === 0 ? errorCodes.NONE : CLUSTER_DENIED
    return { answer: { throttleTimeMs: 0, errorCode, replicaElectionResults } }
  },

  alterPartitionReassignments(request, may, serve) {
    if (may.cluster('alter')) return serve(request)
    const responses = request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...CLUSTER_DENIAL })),
    }))
    return { answer: { ...DENIED, responses } }
  },

  listPartitionReassignments(request, may, serve) {
    if (may.cluster('describe')) return serve(request)
    const nowhere = { replicas: [], addingReplicas: [], removingReplicas: [] }
    const topics = (request.topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...nowhere })),
    }))
    return { answer: { ...DENIED, topics } }
  },

  describeQuorum: (request, may, serve) =>
    may.cluster('describe') ? serve(request) : { answer: { ...CLUSTER_DENIAL, topics: [] } },

  addRaftVoter: (request, may, serve) =>
    may.cluster('alter') ? serve(request) : { answer: DENIED },

  removeRaftVoter: (request, may, serve) =>
    may.cluster('alter') ? serve(request) : { answer: DENIED },

  updateFeatures: (request, may, serve) =>
    may.cluster('alter') ? serve(request) : { answer: { ...DENIED, results: [] } },

  unregisterBroker: (request, may, serve) =>
    may.cluster('alter') ? serve(request) : { answer: DENIED },

  unregisterController: (request, may, serve) =>
    may.cluster('alter') ? serve(request) : { answer: DENIED },

  describeAcls: (request, may, serve) =>
    may.cluster('describe') ? serve(request) : { answer: { ...DENIED, resources: [] } },

  createAcls: (request, may, serve) =>
    may.cluster('alter')
      ? serve(request)
      : { answer: { throttleTimeMs: 0, results: request.creations.map(() => CLUSTER_DENIAL) } },

  deleteAcls(request, may, serve) {
    if (may.cluster('alter')) return serve(request)
    const filterResults = request.filters.map(() => ({ ...CLUSTER_DENIAL, matchingAcls: [] }))
    return { answer: { throttleTimeMs: 0, filterResults } }
  },

  describeUserScramCredentials(request, may, serve) {
    if (may.cluster('describe')) return serve(request)
    const results = (request.users ?? []).map(() => ({
      user: '',
      ...CLUSTER_DENIAL,
      credentialInfos: [],
    }))
    return { answer: { ...DENIED, results } }
  },

  alterUserScramCredentials(request, may, serve) {
    if (may.cluster('alter')) return serve(request)
    const users = new Set([...request.deletions, ...request.upsertions].map(({ name }) => name))
    const results = Array.from(users, (user) => ({ user, ...CLUSTER_DENIAL }))
    return { answer: { throttleTimeMs: 0, results } }
  },

  describeClientQuotas: (request, may, serve) =>
    may.cluster('describeConfigs') ? serve(request) : { answer: { ...DENIED, entries: null } },

  alterClientQuotas(request, may, serve) {
    if (may.cluster('alterConfigs')) return serve(request)
    const entries = request.entries.map(({ entity }) => ({ entity, ...CLUSTER_DENIAL }))
    return { answer: { throttleTimeMs: 0, entries } }
  },

  createDelegationToken(request, may, serve) {
    const { caller } = may
    const { ownerPrincipalType, ownerPrincipalName } = request
    const owner = ownerPrincipalName
      ? `${ownerPrincipalType}:${ownerPrincipalName}`
      : caller.principal
    const isOwn = owner === caller.principal
    if (isOwn ? may.ownToken() : may.resource('createTokens', 'user', owner)) return serve(request)
    const errorCode = tokenRefusal(caller) || errorCodes.DELEGATION_TOKEN_AUTHORIZATION_FAILED
    return { answer: tokenNotCreated(request, caller, errorCode) }
  },

  describeDelegationToken: (request, may, serve) =>
    serve(request, (response) => ({
      ...response,
      tokens: response.tokens.filter((token) => {
        const [owner = '', ...renewers] = [token, ...token.renewers].map(
          (it) => `${it.principalType}:${it.principalName}`,
        )
        const requester = `${token.tokenRequesterPrincipalType}:${token.tokenRequesterPrincipalName}`
        const own = grantingSpellings(may.caller.principal, may.caller.earlier)
        return (
          [owner, requester, ...renewers].some((it) => own.includes(it)) ||
          may.resource('describe', 'delegationToken', token.tokenId) ||
          may.resource('describeTokens', 'user', owner)
        )
      }),
    })),
}
