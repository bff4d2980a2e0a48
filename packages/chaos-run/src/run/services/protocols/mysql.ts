// Makes a statement of MySQL or MariaDB fail. The transaction stays open, as it does after a lock wait timeout.
import { type Message, MessageReader, replacing } from './message-reader.ts'
import {
  type DatabaseProtocol,
  hasLaterStatement,
  isDataStatement,
  MARKER,
  type ProtocolSession,
  type Replacement,
  type Skipped,
} from './protocol.ts'

const HEADER_BYTES = 4
const COMMANDS = { query: 0x03, prepare: 0x16, execute: 0x17, longData: 0x18, close: 0x19 }
const RESPONSES = { ok: 0x00, error: 0xff }
const CAPABILITIES = {
  compress: 1 << 5,
  protocol41: 1 << 9,
  ssl: 1 << 11,
  zstd: 1 << 26,
  attributes: 1 << 27,
}
const OPAQUE = CAPABILITIES.compress | CAPABILITIES.ssl | CAPABILITIES.zstd
/** The zeros in a client's first packet. MariaDB uses the four bytes after them. */
const FILLER = { start: 13, bytes: Buffer.alloc(19) }
/** Begins a query of MySQL 8 that has no attributes. */
const NO_ATTRIBUTES = '\x00\x01'
/** Further prepared statements of a connection never fail. */
const STATEMENTS_MAX = 10_000
/** A prepare has the same form whatever the client's capabilities, and its error is that of any command. */
const INVALID_PREPARE = packetOf(0, COMMANDS.prepare, MARKER)
/** Error 1205. */
const LOCK_WAIT_TIMEOUT = packetOf(
  1,
  RESPONSES.error,
  '\xb5\x04#HY000Lock wait timeout exceeded; try restarting transaction (injected by actorlog)',
)

/** Where the response to a prepare has the number of parameters, and where their part of an execution begins. */
const PARAMETERS_AT = { prepared: HEADER_BYTES + 7, execute: HEADER_BYTES + 10 }
/** A larger number of parameters takes three bytes in an execution. */
const SHORT_COUNT_MAX = 250

interface Statement {
  readonly parameters: number
  /** False for the first execution, and for one that uses up long data. The server must get both. */
  mayFail: boolean
  /** The types of the parameters that the server has, if they are known. */
  types?: string | undefined
}

export const mysql: DatabaseProtocol = {
  recognizes: (first) =>
    sequenceOf(first) === 1 &&
    first.subarray(FILLER.start, FILLER.start + FILLER.bytes.length).equals(FILLER.bytes) &&
    (first.readUInt32LE(HEADER_BYTES) & CAPABILITIES.protocol41) !== 0,
  open: (skipped) => new MysqlSession(skipped),
}

class MysqlSession implements ProtocolSession {
  readonly #calls = new MessageReader(HEADER_BYTES, sizeOf)
  readonly #responses = new MessageReader(HEADER_BYTES, sizeOf)
  /** The prepared statements that read or write rows, by their ids. */
  readonly #statements = new Map<number, Statement>()
  #capabilities: number | undefined
  #awaitsId = false
  readonly #skipped: Set<Skipped>

  constructor(skipped: Set<Skipped>) {
    this.#skipped = skipped
  }

  get isOpaque(): boolean {
    return ((this.#capabilities ?? 0) & OPAQUE) !== 0
  }

  call(bytes: Buffer): readonly Replacement[] {
    this.#capabilities ??= bytes.readUInt32LE(HEADER_BYTES)
    return this.#calls
      .read(bytes)
      .filter((each) => sequenceOf(each.head) === 0 && this.#follow(each))
      .flatMap((each) => replacing(each, INVALID_PREPARE))
  }

  response(bytes: Buffer): readonly Replacement[] {
    return this.#responses.read(bytes).flatMap((message) => {
      const { head } = message
      const isPrepared = this.#awaitsId && head[HEADER_BYTES] === RESPONSES.ok
      if (isPrepared && this.#statements.size < STATEMENTS_MAX) {
        const at = PARAMETERS_AT.prepared
        const parameters = head.length < at + 2 ? 0 : head.readUInt16LE(at)
        this.#statements.set(idOf(head), { parameters, mayFail: false })
      }
      this.#awaitsId = false
      const isRefusal = head[HEADER_BYTES] === RESPONSES.error && head.includes(MARKER)
      return isRefusal ? replacing(message, LOCK_WAIT_TIMEOUT) : []
    })
  }

  /** Returns whether this command may fail. */
  #follow({ head }: Message): boolean {
    const command = head[HEADER_BYTES]
    if (command === COMMANDS.query || command === COMMANDS.prepare) {
      const sql = head.toString('latin1', HEADER_BYTES + 1).replace(NO_ATTRIBUTES, '')
      const isData = isDataStatement(sql)
      this.#awaitsId = isData && command === COMMANDS.prepare
      if (hasLaterStatement(sql)) this.#skipped.add('script')
      return isData
    }
    const id = idOf(head)
    const statement = this.#statements.get(id)
    if (statement === undefined) return false
    if (command === COMMANDS.close) this.#statements.delete(id)
    if (command === COMMANDS.longData) statement.mayFail = false
    if (command !== COMMANDS.execute) return false
    const { mayFail } = statement
    statement.mayFail = true
    return this.#keepsTypes(statement, head) && mayFail
  }

  /** A driver sends changed types only once. A server that missed them would read later values wrongly. */
  #keepsTypes(statement: Statement, head: Buffer): boolean {
    const { parameters, types } = statement
    if (parameters === 0) return true
    // With query attributes, the parameters are counted first, and each has an empty name.
    const isNamed = ((this.#capabilities ?? 0) & CAPABILITIES.attributes) !== 0
    const countBytes = !isNamed ? 0 : parameters > SHORT_COUNT_MAX ? 3 : 1
    const flagAt = PARAMETERS_AT.execute + countBytes + Math.ceil(parameters / 8)
    if (head[flagAt] === 0) return true
    const end = flagAt + 1 + parameters * (isNamed ? 3 : 2)
    if (end > head.length) this.#skipped.add('parameters')
    statement.types = end > head.length ? undefined : head.toString('hex', flagAt + 1, end)
    return types !== undefined && types === statement.types
  }
}

function sizeOf(header: Buffer): number {
  return HEADER_BYTES + header.readUIntLE(0, 3)
}

function sequenceOf(head: Buffer): number | undefined {
  return head[3]
}

/** That of a prepared statement; -1 if the packet is too short to have one. */
function idOf(head: Buffer): number {
  return head.length < HEADER_BYTES + 5 ? -1 : head.readUInt32LE(HEADER_BYTES + 1)
}

function packetOf(sequence: number, type: number, body: string): Buffer {
  const bytes = Buffer.concat([Buffer.from([0, 0, 0, sequence, type]), Buffer.from(body, 'latin1')])
  bytes.writeUIntLE(bytes.length - HEADER_BYTES, 0, 3)
  return bytes
}
