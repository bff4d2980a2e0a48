// The statements on one connection to a database. To make one fail, the proxy sends the server something that it
// refuses, so the server itself keeps the state of the transaction. Only the error's code and text are then replaced.
import { mongodb } from './mongodb.ts'
import { mysql } from './mysql.ts'
import { postgres } from './postgres.ts'
import type { DatabaseProtocol, ProtocolSession, Replacement, Skipped } from './protocol.ts'

const PROTOCOLS: readonly DatabaseProtocol[] = [mongodb, postgres, mysql]

/** One connection to any service. It gets each read of either direction once, in order. */
export class Statements {
  /** Where statements have passed that could not have been made to fail. */
  readonly skipped: Set<Skipped> = new Set()
  #session: ProtocolSession | undefined
  #hasCalled = false

  /** The protocol is that of a database, and the connection is encrypted or compressed. */
  get isOpaque(): boolean {
    return this.#session?.isOpaque === true
  }

  /** The last call, and what responds to it, says nothing about the application's work. */
  get isHousekeeping(): boolean {
    return this.#session?.isHousekeeping === true
  }

  /** The bytes with which the first statement of this call would fail; undefined if it has none that may. */
  call(bytes: Buffer): Buffer | undefined {
    if (!this.#hasCalled)
      this.#session = PROTOCOLS.find((each) => each.recognizes(bytes))?.open(this.skipped)
    this.#hasCalled = true
    const all = this.isOpaque ? undefined : this.#session?.call(bytes)
    const first = all?.find(isWithinRead)
    if (all?.[0] !== first) this.skipped.add('split')
    return first && replaced(bytes, first)
  }

  /** The bytes that the client is to get. */
  response(bytes: Buffer): Buffer {
    const errors = this.isOpaque ? undefined : this.#session?.response(bytes)
    return errors?.filter(isWithinRead).reduceRight(replaced, bytes) ?? bytes
  }
}

function isWithinRead({ start }: Replacement): boolean {
  return start >= 0
}

function replaced(read: Buffer, { start, end, bytes }: Replacement): Buffer {
  return Buffer.concat([read.subarray(0, start), bytes, read.subarray(end)])
}
