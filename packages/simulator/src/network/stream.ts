// One direction of one connection: bytes in order, optionally followed by an end. Rules see every segment before it
// travels; whatever they decide, no segment overtakes another and none is missing in between: a loss is a stall or a
// reset.
import type { Rules, Segment, SegmentFate } from '@actorlog/chaos/world'
import { OrderedRoute } from '@actorlog/runtime'
import type { Kernel } from '../world/kernel.ts'
import { PIECES_MAX, SEND_TIMEOUT_US, WINDOW_BYTES } from './network-limits.ts'
import type { Way } from './travel-time.ts'

/** How a stream ends: gracefully, or with a reset. */
export type Ending = 'end' | 'reset'

/** The receiving end of a stream. */
export interface StreamTarget {
  arrived(bytes: Uint8Array): void
  ended(ending: Ending): void
}

/** The sending end. */
export interface StreamSource {
  /** There is room for more bytes. */
  roomy(): void
  /** The peer has not acknowledged anything for too long. */
  gaveUp(): void
}

/** The parts of the network that streams share. */
export interface StreamWorld {
  readonly kernel: Kernel
  readonly segments: Rules<Segment, SegmentFate>
  /** Streams that wait for a rule to be removed. */
  readonly held: Set<Stream>
  /** A rule has decided that both ends see a reset. */
  resets(connection: number): void
  /** A rule has decided the fate of one of its segments. */
  disturbs(connection: number): void
}

/** A segment; without bytes it is the end of the stream. */
interface Parcel {
  readonly bytes: Uint8Array
  readonly position: number
  readonly ending: Ending | undefined
}

const NO_BYTES = new Uint8Array(0)

/** One direction. */
export class Stream {
  readonly way: Way
  /** A rule has decided the fate of a segment. */
  hasMetFault = false
  readonly #connection: number
  readonly #world: StreamWorld
  #target: StreamTarget | undefined
  #source: StreamSource | undefined
  #position = 0
  #inFlightBytes = 0
  readonly #route = new OrderedRoute()
  #held: Parcel[] = []
  #hasVanished = false
  #isOver = false
  #stopSendTimeout: (() => void) | undefined
  #stopDripping: () => void = () => {}

  constructor(way: Way, connection: number, world: StreamWorld) {
    this.way = way
    this.#connection = connection
    this.#world = world
  }

  join(source: StreamSource, target: StreamTarget): void {
    this.#source = source
    this.#target = target
  }

  /** The room left in the window. */
  get roomBytes(): number {
    return WINDOW_BYTES - this.#inFlightBytes
  }

  /** Sends up to `roomBytes`; takes over the memory. */
  send(bytes: Uint8Array): void {
    if (this.#isOver) return
    this.#inFlightBytes += bytes.length
    const position = this.#position
    this.#position += bytes.length
    this.#leave({ bytes, position, ending: undefined })
  }

  /** Sends the end of the stream. */
  end(ending: Ending): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#leave({ bytes: NO_BYTES, position: this.#position, ending })
  }

  /** Stops sending and delivering. */
  stop(): void {
    this.#isOver = true
    this.#target = undefined
    this.#held = []
    this.#world.held.delete(this)
    this.#cancelSendTimeout()
    this.#stopDripping()
  }

  /** The reader has consumed this many bytes. */
  taken(bytes: number): void {
    this.#inFlightBytes -= bytes
    this.#source?.roomy()
  }

  /** Applies the rules again to segments that they have held. */
  retry(): void {
    const held = this.#held
    if (held.length === 0) return
    this.#held = []
    this.#world.held.delete(this)
    this.#cancelSendTimeout()
    this.#stopDripping()
    for (const parcel of held) this.#leave(parcel)
  }

  #leave(parcel: Parcel): void {
    if (this.#hasVanished) return
    if (this.#held.length > 0) {
      this.#held.push(parcel)
      return
    }
    const { segments } = this.#world
    const fate = segments.isEmpty ? undefined : segments.fateOf(this.#segmentOf(parcel))
    if (fate === undefined) this.#travel(parcel, 0)
    else this.#apply(parcel, fate)
  }

  #apply(parcel: Parcel, fate: SegmentFate): void {
    this.hasMetFault = true
    this.#world.disturbs(this.#connection)
    switch (fate.type) {
      case 'delay':
        return this.#travel(parcel, fate.ms, fate.fault)
      case 'hold':
        this.#held.push(parcel)
        this.#world.held.add(this)
        return this.#startSendTimeout()
      case 'vanish':
        this.#hasVanished = true
        return this.#startSendTimeout()
      case 'reset':
        return this.#breakOff(parcel, fate.afterBytes ?? 0)
      case 'replace':
        if (parcel.ending !== undefined) return this.#travel(parcel, 0)
        this.#inFlightBytes += fate.bytes.length - parcel.bytes.length
        return this.#travel({ ...parcel, bytes: fate.bytes }, 0)
      case 'slice':
        return this.#slice(parcel, fate.sizeBytes, fate.gapMs)
    }
  }

  #travel(parcel: Parcel, extraMs: number, fault?: number): void {
    this.#arriveAfter(extraMs, fault, () => this.#arrive(parcel))
  }

  #slice(parcel: Parcel, sizeBytes: number, gapMs: number): void {
    const least = Math.ceil(parcel.bytes.length / PIECES_MAX)
    this.#drip(parcel, Math.max(1, least, Math.floor(sizeBytes)), Math.round(gapMs * 1000))
  }

  /** Sends one piece now and the next after a gap; everything else waits behind it until the rule is removed. */
  #drip(parcel: Parcel, sizeBytes: number, gapUs: number): void {
    const { bytes, position } = parcel
    this.#travel({ ...parcel, bytes: bytes.subarray(0, sizeBytes) }, 0)
    if (bytes.length <= sizeBytes) return this.retry()
    const rest = { ...parcel, bytes: bytes.subarray(sizeBytes), position: position + sizeBytes }
    this.#held.unshift(rest)
    this.#world.held.add(this)
    this.#stopDripping = this.#world.kernel.plan(gapUs, () => {
      this.#held.shift()
      this.#drip(rest, sizeBytes, gapUs)
    })
  }

  /** Bytes before the break still arrive; then both ends see it. */
  #breakOff(parcel: Parcel, afterBytes: number): void {
    const bytes = parcel.bytes.subarray(0, afterBytes)
    this.#hasVanished = true
    this.#arriveAfter(0, undefined, () => {
      if (bytes.length > 0) this.#arrive({ ...parcel, bytes, ending: undefined })
      this.#world.resets(this.#connection)
    })
  }

  #arriveAfter(extraMs: number, fault: number | undefined, arrive: () => void): void {
    const { kernel } = this.#world
    const usualUs = kernel.nowUs + this.way.travelUs()
    const atUs = usualUs + Math.round(extraMs * 1000)
    kernel.arrivals.plan({ route: this.#route, usualUs, atUs, fault }, arrive)
  }

  #arrive({ bytes, ending }: Parcel): void {
    if (ending === undefined) this.#target?.arrived(bytes)
    else this.#target?.ended(ending)
  }

  #startSendTimeout(): void {
    this.#stopSendTimeout ??= this.#world.kernel.plan(SEND_TIMEOUT_US, () => this.#source?.gaveUp())
  }

  #cancelSendTimeout(): void {
    this.#stopSendTimeout?.()
    this.#stopSendTimeout = undefined
  }

  #segmentOf({ bytes, position }: Parcel): Segment {
    return { link: this.way.link, connection: this.#connection, position, bytes }
  }
}
