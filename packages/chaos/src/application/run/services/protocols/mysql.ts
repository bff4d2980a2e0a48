// Makes a statement of MySQL or MariaDB fail. The transaction stays open, as it does after a lock wait timeout.
import { type Message, MessageReader, replacing } from './message-reader.ts'
import {
  type DatabaseProtocol,
  isDataStatement,
  MARKER,
  type ProtocolSession,
  type Replacement,
} from './protocol.ts'

const HEADER_BYTES = 4
const COMMANDS = { query: 0x03, prepare: 0x16, execute: 0x17, longData: 0x18, close: 0x19 }
const RESPONSES = { ok: 0x00, error: 0xff }
const CAPABILITIES = { compress: 1 << 5, protocol41: 1 << 9, ssl: 1 << 11, zstd: 1 << 26 }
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

export const mysql: DatabaseProtocol = {
  recognizes: (first) =>
    sequenceOf(first) === 1 &&
    first.subarray(FILLER.start, FILLER.start + FILLER.bytes.length).equals(FILLER.bytes) &&
    (first.readUInt32LE(HEADER_BYTES) & CAPABILITIES.protocol41) !== 0,
  open: () => new MysqlSession(),
}

class MysqlSession implements ProtocolSession {
  readonly #calls = new MessageReader(HEADER_BYTES, sizeOf)
  readonly #responses = new MessageReader(HEADER_BYTES, sizeOf)
  /**
   * By the id of each prepared statement that reads or writes rows: whether its next execution may fail. The server
   * must get the first, which alone may have the types of the parameters, and one that uses up long data.
   */
  readonly #mayFail = new Map<number, boolean>()
  #capabilities: number | undefined
  #awaitsId = false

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
      if (isPrepared && this.#mayFail.size < STATEMENTS_MAX) this.#mayFail.set(idOf(head), false)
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
      return isData
    }
    const id = idOf(head)
    const mayFail = this.#mayFail.get(id)
    if (mayFail === undefined) return false
    if (command === COMMANDS.close) this.#mayFail.delete(id)
    if (command === COMMANDS.longData) this.#mayFail.set(id, false)
    if (command === COMMANDS.execute) this.#mayFail.set(id, true)
    return command === COMMANDS.execute && mayFail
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
