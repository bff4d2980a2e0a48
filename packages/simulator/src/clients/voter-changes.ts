// An administrator removes a controller from the voters, and adds it again (KIP-853). That takes a look at the voters
// first: a vote belongs to a controller's directory, and adding it needs the controller's address.

import type { ClientParts } from '@actorlog/chaos/clients'
import type { AdminRequest } from '@actorlog/chaos/world'
import {
  addRaftVoterApi,
  type DescribeQuorumResponseListener,
  type DescribeQuorumResponseNode,
  type DescribeQuorumResponseReplicaState,
  describeQuorumApi,
  removeRaftVoterApi,
} from '@actorlog/protocol/client'
import type { Administrator } from './administrator.ts'

const REQUEST_MS = 5_000
const RETRY_MS = 1_000
/** After this many attempts the vote is not restored: the others manage without it. */
const TRIES_MAX = 30
const QUORUM_TOPIC = '__cluster_metadata'
/** With fewer voters, a majority that loses one more cannot recover by itself. */
const VOTERS_MIN = 3

/** Removes a controller from the voters, or adds it again. */
export type VoterRequest = Extract<AdminRequest, { readonly type: 'addVoter' | 'removeVoter' }>

interface Voter {
  readonly voterId: number
  readonly voterDirectoryId: DescribeQuorumResponseReplicaState['replicaDirectoryId']
  readonly listeners: readonly DescribeQuorumResponseListener[]
}

/** At most one vote is missing at a time, as far as this client can tell. Requests without an effect are not sent. */
export class VoterChanges {
  readonly #administrator: Administrator
  readonly #parts: ClientParts
  #missing: Voter | undefined
  #cancelRetry: () => void = () => {}

  constructor(administrator: Administrator, parts: ClientParts) {
    this.#administrator = administrator
    this.#parts = parts
  }

  /** Adding a voter is refused until the controller has caught up with the others. */
  ask(request: VoterRequest, tries = 1): void {
    const { caller } = this.#parts
    const body = () => {
      return { topics: [{ topicName: QUORUM_TOPIC, partitions: [{ partitionIndex: 0 }] }] }
    }
    const options = { timeoutMs: REQUEST_MS }
    caller.call(caller.anyBroker(), describeQuorumApi, body, options, (end) => {
      if (!('response' in end)) return this.#again(request, tries)
      const { topics, nodes } = end.response
      const voters = topics[0]?.partitions[0]?.currentVoters ?? []
      const its = voters.find(({ replicaId }) => replicaId === request.voter)
      if (request.type === 'removeVoter') this.#remove(request, its, voters.length, nodes)
      else if (its === undefined) this.#giveBack(request, tries)
      else if (this.#missing?.voterId === request.voter) this.#missing = undefined
    })
  }

  close(): void {
    this.#cancelRetry()
  }

  #remove(
    request: VoterRequest,
    its: DescribeQuorumResponseReplicaState | undefined,
    count: number,
    nodes: readonly DescribeQuorumResponseNode[],
  ): void {
    if (its === undefined || count < VOTERS_MIN || this.#missing !== undefined) return
    const { replicaId: voterId, replicaDirectoryId: voterDirectoryId } = its
    const { listeners = [] } = nodes.find(({ nodeId }) => nodeId === voterId) ?? {}
    this.#missing = { voterId, voterDirectoryId, listeners }
    const body = () => ({ clusterId: null, voterId, voterDirectoryId })
    this.#administrator.call(removeRaftVoterApi, body, request, (answer) => [answer])
  }

  #giveBack(request: VoterRequest, tries: number): void {
    const missing = this.#missing
    if (missing?.voterId !== request.voter) return
    const body = () => ({ ...missing, clusterId: null, timeoutMs: REQUEST_MS })
    const done = (isDone: boolean) => {
      if (isDone) this.#missing = undefined
      else this.#again(request, tries)
    }
    this.#administrator.call(addRaftVoterApi, body, request, (answer) => [answer], done)
  }

  #again(request: VoterRequest, tries: number): void {
    if (request.type === 'removeVoter' || tries >= TRIES_MAX) return
    this.#cancelRetry = this.#parts.doors.timer(RETRY_MS, () => this.ask(request, tries + 1))
  }
}
