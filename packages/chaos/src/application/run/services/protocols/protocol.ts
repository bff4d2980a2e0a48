// What a proxy must know of a database's protocol to make one statement fail.

/** Stands in the place of a statement. The server refuses it, and quotes it in its error. */
export const MARKER = 'actorlog_refused'

/** Bytes in the place of a part of one read. */
export interface Replacement {
  readonly start: number
  readonly end: number
  readonly bytes: Buffer
}

/** Follows one connection. It gets each read of either direction once, in order. */
export interface ProtocolSession {
  /** The connection is encrypted or compressed, so its statements cannot be read. */
  readonly isOpaque: boolean
  /** The last call was the driver's own, such as a heartbeat. */
  readonly isHousekeeping?: boolean
  /** It has had statements within a transaction, which this protocol cannot make fail. */
  readonly skipsTransactions?: boolean
  /** For each statement in these bytes that may fail, the message that the server is going to refuse. */
  call(bytes: Buffer): readonly Replacement[]
  /** For each error that quotes `MARKER`, a transient error that leaves the session in the same state. */
  response(bytes: Buffer): readonly Replacement[]
}

/** One protocol. `statements.ts` has the table of all. */
export interface DatabaseProtocol {
  /** Whether these first bytes of a client are of this protocol. */
  recognizes(first: Buffer): boolean
  open(): ProtocolSession
}

const COMMENTS = /\/\*.*?\*\/|--[^\n]*/gs
const DATA_STATEMENT = /^[\s(]*(select|insert|update|delete|merge|replace|with|call)\b/i

/**
 * Whether SQL reads or writes rows. No other statement is made to fail: a driver takes its transaction for ended after
 * a failed COMMIT, while a server that never got the COMMIT would keep it open.
 */
export function isDataStatement(sql: string): boolean {
  return DATA_STATEMENT.test(sql.replace(COMMENTS, ' '))
}
