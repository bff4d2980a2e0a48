// The share sessions of one broker: per member, the partitions it fetches here and the epoch of its next request.
import type { Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'

/** The epochs of a request that opens a session, and of one that closes it. */
export const OPEN_EPOCH = 0
export const CLOSE_EPOCH = -1
const EPOCH_MAX = 0x7fff_ffff

/** One partition of a topic. */
export interface TopicIdPartition {
  readonly topicId: Uuid
  readonly partition: number
}

/** A partition in a session. */
export interface SessionPartition extends TopicIdPartition {
  /** The next response lists it even without records: it is new, or had an error. */
  mustRespond: boolean
}

/** One member's session. */
export interface ShareSession {
  readonly groupId: string
  readonly memberId: string
  readonly connectionId: number
  /** Of the next request. */
  epoch: number
  /** By `partitionId`. */
  readonly partitions: Map<string, SessionPartition>
}

/** A partition as the key of a map. */
export function partitionId({ topicId, partition }: TopicIdPartition): string {
  return `${topicId}:${partition}`
}

/** Sessions by group and member. */
export class ShareSessions {
  readonly #groups = new Map<string, Map<string, ShareSession>>()
  #count = 0

  get count(): number {
    return this.#count
  }

  hasGroup(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  find(groupId: string, memberId: string): ShareSession | undefined {
    return this.#groups.get(groupId)?.get(memberId)
  }

  /** Opens a session in place of the member's earlier one. */
  open(groupId: string, memberId: string, connectionId: number): ShareSession {
    const members = this.#groups.get(groupId) ?? new Map<string, ShareSession>()
    const session = { groupId, memberId, connectionId, epoch: 1, partitions: new Map() }
    if (!members.has(memberId)) this.#count += 1
    this.#groups.set(groupId, members.set(memberId, session))
    return session
  }

  /** The session that a request continues or closes, or the error code. */
  continue(groupId: string, memberId: string, epoch: number): ShareSession | number {
    if (epoch === OPEN_EPOCH) return errorCodes.INVALID_SHARE_SESSION_EPOCH
    const session = this.find(groupId, memberId)
    if (session === undefined) return errorCodes.SHARE_SESSION_NOT_FOUND
    if (epoch === CLOSE_EPOCH) return session
    if (epoch !== session.epoch) return errorCodes.INVALID_SHARE_SESSION_EPOCH
    session.epoch = epoch === EPOCH_MAX ? 1 : epoch + 1
    return session
  }

  remove({ groupId, memberId }: ShareSession): void {
    const members = this.#groups.get(groupId)
    if (members?.delete(memberId)) this.#count -= 1
    if (members?.size === 0) this.#groups.delete(groupId)
  }

  ofConnection(connectionId: number): ShareSession[] {
    const all = [...this.#groups.values()].flatMap((members) => [...members.values()])
    return all.filter((session) => session.connectionId === connectionId)
  }
}
