// Makes a command of MongoDB fail, and tells a driver's heartbeats and logins from the application's calls.
import { type Message, MessageReader, replacing } from './message-reader.ts'
import {
  type DatabaseProtocol,
  MARKER,
  type ProtocolSession,
  type Replacement,
  type Skipped,
} from './protocol.ts'

const HEADER_BYTES = 16
const OPCODE_AT = 12
const OPCODES = { query: 2004, compressed: 2012, message: 2013 }
/** Behind the header and the flags. */
const SECTIONS_AT = 20
const DOCUMENT_SEQUENCE = 1
/** The sender expects no response. */
const MORE_TO_COME = 2
const TYPES = { string: 0x02, int32: 0x10 }
const HOUSEKEEPING =
  /^(hello|ismaster|ping|buildinfo|saslStart|saslContinue|authenticate|endSessions)$/i
const DATA_COMMAND =
  /^(insert|update|delete|findAndModify|bulkWrite|find|aggregate|count|distinct)$/i
/**
 * A real error aborts a transaction, and an unknown command does not. So no command of a transaction is made to
 * fail.
 */
const IN_TRANSACTION = '\x08autocommit\0'
/** Drivers do not retry this error, so the application gets it. */
const LOCK_TIMEOUT = {
  ok: 0,
  errmsg: 'Unable to acquire lock (injected by actorlog)',
  code: 24,
  codeName: 'LockTimeout',
}

export const mongodb: DatabaseProtocol = {
  recognizes: (first) => /^(hello|ismaster)$/i.test(commandOf(first)),
  open: (skipped) => new MongoSession(skipped),
}

class MongoSession implements ProtocolSession {
  isOpaque = false
  isHousekeeping = false
  readonly #calls = new MessageReader(HEADER_BYTES, sizeOf)
  readonly #responses = new MessageReader(HEADER_BYTES, sizeOf)
  readonly #skipped: Set<Skipped>

  constructor(skipped: Set<Skipped>) {
    this.#skipped = skipped
  }

  call(bytes: Buffer): readonly Replacement[] {
    const messages = this.#calls.read(bytes)
    const commands = messages.map(({ head, start, end }) =>
      commandOf(start < 0 ? head : bytes.subarray(start, end)),
    )
    this.isOpaque ||= messages.some(
      ({ head }) => head.readInt32LE(OPCODE_AT) === OPCODES.compressed,
    )
    this.isHousekeeping = commands.length > 0 && commands.every((it) => HOUSEKEEPING.test(it))
    if (bytes.includes(IN_TRANSACTION)) {
      this.#skipped.add('transaction')
      return []
    }
    return messages
      .filter(({ head }, at) => DATA_COMMAND.test(commands[at] ?? '') && isAnsweredMessage(head))
      .flatMap((each) => withBody(each, { [MARKER]: 1, $db: 'admin' }))
  }

  response(bytes: Buffer): readonly Replacement[] {
    return this.#responses
      .read(bytes)
      .filter(({ head }) => head.includes(MARKER) && head.includes('CommandNotFound'))
      .flatMap((each) => withBody(each, LOCK_TIMEOUT))
  }
}

function sizeOf(header: Buffer): number {
  return header.readUInt32LE(0)
}

function isAnsweredMessage(head: Buffer): boolean {
  return (
    head.readInt32LE(OPCODE_AT) === OPCODES.message &&
    (head.readUInt32LE(HEADER_BYTES) & MORE_TO_COME) === 0
  )
}

/** The name of the first field of a message's body; empty if the bytes have none. */
function commandOf(message: Buffer): string {
  if (message.length <= SECTIONS_AT) return ''
  // A document begins with its length, and a field with its type.
  const firstName = (at: number): string =>
    message.toString('latin1', at + 5, message.indexOf(0, at + 5))
  const opcode = message.readInt32LE(OPCODE_AT)
  // A query has the name of a collection and two numbers before its document.
  if (opcode === OPCODES.query) return firstName(message.indexOf(0, SECTIONS_AT) + 9)
  if (opcode !== OPCODES.message) return ''
  let at = SECTIONS_AT
  while (message[at] === DOCUMENT_SEQUENCE && at + 5 <= message.length)
    at += 1 + message.readUInt32LE(at + 1)
  return firstName(at + 1)
}

/** Keeps the ids of the header, by which a driver pairs a response with its request. */
function withBody(
  message: Message,
  body: Readonly<Record<string, string | number>>,
): Replacement[] {
  const fields = Buffer.concat(
    Object.entries(body).flatMap(([name, value]) =>
      typeof value === 'number'
        ? [Buffer.of(TYPES.int32), Buffer.from(`${name}\0`), int32(value)]
        : [
            Buffer.of(TYPES.string),
            Buffer.from(`${name}\0`),
            int32(value.length + 1),
            Buffer.from(`${value}\0`),
          ],
    ),
  )
  const section = [Buffer.of(0), int32(fields.length + 5), fields, Buffer.of(0)]
  const bytes = Buffer.concat([message.head.subarray(0, HEADER_BYTES), int32(0), ...section])
  bytes.writeUInt32LE(bytes.length)
  return replacing(message, bytes)
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32LE(value)
  return bytes
}
