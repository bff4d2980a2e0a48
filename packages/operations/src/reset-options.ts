// The options of a reset, which the library and the HTTP API both take.
import type { CallOptions } from '@actorlog/client'

/** The options of `cluster.reset`. */
export interface ResetOptions extends CallOptions {
  /**
   * Keeps each topic with its partitions, replicas and settings, and empties it. Its offsets begin at 0 again, and it
   * gets a new id. The default is false.
   */
  readonly keepTopics?: boolean
}
