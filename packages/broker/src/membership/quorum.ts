// The controller quorum as the owner of a cluster changes it: takes a broker out of the voters, and out of the
// metadata. Every step looks at the quorum anew, so it may be repeated after an election or a timeout.
import type { ControllerProtocol } from '@actorlog/actors'
import { ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import { METADATA_TOPIC, type RaftRequest } from '@actorlog/raft'
import { ActorError, type ActorRef } from '@actorlog/runtime'
import type { Host } from '../host.ts'
import type { Member } from '../member.ts'
import { OperationError } from '../operation-error.ts'

const ASK = { timeoutMs: 5000 }
const RETRY_MS = 50
const STEP_MS_MAX = 30_000

interface QuorumReplica {
  readonly replicaId: number
  readonly replicaDirectoryId: string
}

/** The quorum according to its leader. */
export interface QuorumState {
  readonly leaderId: number
  readonly voters: readonly QuorumReplica[]
  readonly observers: readonly QuorumReplica[]
  /** The voters are configured, and not yet in the log (kraft.version 0). */
  readonly isStatic: boolean
}

/** Talks to the controllers of the running members. */
export class Quorum {
  readonly #host: Host
  readonly #clusterId: string
  readonly #members: () => readonly Member[]

  constructor(host: Host, clusterId: string, members: () => readonly Member[]) {
    this.#host = host
    this.#clusterId = clusterId
    this.#members = members
  }

  describe(signal?: AbortSignal): Promise<QuorumState> {
    return this.#until('the controller quorum has no leader', signal, () => this.#look())
  }

  /** Throws unless the quorum can go on without this member. */
  async expectCanLose(id: number, signal?: AbortSignal): Promise<void> {
    const { voters, isStatic } = await this.describe(signal)
    const others = voters.map(({ replicaId }) => replicaId).filter((other) => other !== id)
    if (others.length === voters.length) return
    if (others.length === 0 && this.#running.every((member) => member.id === id))
      throw new OperationError('BROKER_NOT_AVAILABLE', `broker ${id} is the only one that runs`)
    const down = others.filter((other) => !this.#isRunning(other))
    // Voters that are written to the log for the first time must all say which directory they have.
    if (down.length === 0 || (!isStatic && down.length < others.length / 2)) return
    throw new OperationError(
      'BROKER_NOT_AVAILABLE',
      `broker ${id} is a voter of the controller quorum, and these other voters are not running: ${down.join(', ')}`,
      'restart or resume them first',
    )
  }

  /**
   * Takes a member out of the voters; resolves with those that are left. A running observer takes its place first, so
   * that the quorum survives as many failures as before.
   */
  async removeVoter(id: number, signal?: AbortSignal): Promise<number[]> {
    const before = await this.describe(signal)
    const isVoter = (state: QuorumState, node: number): boolean =>
      state.voters.some(({ replicaId }) => replicaId === node)
    const successor = this.#running.find(
      (member) => member.id !== id && !isVoter(before, member.id),
    )
    return await this.#until(`broker ${id} is still a voter`, signal, async () => {
      const state = await this.#look()
      if (state === undefined) return undefined
      const leaving = state.voters.find(({ replicaId }) => replicaId === id)
      if (leaving === undefined) {
        // A leader that removes itself leads until that is committed.
        return state.leaderId === id ? undefined : state.voters.map(({ replicaId }) => replicaId)
      }
      if (state.isStatic) await this.#listVoters(state.leaderId, id)
      else if (successor?.state === 'running' && !isVoter(state, successor.id))
        await this.#add(state, successor.id)
      else await this.#change(state, { api: 'removeRaftVoter', body: this.#keyOf(leaving) })
      return undefined
    })
  }

  /** Removes the registration of a broker that is down, if it has one. */
  async unregister(brokerId: number, signal?: AbortSignal): Promise<void> {
    await this.#until(`broker ${brokerId} is still registered`, signal, async () => {
      const controller = await this.#controllerOf((await this.#look())?.leaderId)
      if (controller === undefined) return undefined
      const request = { api: 'unregisterBroker', body: { brokerId } } as const
      const { response } = await this.#host.system.ask(controller, { type: 'decide', request }, ASK)
      if (response?.api !== 'unregisterBroker') return undefined
      const { errorCode } = response.body
      const isGone =
        errorCode === errorCodes.NONE || errorCode === errorCodes.BROKER_ID_NOT_REGISTERED
      return isGone ? true : undefined
    })
  }

  get #running(): Member[] {
    return this.#members().filter(({ state }) => state === 'running')
  }

  #isRunning(id: number): boolean {
    return this.#running.some((member) => member.id === id)
  }

  async #look(): Promise<QuorumState | undefined> {
    const request = { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] }
    const asked = this.#running.map(async ({ id }) => {
      const controller = await this.#controllerOf(id)
      const message = { type: 'describeQuorum', request, isForwarded: true } as const
      const answer = controller && (await this.#host.system.ask(controller, message, ASK))
      const partition = answer?.response?.topics[0]?.partitions[0]
      if (partition?.errorCode !== errorCodes.NONE) throw new Error(`node ${id} does not lead`)
      return partition
    })
    const partition = await Promise.any(asked).catch(() => undefined)
    if (partition === undefined) return undefined
    const { leaderId, currentVoters: voters, observers } = partition
    const isStatic = voters.every(({ replicaDirectoryId }) => replicaDirectoryId === ZERO_UUID)
    return { leaderId, voters, observers, isStatic }
  }

  async #listVoters(leaderId: number, leaving: number): Promise<void> {
    const controller = await this.#controllerOf(leaderId)
    if (controller === undefined) return
    const absent = this.#isRunning(leaving) ? undefined : leaving
    this.#host.system.tell(controller, { type: 'listVoters', absent })
  }

  async #add(state: QuorumState, id: number): Promise<void> {
    const observer = state.observers.find(({ replicaId }) => replicaId === id)
    if (observer === undefined) return
    // Controllers in one process need no address, and a voter corrects its own entry.
    const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 0 }]
    const body = { ...this.#keyOf(observer), ...ASK, listeners, ackWhenCommitted: true }
    await this.#change(state, { api: 'addRaftVoter', body })
  }

  /** The next look shows whether it has worked. */
  async #change({ leaderId }: QuorumState, request: RaftRequest): Promise<void> {
    const controller = await this.#controllerOf(leaderId)
    if (controller !== undefined)
      await this.#host.system.ask(controller, { type: 'changeVoters', request }, ASK)
  }

  #keyOf({ replicaId, replicaDirectoryId }: QuorumReplica) {
    return { clusterId: this.#clusterId, voterId: replicaId, voterDirectoryId: replicaDirectoryId }
  }

  async #controllerOf(id: number | undefined): Promise<ActorRef<ControllerProtocol> | undefined> {
    const ref = this.#running.find((member) => member.id === id)?.ref
    if (ref === undefined) return undefined
    return (await this.#host.system.ask(ref, { type: 'gate' }, ASK)).controller
  }

  /** Repeats `step` until it has a result; a broker that dies or is slow meanwhile only delays that. */
  async #until<Result>(
    fault: string,
    signal: AbortSignal | undefined,
    step: () => Promise<Result | undefined>,
  ): Promise<Result> {
    const { clock, timer } = this.#host
    for (const endsAt = clock.now() + STEP_MS_MAX; clock.now() < endsAt;) {
      signal?.throwIfAborted()
      if (this.#running.length === 0) break
      try {
        const result = await step()
        if (result !== undefined) return result
      } catch (error) {
        if (!(error instanceof ActorError) || error.code === 'ACTOR_SYSTEM_CLOSED') throw error
      }
      await new Promise<void>((resolve) => timer(RETRY_MS, resolve))
    }
    throw new OperationError(
      'BROKER_NOT_AVAILABLE',
      fault,
      'a majority of the voters must run and reach each other; then try again',
    )
  }
}
