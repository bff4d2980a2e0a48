// What the root of each of a broker's threads answers about the replicas that it hosts.

/** A replica's log as one directory keeps it. */
export interface KeptLog {
  readonly topic: string
  readonly partition: number
  readonly sizeBytes: number
  /** How far its end lags behind the high watermark; for a copy in progress, behind the original. */
  readonly lag: number
  /** Being copied here from another directory of this broker. */
  readonly isFuture: boolean
}

/** A data directory of this broker; sizes are -1 where the disk does not report them. */
export interface LogDir {
  readonly path: string
  readonly errorCode: number
  readonly totalBytes: number
  readonly freeBytes: number
  /** New partitions are not placed here. */
  readonly isCordoned?: boolean
  readonly logs: readonly KeptLog[]
}

/** A replica, and the path of the data directory that it should move to. */
export interface WantedMove {
  readonly topic: string
  readonly partition: number
  readonly path: string
}

/** What the root of every thread understands. */
export interface HostProtocol {
  /** The broker's directories, with this thread's logs. Reads the disk: for administrators only. */
  logDirs(message: object): { readonly dirs: readonly LogDir[] }
  /** Starts to move replicas of this thread; one error code for each. */
  moveReplicas(message: { readonly moves: readonly WantedMove[] }): {
    readonly errorCodes: readonly number[]
  }
  /** Replies when the thread's view has all metadata that has reached the broker by now. */
  awaitView(message: object): object
}
