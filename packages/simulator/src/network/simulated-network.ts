// The network of a simulated world: sockets for parties, connections between them, and a fate for each message between
// brokers. Faults are rules at its three hooks.
import type { NetworkPlan } from '@actorlog/chaos/plan'
import {
  type Attempt,
  type AttemptFate,
  type Hook,
  type Link,
  type MessageFate,
  type Party,
  type PeerMessage,
  Rules,
  type Segment,
  type SegmentFate,
} from '@actorlog/chaos/world'
import type {
  Address,
  ConnectEvents,
  Listener,
  ListenerEvents,
  Peer,
} from '@actorlog/io-interfaces'
import type { Kernel } from '../world/kernel.ts'
import type { NetworkPart, PartyDoor } from '../world/parts.ts'
import { Addresses, type OpenListener } from './addresses.ts'
import { Connecting } from './connecting.ts'
import { ConnectionRecord } from './connection-record.ts'
import { Life } from './life.ts'
import { NOTES } from './network-limits.ts'
import { Stream, type StreamWorld } from './stream.ts'
import { StreamSocket } from './stream-socket.ts'
import { type Way, wayOf } from './travel-time.ts'

/** Creates the network of a world. */
export function openNetwork(kernel: Kernel, plan: NetworkPlan): NetworkPart {
  return new SimulatedNetwork(kernel, plan)
}

interface Connection {
  readonly link: Link
  readonly near: StreamSocket
  readonly far: StreamSocket
  readonly record: ConnectionRecord
}

class SimulatedNetwork implements NetworkPart {
  readonly #kernel: Kernel
  readonly #plan: NetworkPlan
  readonly #attempts = new Rules<Attempt, AttemptFate>(() => this.#retryAll())
  readonly #segments = new Rules<Segment, SegmentFate>(() => this.#retryAll())
  readonly #peerMessages = new Rules<PeerMessage, MessageFate>()
  readonly #lives = new Map<Party, Life>()
  readonly #ways = new Map<Party, Map<Party, Way>>()
  readonly #addresses = new Addresses()
  readonly #connections = new Map<number, Connection>()
  /** The newest connection from each port of a client. */
  readonly #records = new Map<number, ConnectionRecord>()
  readonly #stalled = new Set<Connecting>()
  readonly #streamWorld: StreamWorld
  #connectionsMade = 0

  constructor(kernel: Kernel, plan: NetworkPlan) {
    this.#kernel = kernel
    this.#plan = plan
    this.#streamWorld = {
      kernel,
      segments: this.#segments,
      held: new Set(),
      resets: (connection) => void this.reset(connection),
      disturbs: (connection) => this.#connections.get(connection)?.record.disturbed(),
    }
  }

  get attempts(): Hook<Attempt, AttemptFate> {
    return this.#attempts
  }

  get segments(): Hook<Segment, SegmentFate> {
    return this.#segments
  }

  get peerMessages(): Hook<PeerMessage, MessageFate> {
    return this.#peerMessages
  }

  connections(): readonly { readonly connection: number; readonly link: Link }[] {
    return [...this.#connections].map(([connection, { link }]) => ({ connection, link }))
  }

  reset(connection: number): boolean {
    const found = this.#connections.get(connection)
    if (found === undefined) return false
    found.record.endedBy('network')
    found.near.cut('ECONNRESET')
    found.far.cut('ECONNRESET')
    return true
  }

  recordOf({ port }: Peer): ConnectionRecord | undefined {
    return this.#records.get(port)
  }

  door(party: Party): PartyDoor {
    const life = this.#lives.get(party) ?? new Life(party, this.#kernel)
    this.#lives.set(party, life)
    return {
      listen: (at, events) => this.#listen(life, at, events),
      connect: (to, events) => this.#connect(life, to, events),
      now: (event) => life.now(event),
    }
  }

  leave(party: Party): void {
    this.#lives.get(party)?.end()
    this.#lives.delete(party)
  }

  freeze(party: Party): void {
    this.#lives.get(party)?.freeze()
  }

  thaw(party: Party): void {
    this.#lives.get(party)?.thaw()
  }

  judge(message: PeerMessage): MessageFate {
    const { from, to } = message.link
    const usualMs = this.#wayOf(from, to).travelUs() / 1000
    const fate = this.#peerMessages.isEmpty ? undefined : this.#peerMessages.fateOf(message)
    if (fate === undefined) return { copies: 1, delayMs: usualMs }
    this.#kernel.note(NOTES.judged, fate.copies)
    return { ...fate, delayMs: usualMs + fate.delayMs }
  }

  release(link: Link): void {
    const isIt = (other: Link) => other.from === link.from && other.to === link.to
    for (const stream of [...this.#streamWorld.held]) if (isIt(stream.way.link)) stream.retry()
    for (const attempt of [...this.#stalled]) if (isIt(attempt.link)) attempt.retry()
  }

  #retryAll(): void {
    for (const stream of [...this.#streamWorld.held]) stream.retry()
    for (const attempt of [...this.#stalled]) attempt.retry()
  }

  #listen(life: Life, at: Address, events: ListenerEvents): Listener {
    const address = at.port === 0 ? { host: at.host, port: this.#addresses.freePort() } : at
    const listener: OpenListener = { life, events }
    if (life.isGone) return { close: () => {} }
    if (!this.#addresses.open(address, listener)) {
      life.soon(() => events.failed('EADDRINUSE'))
      return { close: () => {} }
    }
    let isOpen = true
    const owned = { abandoned: () => close(), thawed: () => {} }
    const close = (): void => {
      isOpen = false
      life.owned.delete(owned)
      this.#addresses.close(address, listener)
    }
    life.owned.add(owned)
    life.soon(() => {
      if (isOpen) events.listening(address)
    })
    return { close }
  }

  #connect(life: Life, to: Address, events: ConnectEvents): void {
    if (life.isGone) return
    const owner = this.#addresses.ownerOf(to, life.party)
    const attempt = new Connecting({
      kernel: this.#kernel,
      rules: this.#attempts,
      stalled: this.#stalled,
      life,
      there: this.#wayOf(life.party, owner),
      back: this.#wayOf(owner, life.party),
      listener: () => this.#addresses.listenerAt(to, life.party),
      open: (listener) => this.#open(life, to, listener),
      events,
    })
    attempt.retry()
  }

  /** Creates both ends, and passes the far one to its listener. */
  #open(life: Life, to: Address, listener: OpenListener): StreamSocket {
    const connection = ++this.#connectionsMade
    const there = this.#wayOf(life.party, listener.life.party)
    const back = this.#wayOf(listener.life.party, life.party)
    const outward = new Stream(there, connection, this.#streamWorld)
    const homeward = new Stream(back, connection, this.#streamWorld)
    const gone = (): void => {
      if (near.isClosed && far.isClosed) this.#connections.delete(connection)
    }
    const record = new ConnectionRecord(this.#kernel, connection, life.party)
    const parts = {
      kernel: this.#kernel,
      connection,
      segmentBytesMax: this.#plan.segmentBytesMax,
      gone,
      timedOut: () => record.endedBy('network'),
    }
    const near = new StreamSocket({
      ...parts,
      life,
      remote: to,
      closing: () => record.endedBy('client'),
      out: outward,
      in: homeward,
      random: this.#kernel.random(`cuts/${life.party}>${listener.life.party}`),
    })
    const far = new StreamSocket({
      ...parts,
      life: listener.life,
      remote: { host: life.party, port: this.#addresses.freePort() },
      closing: () => record.endedBy('broker'),
      out: homeward,
      in: outward,
      random: this.#kernel.random(`cuts/${listener.life.party}>${life.party}`),
    })
    outward.join(near, far)
    homeward.join(far, near)
    life.owned.add(near)
    listener.life.owned.add(far)
    this.#connections.set(connection, { link: there.link, near, far, record })
    this.#records.set(far.remote.port, record)
    this.#kernel.note(NOTES.connected, connection)
    listener.life.now(() => listener.events.accepted(far))
    return near
  }

  #wayOf(from: Party, to: Party): Way {
    let ways = this.#ways.get(from)
    if (ways === undefined) {
      ways = new Map()
      this.#ways.set(from, ways)
    }
    const known = ways.get(to)
    if (known !== undefined) return known
    const plane = isBroker(from) && isBroker(to) ? 'peer' : 'client'
    const way = wayOf({ from, to, plane }, this.#plan, this.#kernel.random(`link/${from}>${to}`))
    ways.set(to, way)
    return way
  }
}

function isBroker(party: Party): boolean {
  return party.startsWith('broker-')
}
