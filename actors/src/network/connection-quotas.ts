// Who may connect to a broker, and when: Kafka's `max.connections`, `max.connections.per.ip` with its overrides, and
// `max.connection.creation.rate`. All may change while the broker runs.
import type { AnyRef } from '@actorlog/runtime'
import type { BrokerView } from '../view/broker-view.ts'
import type { Idleness } from './idleness.ts'

/** Up to this much of the rate may be used in one burst. */
const BURST_MS = 1_000
/** The addresses of clients on the same machine. */
const LOCALHOST = ['localhost', '127.0.0.1', '::1']

/** A connection that is served. */
export interface OpenConnection {
  readonly id: number
  readonly host: string
  readonly idleness: Idleness
  /** Undefined until its actor has been spawned. */
  ref: AnyRef | undefined
}

/** The connections of one broker. */
export class ConnectionQuotas {
  readonly #view: Pick<BrokerView, 'settings' | 'image' | 'access'>
  readonly #connections = new Map<number, OpenConnection>()
  readonly #ofHost = new Map<string, number>()
  #overridesText = ''
  #overrides: ReadonlyMap<string, number> = new Map()
  /** Monotonic time from which the connections so far are within the rate. */
  #isDueAt = Number.NEGATIVE_INFINITY

  constructor(view: Pick<BrokerView, 'settings' | 'image' | 'access'>) {
    this.#view = view
  }

  get count(): number {
    return this.#connections.size
  }

  /** How long the next client has to wait; Infinity: until another connection ends, or the limit is raised. */
  waitMs(now: number): number {
    if (this.#connections.size >= this.#limit('max.connections')) return Number.POSITIVE_INFINITY
    return Math.max(0, this.#isDueAt - now)
  }

  /** Why one more connection from that address is refused, if it is. It counts towards the rate all the same. */
  refusalOf(host: string, now: number): string | undefined {
    const rate = this.#limit('max.connection.creation.rate')
    this.#isDueAt = Math.max(this.#isDueAt, now - BURST_MS) + 1_000 / rate
    const override = this.#overridden.get(addressOf(host))
    const limit = override ?? this.#limit('max.connections.per.ip')
    const count = this.#ofHost.get(addressOf(host)) ?? 0
    if (count >= limit) {
      const setting = `max.connections.per.ip${override === undefined ? '' : '.overrides'}`
      return `connection refused: ${setting} allows ${limit} from this address, which has ${count} open`
    }
    if (this.#isWithinRateOf(host, now)) return undefined
    return 'the address is over its quota connection_creation_rate'
  }

  /** The client quota `connection_creation_rate`; a refused connection does not count. */
  #isWithinRateOf(host: string, now: number): boolean {
    const quotas = this.#view.access.quotas(this.#view)
    const allowance = quotas.ofAddress(host)
    if (allowance === undefined || quotas.use(allowance, 1, now, BURST_MS / 1000) === 0) return true
    quotas.use(allowance, -1, now, BURST_MS / 1000)
    return false
  }

  add(connection: OpenConnection): void {
    this.#connections.set(connection.id, connection)
    this.#count(connection, 1)
  }

  remove(connection: OpenConnection): void {
    if (this.#connections.delete(connection.id)) this.#count(connection, -1)
  }

  /** The connections to close after `max.connections` was lowered: those that have been idle longest. */
  surplus(): readonly OpenConnection[] {
    const count = this.#connections.size - this.#limit('max.connections')
    if (count <= 0) return []
    const all = [...this.#connections.values()]
    return all.sort((a, b) => a.idleness.activeAt - b.idleness.activeAt).slice(0, count)
  }

  #limit(name: string): number {
    return this.#view.settings.number(name)
  }

  #count({ host }: OpenConnection, change: 1 | -1): void {
    const address = addressOf(host)
    const count = (this.#ofHost.get(address) ?? 0) + change
    if (count === 0) this.#ofHost.delete(address)
    else this.#ofHost.set(address, count)
  }

  get #overridden(): ReadonlyMap<string, number> {
    const text = this.#view.settings.text('max.connections.per.ip.overrides') ?? ''
    if (text !== this.#overridesText) {
      this.#overridesText = text
      this.#overrides = overridesOf(text)
    }
    return this.#overrides
  }
}

/** `host:count, …`. Host names are not resolved, except for localhost. */
function overridesOf(text: string): ReadonlyMap<string, number> {
  const limits = new Map<string, number>()
  for (const entry of text.split(',')) {
    const colon = entry.lastIndexOf(':')
    if (colon < 0) continue
    const host = entry.slice(0, colon).trim()
    const limit = Number(entry.slice(colon + 1))
    for (const address of host === 'localhost' ? LOCALHOST : [host]) limits.set(address, limit)
  }
  return limits
}

/** A dual-stack listener sees IPv4 clients under IPv4-mapped IPv6 addresses. */
function addressOf(host: string): string {
  return host.startsWith('::ffff:') ? host.slice('::ffff:'.length) : host
}
