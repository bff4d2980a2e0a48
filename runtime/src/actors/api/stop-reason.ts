// Why an instance of an actor ends.

/** Why an actor has stopped, or why its instance ends before a restart. */
export interface StopReason {
  /**
   * 'stopped': it was told to stop. 'idle': its `idleTimeout` has passed. 'closed': the system closes. 'killed': its
   * stop has timed out. 'failed': it has thrown, or a child has escalated. 'unknown': it was not running when it was
   * watched.
   */
  readonly type:
    | 'stopped'
    | 'idle'
    | 'closed'
    | 'killed'
    | 'failed'
    | 'parent-failed'
    | 'sibling-failed'
    | 'worker-died'
    | 'unknown'
  /** What the actor, its parent or its sibling has thrown. */
  readonly error?: unknown
}
