// One connection that speaks Kafka's protocol and does little else, so that a load costs the brokers and not the
// client. Answers come in the order of the requests.
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { Reader } from '@actorlog/bytes'
import { type Api, encodeRequest, readResponseHeader } from '@actorlog/protocol'

const READ_BYTES = 1024 * 1024

/** A broker's listener. */
export interface RawAddress {
  readonly host: string
  readonly port: number
  /** The id with which the connection introduces itself there. */
  readonly clientId?: string | undefined
}

/** An open connection to one broker. */
export class RawConnection {
  readonly #socket: Socket
  readonly #clientId: string
  readonly #waiting: {
    readonly answered: (frame: Uint8Array) => void
    readonly reject: (error: Error) => void
  }[] = []
  /** The kernel writes here, and responses are decoded in place: copying them would cost as much as serving them. */
  #memory = new Uint8Array(READ_BYTES)
  /** What has arrived and is not yet decoded. */
  #start = 0
  #end = 0

  static async open(address: RawAddress): Promise<RawConnection> {
    const connection = new RawConnection(address)
    await once(connection.#socket, 'connect')
    return connection
  }

  private constructor({ host, port, clientId = 'bench' }: RawAddress) {
    this.#clientId = clientId
    const buffer = (): Uint8Array => this.#memory.subarray(this.#end)
    const callback = (length: number): boolean => {
      this.#received(length)
      return true
    }
    const options = { host, port, onread: { buffer, callback } }
    this.#socket = connect(options)
    this.#socket.setNoDelay(true)
    this.#socket.on('error', (error) => this.fail(error))
    this.#socket.on('end', () => this.fail(new Error(`${host}:${port} closed the connection`)))
  }

  /** Sends a request; the answer's records are valid until more bytes arrive. */
  call<Q, QI, R, RI>(api: Api<Q, QI, R, RI>, apiVersion: number, request: QI): Promise<R> {
    const header = { apiVersion, correlationId: 0, clientId: this.#clientId }
    this.#socket.cork()
    for (const part of encodeRequest(api, header, request)) this.#socket.write(part)
    this.#socket.uncork()
    return new Promise((resolve, reject) => {
      const answered = (frame: Uint8Array): void => {
        const reader = new Reader(frame)
        readResponseHeader(reader, api.responseHeaderVersion(apiVersion))
        resolve(api.response.decode(reader, apiVersion))
      }
      this.#waiting.push({ answered, reject })
    })
  }

  close(): void {
    this.#socket.destroy()
  }

  /** Nobody waits here any longer. */
  fail(error: Error): void {
    this.close()
    for (const { reject } of this.#waiting.splice(0)) reject(error)
  }

  #received(length: number): void {
    this.#end += length
    const view = new DataView(this.#memory.buffer)
    let needed = 4
    while (this.#end - this.#start >= 4) {
      needed = 4 + view.getInt32(this.#start)
      if (this.#end - this.#start < needed) break
      this.#waiting.shift()?.answered(this.#memory.subarray(this.#start + 4, this.#start + needed))
      this.#start += needed
      needed = 4
    }
    if (this.#start === this.#end) this.#start = this.#end = 0
    else if (this.#start + needed > this.#memory.length) this.#move(needed)
  }

  /** Takes the partial frame to new memory, where `needed` bytes fit. */
  #move(needed: number): void {
    const memory = new Uint8Array(Math.max(READ_BYTES, 2 * needed))
    memory.set(this.#memory.subarray(this.#start, this.#end))
    this.#memory = memory
    this.#end -= this.#start
    this.#start = 0
  }
}
