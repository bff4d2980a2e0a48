// Finds the broker that coordinates a group or a transactional id, and caches it until that broker denies it.

import { type Api, errorCodes } from '@actorlog/protocol'
import { findCoordinatorApi } from '@actorlog/protocol/client'
import { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import { retrying } from '../retry.ts'
import type { BrokerLink } from './broker-link.ts'
import type { Cluster, Lane } from './cluster.ts'
import type { RequestFor, RequestOptions } from './connection.ts'
import { type Asked, expectNone } from './refused.ts'

const keyTypes = { group: 0, transaction: 1 } as const
const firstVersionWithLists = 4
/** The most groups whose coordinators are cached. */
const rememberedMax = 1000

/** The longest that leaving waits for the coordinator, as programs usually leave while they shut down. */
export const leaveMs = 5000

/** Errors by which a broker reports that it is not, or no longer, the group's coordinator. */
const coordinatorMoved = new Set<number>([
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.NOT_COORDINATOR,
])

/** Whether the coordinator must be looked up again. */
export function movesCoordinator(errorCode: number): boolean {
  return coordinatorMoved.has(errorCode)
}

/** Success, and the errors that a coordinator also gives when its own write is in doubt. */
const afterWrite = new Set<number>([
  ...coordinatorMoved,
  errorCodes.NONE,
  errorCodes.REQUEST_TIMED_OUT,
  errorCodes.NETWORK_EXCEPTION,
  errorCodes.KAFKA_STORAGE_ERROR,
  errorCodes.UNKNOWN_SERVER_ERROR,
])

/** Whether the coordinator may have stored the change that it answered with this code. */
export function mayFollowWrite(errorCode: number): boolean {
  return afterWrite.has(errorCode)
}

/** A cache of coordinators. For those of transactions, `group` stands for the transactional id. */
export class Coordinators {
  readonly #cluster: Cluster
  readonly #kind: keyof typeof keyTypes
  readonly #known = new Map<string, number>()

  constructor(cluster: Cluster, kind: keyof typeof keyTypes = 'group') {
    this.#kind = kind
    this.#cluster = cluster
  }

  /** Calls the group's coordinator. If it does not answer, the next call looks it up again. */
  call<Q, QI, R, RI>(
    group: string,
    api: Api<Q, QI, R, RI>,
    request: RequestFor<QI>,
    { lane = 'main', ...options }: Partial<RequestOptions> & { readonly lane?: Lane } = {},
  ): Promise<R> {
    return this.use(group, lane, (link) => link.call(api, request, options))
  }

  /** Like `call`, for requests that must share a connection. */
  async use<R>(group: string, lane: Lane, calls: (link: BrokerLink) => Promise<R>): Promise<R> {
    const link = await this.#linkFor(group, lane)
    try {
      return await calls(link)
    } catch (error) {
      this.forget(group)
      this.#cluster.refreshSoon()
      throw error
    }
  }

  /**
   * Tells the group that a member leaves, following its coordinator if that moves. Gives up after `leaveMs`, or when no
   * broker can be asked for the coordinator; the group then removes the member when its session expires.
   */
  async leave<Q, QI, R extends { readonly errorCode: number }, RI>(
    group: string,
    api: Api<Q, QI, R, RI>,
    request: RequestFor<QI>,
    lane: Lane = 'main',
  ): Promise<void> {
    const { doors, view } = this.#cluster
    let unreachable = 0
    const attempt = async (): Promise<void> => {
      try {
        if (!this.#known.has(group)) await this.#find(group)
      } catch (error) {
        const isAnswer = error instanceof ActorlogError && error.code.startsWith('COORDINATOR_')
        unreachable = isAnswer ? 0 : unreachable + 1
        if (unreachable >= Math.min(3, view.brokers.length)) return
        throw error
      }
      unreachable = 0
      const { errorCode } = await this.call(group, api, request, { lane })
      if (movesCoordinator(errorCode)) this.forget(group)
      expectNone(errorCode, { group })
    }
    try {
      await retrying(new Deadline(doors, {}, leaveMs), this.#cluster, attempt)
    } catch (error) {
      if (!(error instanceof ActorlogError)) throw error
    }
  }

  /** The coordinator's broker id, if cached; else -1. */
  brokerOf(group: string): number {
    return this.#known.get(group) ?? -1
  }

  forget(group: string): void {
    this.#known.delete(group)
  }

  /** The link to the coordinator; fails with a retriable error if there is none. */
  async #linkFor(group: string, lane: Lane): Promise<BrokerLink> {
    const broker = this.#known.get(group) ?? (await this.#find(group))
    const link = this.#cluster.link(broker, lane)
    if (link !== undefined) return link
    this.forget(group)
    this.#cluster.refreshSoon()
    throw new ActorlogError(
      'COORDINATOR_NOT_AVAILABLE',
      `${this.#kind} ${group}: its coordinator is no longer in the cluster`,
      {
        errno: errorCodes.COORDINATOR_NOT_AVAILABLE,
        retriable: true,
        ...this.#subject(group),
      },
    )
  }

  #subject(group: string): Asked {
    if (this.#kind === 'group') return { group }
    return {
      hint: 'check that __transaction_state has leaders, and no more replicas than there are brokers',
    }
  }

  async #find(group: string): Promise<number> {
    const keyType = keyTypes[this.#kind]
    const answer = await this.#cluster
      .anyLink()
      .call(findCoordinatorApi, (version) =>
        version >= firstVersionWithLists
          ? { keyType, coordinatorKeys: [group] }
          : { key: group, ...(version >= 1 ? { keyType } : {}) },
      )
    const found = answer.coordinators[0] ?? answer
    expectNone(found.errorCode, this.#subject(group), found.errorMessage)
    const { nodeId, host, port } = found
    if (this.#cluster.view.broker(nodeId) === undefined) {
      this.#cluster.view.applyEndpoints([{ nodeId, host, port, rack: null }])
    }
    if (this.#known.size >= rememberedMax) this.#known.clear()
    this.#known.set(group, nodeId)
    return nodeId
  }
}
