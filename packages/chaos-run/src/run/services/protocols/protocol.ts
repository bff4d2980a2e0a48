// What a proxy must know of a database's protocol to make one statement fail.

/** Stands in the place of a statement. The server refuses it, and quotes it in its error. */
export const MARKER = 'actorlog_refused'

/** Bytes in the place of a part of one read. */
export interface Replacement {
  /** Negative if the beginning of that part has been passed on already, so that it cannot be replaced. */
  readonly start: number
  readonly end: number
  readonly bytes: Buffer
}

/** Where statements cannot be made to fail. Each stands between "statements" and the name of a database. */
export const SKIPPED = {
  transaction: 'within the transactions of',
  script: 'behind another command in one query of',
  parameters: 'with hundreds of parameters in',
  split: 'that are sent in several parts to',
} as const

export type Skipped = keyof typeof SKIPPED

/** Follows one connection. It gets each read of either direction once, in order. */
export interface ProtocolSession {
  /** The connection is encrypted or compressed, so its statements cannot be read. */
  readonly isOpaque: boolean
  /** The last call was the driver's own, such as a heartbeat. */
  readonly isHousekeeping?: boolean
  /** For each statement in these bytes that may fail, the message that the server is going to refuse. */
  call(bytes: Buffer): readonly Replacement[]
  /** For each error that quotes `MARKER`, a transient error that leaves the session in the same state. */
  response(bytes: Buffer): readonly Replacement[]
}

/** One protocol. `statements.ts` has the table of all. */
export interface DatabaseProtocol {
  /** Whether these first bytes of a client are of this protocol. */
  recognizes(first: Buffer): boolean
  /** The session adds to `skipped` when it lets a statement pass that it could not have made fail. */
  open(skipped: Set<Skipped>): ProtocolSession
}

const COMMENTS = /\/\*.*?\*\/|--[^\n]*/gs
const DATA_STATEMENT =
  /^[\s(]*(select|insert|update|delete|merge|replace|with|call|execute|copy|do)\b/i
/** Pools test their connections so, and hide a failure from the application. */
const CONSTANT_QUERY = /^\s*select\s+\d+(\s+from\s+dual)?[\s;]*$/i

/**
 * Whether SQL reads or writes rows. No other statement is made to fail: a driver takes its transaction for ended after
 * a failed COMMIT, while a server that never got the COMMIT would keep it open.
 */
export function isDataStatement(sql: string): boolean {
  const bare = sql.replace(COMMENTS, ' ')
  return DATA_STATEMENT.test(bare) && !CONSTANT_QUERY.test(bare)
}

/** Whether such a statement follows another command, as in `BEGIN; INSERT …`. The server must get that command. */
export function hasLaterStatement(sql: string): boolean {
  // A pool resets a connection with such a query, which selects from no table.
  const usesTable = (part: string): boolean =>
    isDataStatement(part) && (!/^\s*select\b/i.test(part) || /\bfrom\b/i.test(part))
  return !isDataStatement(sql) && sql.split(';').some(usesTable)
}
