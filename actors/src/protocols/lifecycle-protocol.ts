// How a broker's node and its life cycle talk to each other.

/** What the life cycle of a broker understands. */
export interface LifecycleProtocol {
  /** The broker has loaded its logs: it may be unfenced. */
  logsLoaded(message: object): void
  /** This broker's newest committed metadata ends at `endOffset`. */
  imageChanged(message: { readonly endOffset: number }): void
  /** A data directory has failed: the controller must know. */
  directoryFailed(message: object): void
  /** Controlled shutdown: replies when the controller permits it, or cannot be reached. */
  shutdown(message: object): { readonly done: true }
}
