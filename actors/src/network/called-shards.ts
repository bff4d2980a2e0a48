// The coordinators of groups that one connection has called. With the timing 'fast' they are told of its end, so that
// they need not wait for the session timeout of a member whose process is gone.
import type { ClosedBy } from '@actorlog/groups'
import type { Socket } from '@actorlog/io-interfaces'
import type { ActorRef, BaseContext } from '@actorlog/runtime'
import type { GroupShardProtocol } from '../protocols/group-shard-protocol.ts'

/**
 * Each change of a coordinator makes a new shard, which a long-lived connection calls too. Beyond this number the
 * shard that was called least recently is forgotten, and a member there keeps its whole session.
 */
const SHARDS_MAX = 1_024

interface Connection {
  readonly id: number
  readonly socket: Pick<Socket, 'hasMetFault'>
}

/** Of one connection. */
export class CalledShards {
  readonly #connection: Connection
  /** In the order of their last calls. */
  readonly #shards = new Set<ActorRef<GroupShardProtocol>>()

  constructor(connection: Connection) {
    this.#connection = connection
  }

  add(shard: ActorRef<GroupShardProtocol>): void {
    this.#shards.delete(shard)
    this.#shards.add(shard)
    if (this.#shards.size <= SHARDS_MAX) return
    const [oldest = shard] = this.#shards
    this.#shards.delete(oldest)
  }

  /** Tells each shard once. A client that has met a fault may close its connection because of that fault. */
  closed(by: ClosedBy, context: BaseContext): void {
    const { id: connectionId, socket } = this.#connection
    const closedBy = socket.hasMetFault === true ? 'cluster' : by
    for (const shard of this.#shards)
      context.tell(shard, { type: 'connectionClosed', connectionId, closedBy })
    this.#shards.clear()
  }
}
