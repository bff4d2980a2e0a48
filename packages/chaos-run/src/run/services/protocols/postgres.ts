// Makes a statement of PostgreSQL fail. Any error aborts the transaction and skips to the next Sync, like a deadlock.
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

/** How the first message of a client goes on after its length: a startup, or a request for GSS or TLS. */
const START = /^(00030{3}[02]|04d216(2f|30))$/
const MAJOR_VERSION = 3
const HEADER_BYTES = 5
/** Further prepared statements of a connection never fail. */
const NAMES_MAX = 10_000
const INVALID_QUERY = messageOf('Q', `${MARKER}\0`)
const UNKNOWN_PORTAL = messageOf('E', `${MARKER}\0\0\0\0\0`)
const DEADLOCK = messageOf(
  'E',
  'SERROR\0VERROR\0C40P01\0Mdeadlock detected\0DInjected by actorlog.\0\0',
)

export const postgres: DatabaseProtocol = {
  recognizes: (first) => START.test(first.toString('hex', 4, 8)),
  open: (skipped) => new PostgresSession(skipped),
}

class PostgresSession implements ProtocolSession {
  isOpaque = false
  #hasStarted = false
  readonly #calls = new MessageReader(HEADER_BYTES, sizeOf)
  readonly #responses = new MessageReader(HEADER_BYTES, sizeOf)
  /** The names of the prepared statements that read or write rows. */
  readonly #prepared = new Set<string>()
  /** The last portal that was bound, if its statement is among those. */
  #portal: string | undefined
  readonly #skipped: Set<Skipped>

  constructor(skipped: Set<Skipped>) {
    this.#skipped = skipped
  }

  call(bytes: Buffer): readonly Replacement[] {
    if (!this.#hasStarted) {
      this.isOpaque = !postgres.recognizes(bytes)
      this.#hasStarted = !this.isOpaque && bytes.readUInt16BE(4) === MAJOR_VERSION
    }
    return this.#hasStarted ? this.#calls.read(bytes).flatMap((it) => this.#follow(it)) : []
  }

  response(bytes: Buffer): readonly Replacement[] {
    return (this.#hasStarted ? this.#responses.read(bytes) : [])
      .filter(({ head }) => typeOf(head) === 'E' && head.includes(MARKER))
      .flatMap((each) => replacing(each, DEADLOCK))
  }

  #follow(message: Message): Replacement[] {
    const type = typeOf(message.head)
    const [first = '', second = ''] = message.head.toString('latin1', HEADER_BYTES).split('\0', 2)
    if (type === 'Q' && isDataStatement(first)) return replacing(message, INVALID_QUERY)
    if (type === 'Q' && hasLaterStatement(first)) this.#skipped.add('script')
    // Parse and Bind pass, since a driver may remember them as done.
    if (type === 'E' && first === this.#portal) return replacing(message, UNKNOWN_PORTAL)
    if (type === 'B') this.#portal = this.#prepared.has(second) ? first : undefined
    if (type === 'C' && first.startsWith('S')) this.#prepared.delete(first.slice(1))
    if (type === 'P') {
      this.#prepared.delete(first)
      if (isDataStatement(second) && this.#prepared.size < NAMES_MAX) this.#prepared.add(first)
    }
    return []
  }
}

function typeOf(head: Buffer): string {
  return head.toString('latin1', 0, 1)
}

/** The startup message has no type, so it begins with the high byte of its length. */
function sizeOf(header: Buffer): number {
  return header[0] === 0 ? header.readUInt32BE(0) : 1 + header.readUInt32BE(1)
}

function messageOf(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`, 'latin1')
  bytes.writeUInt32BE(bytes.length - 1, 1)
  return bytes
}
