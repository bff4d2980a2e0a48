// The model's connections to its database or API, through a proxy that may hold, lose or refuse each round trip.
import type { serviceConnection } from '@actorlog/chaos-run/runner'
import type { ModelProcess } from './model-process.ts'
import { loginPacket, queryPacket, resultPacket, StatementError } from './model-wire.ts'
import type { Shape } from './shape.ts'

const TRAVEL_MS = 0.5
const POOL_MAX = 4
const RESPONSE = resultPacket()
/** Like that of MySQL, which no proxy tells from calls. */
const LOGIN_TRIPS = 3

/** Opens a connection at the proxy. */
export type Connect = () => ReturnType<typeof serviceConnection>

/** One round trip. `execute` runs when the call reaches the service; rejects if no response comes back. */
export type Ask = <Result>(execute: () => Result, query?: string) => Promise<Result>

/** The connections of one process to one service. */
export class ModelConnections {
  readonly #process: ModelProcess
  readonly #later: (ms: number, due: () => void) => void
  readonly #connect: Connect
  readonly #shape: Shape
  readonly #idle: Ask[] = []
  readonly #waiting: (() => void)[] = []
  #free: number

  constructor(
    process: ModelProcess,
    shape: Shape,
    connect: Connect,
    later: (ms: number, due: () => void) => void,
  ) {
    this.#process = process
    this.#shape = shape
    this.#connect = connect
    this.#later = later
    this.#free = { lasting: 1, pooled: POOL_MAX, each: Infinity }[shape.connections]
  }

  /** A connection on which `work` has failed is not used again. */
  async use<Result>(work: (ask: Ask) => Promise<Result>): Promise<Result> {
    if (this.#free-- <= 0) await this.#process.event<void>((done) => this.#waiting.push(done))
    try {
      const ask = this.#idle.pop() ?? (await this.#open())
      const result = await work(ask)
      if (this.#shape.connections !== 'each') this.#idle.push(ask)
      return result
    } finally {
      this.#free += 1
      this.#waiting.shift()?.()
    }
  }

  async #open(): Promise<Ask> {
    await this.#process.sleep(TRAVEL_MS)
    const carry = this.#connect()
    if (carry === undefined) throw new Error('connect ECONNRESET')
    const speaksSql = this.#shape.tables !== 'none'
    const exchange = async <Result>(execute: () => Result, call: Buffer): Promise<Result> => {
      const end = await this.#process.event<{ readonly result: Result } | Error>((done) => {
        const failures = {
          cut: () => this.#later(TRAVEL_MS, () => done(new Error('read ECONNRESET'))),
          answer: (status: number) =>
            this.#later(TRAVEL_MS, () => done(new Error(`status ${status}`))),
        }
        const respond = (received: Buffer): void => {
          const end = received.equals(call)
            ? { result: execute() }
            : new StatementError('the statement has failed')
          const pass = (): void => this.#later(TRAVEL_MS, () => done(end))
          if (this.#process.isAlive) carry('response', RESPONSE, { ...failures, pass })
        }
        carry('call', call, {
          ...failures,
          pass: (received: Buffer = call) => this.#later(TRAVEL_MS, () => respond(received)),
        })
      })
      if (end instanceof Error) throw end
      return end.result
    }
    for (let trip = 0; this.#shape.output !== 'api' && trip < LOGIN_TRIPS; trip++)
      await exchange(() => {}, speaksSql ? loginPacket(trip) : Buffer.from('password'))
    return (execute, query = 'query') =>
      exchange(execute, speaksSql ? queryPacket(query) : Buffer.from(query))
  }
}
