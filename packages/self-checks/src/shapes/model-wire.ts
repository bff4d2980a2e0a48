// The packets of MySQL's protocol that the model exchanges with its SQL database.

const COM_QUERY = '\x03'
const PROTOCOL_41 = '\x00\x02\x00\x00'

/** The database itself has refused a statement. */
export class StatementError extends Error {}

/** The client's packet in a round trip of the login, counted from 0. */
export function loginPacket(trip: number): Buffer {
  return packet(2 * trip + 1, trip === 0 ? `${PROTOCOL_41.padEnd(32, '\0')}app\0` : 'password')
}

export function queryPacket(sql: string): Buffer {
  return packet(0, COM_QUERY + sql)
}

export function resultPacket(): Buffer {
  return packet(1, 'result')
}

function packet(sequence: number, payload: string): Buffer {
  const header = Buffer.from([0, 0, 0, sequence])
  header.writeUIntLE(payload.length, 0, 3)
  return Buffer.concat([header, Buffer.from(payload, 'latin1')])
}
