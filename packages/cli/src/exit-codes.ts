// The meaning of a command's exit codes. Scripts rely on them; a number is never reused with another meaning. The
// manual's page of errors is generated from these comments.

/** Exit codes by outcome. */
export const exitCodes = {
  /** The command is done. Ctrl-C gives 0 too for `start`, an endless `consume`, and a `produce` that awaits input. */
  done: 0,
  /** The cluster or the system refused. The message has the name of the error. */
  clusterError: 1,
  /** The arguments are wrong, or the input cannot be read. */
  usage: 2,
  /** No broker is reachable, or the command timed out. */
  unreachable: 3,
  /** A condition or a check does not hold. For `sim` and `chaos run`, a guarantee was violated. */
  foundWanting: 4,
  /** Access was denied. */
  accessDenied: 5,
  /** Some items succeeded and others failed. For `sim` and `chaos run`, the result is inconclusive. */
  partly: 6,
  /** Data on disk is damaged. */
  corrupt: 7,
  /** A port, a name or a directory is in use, or the data is from a newer version. */
  taken: 8,
  /** There is no such topic, group or cluster. */
  notFound: 9,
  /** Ctrl-C or SIGTERM ended the command before it was done. */
  interrupted: 130,
} as const
