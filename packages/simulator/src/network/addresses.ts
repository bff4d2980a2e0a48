// Who listens on which address. Every party is a host with its own name; the names of the local machine are one host
// that all share, so that brokers can also be told apart by their ports alone.
import type { Party } from '@actorlog/chaos/world'
import type { Address, ListenerEvents } from '@actorlog/io-interfaces'
import type { Life } from './life.ts'

/** The range of ephemeral ports. */
const FREE_PORT_FIRST = 49_152
const PORT_MAX = 65_535
const LOCAL = '127.0.0.1'

/** An open listener. */
export interface OpenListener {
  readonly life: Life
  readonly events: ListenerEvents
}

/** All ports of the network. */
export class Addresses {
  readonly #listeners = new Map<string, OpenListener>()
  /** The last listener of each address, even if it is closed: the target of an attempt to connect. */
  readonly #owners = new Map<string, Party>()
  #nextPort = FREE_PORT_FIRST

  /** False when the address is in use. */
  open(at: Address, listener: OpenListener): boolean {
    const key = keyOf(at, listener.life.party)
    if (this.#listeners.has(key)) return false
    this.#listeners.set(key, listener)
    this.#owners.set(key, listener.life.party)
    return true
  }

  close(at: Address, listener: OpenListener): void {
    const key = keyOf(at, listener.life.party)
    if (this.#listeners.get(key) === listener) this.#listeners.delete(key)
  }

  /** The listener that would accept a connection from `from`. */
  listenerAt(to: Address, from: Party): OpenListener | undefined {
    return this.#listeners.get(keyOf(to, from)) ?? this.#listeners.get(anyKey(to, from))
  }

  /** The party behind an address; the host name itself when nothing has ever listened there. */
  ownerOf(to: Address, from: Party): Party {
    return this.#owners.get(keyOf(to, from)) ?? this.#owners.get(anyKey(to, from)) ?? to.host
  }

  freePort(): number {
    const port = this.#nextPort
    this.#nextPort = port === PORT_MAX ? FREE_PORT_FIRST : port + 1
    return port
  }
}

/** A listener on all addresses is known by its party's name. */
function keyOf({ host, port }: Address, party: Party): string {
  if (host === '0.0.0.0' || host === '::') return `${party}:${port}`
  return `${isLocal(host) ? LOCAL : host}:${port}`
}

/** A local name may also mean the party's own host. */
function anyKey({ host, port }: Address, from: Party): string {
  return `${isLocal(host) ? from : host}:${port}`
}

function isLocal(host: string): boolean {
  return host === LOCAL || host === 'localhost' || host === '::1'
}
