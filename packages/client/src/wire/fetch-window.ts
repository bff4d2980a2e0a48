// Limits the bytes that a client's consumers have on their way from one broker. On a link with little bandwidth, the
// responses to heartbeats and commits wait behind those of fetches, and would come too late.
//
// There is no limit until a fetch has been slow. While a fetch takes its time, a small request is sent beside it. If
// that gets through, as with a broker whose disk is slow or a link that connections share fairly, the fetch holds
// nothing up. The limit may then grow for as long as a fetch stays well within the request timeout. Otherwise another
// small request measures the round trip of the idle link, which a smaller fetch would take too. Only the time beyond
// that lowers the limit, and quick fetches raise it again.

import type { Clock } from '@actorlog/io-interfaces'
import type { ClientDoors } from '../doors.ts'

/** Smaller responses say nothing about the bandwidth. A broker returns a larger batch all the same. */
const bytesMin = 16 * 1024
const afterFailureBytes = 128 * 1024
const growthMax = 4
/** The parts of the timeout after which a fetch is slow, and that it should take. A commit may wait behind several. */
const slowPart = 1 / 3
const targetPart = 1 / 8
/** The part of the request timeout that a fetch should take if it holds nothing up. */
const overtakenPart = 2 / 5
/** A shorter timeout counts as this, as a broker may hold a fetch for a part of it. */
const timeoutMsMin = 4000
/** Those of TCP, TLS, ApiVersions and SASL. */
const connectRoundTrips = 6
/** A limit that holds fetches back for so long is reported. */
const reportMs = 30_000

/** Fetches that the limit has held back. */
export interface NarrowLink {
  readonly heldMs: number
  /** Of the last response. */
  readonly bytes: number
  readonly tookMs: number
}

/** What the windows of a client go by. */
export interface FetchLimits {
  /** Other responses must arrive within this time. */
  readonly timeoutMs: number
  /** As far as it is known. */
  readonly roundTripMs: number
  report(link: NarrowLink): void
}

/** A fetch whose response may be large. */
export interface LargeFetch<Answer> {
  readonly wantedBytes: number
  /** It may have to open its connection. */
  readonly isFirst: boolean
  /** Resolves with the time of a small request. */
  probe(): Promise<number>
  send(limitBytes: number): Promise<Answer>
  bytesOf(answer: Answer): number
}

type Time = Pick<ClientDoors, 'timer'> & { readonly clock: Pick<Clock, 'now'> }

interface Sample {
  /** Those of the response, and an estimate for the others that were under way. */
  readonly bytes: number
  readonly tookMs: number
}

/** The window of one broker. */
export class FetchWindow {
  limitBytes: number = Number.POSITIVE_INFINITY
  readonly #clock: Pick<Clock, 'now'>
  readonly #timer: Time['timer']
  readonly #limits: () => FetchLimits
  readonly #requestTimeoutMs: number
  #roundTripMs: number
  /** The most that the fetches under way may bring. */
  #reservedBytes = 0
  /** Each begins its fetch and returns true, if there is room. */
  readonly #waiting: (() => boolean)[] = []
  /** The slow fetches since the last probe, which is due if there are any. */
  #slow: Sample[] = []
  #held = { ms: 0, until: 0 }
  /** Whether a small request is under way beside the fetches. */
  #isOvertaking = false
  /** When the last such request left that got through in time. */
  #overtakenAt = Number.NEGATIVE_INFINITY

  constructor(time: Time, limits: () => FetchLimits, requestTimeoutMs: number) {
    this.#requestTimeoutMs = requestTimeoutMs
    this.#clock = time.clock
    this.#timer = (afterMs, due) => time.timer(afterMs, due)
    this.#limits = limits
    this.#roundTripMs = limits().roundTripMs
  }

  /** Sends the fetch when there is room, in the order of the calls. */
  fetch<Answer>(fetch: LargeFetch<Answer>): Promise<Answer> {
    if (this.#waiting.length === 0 && this.#hasRoom(fetch)) return this.#begin(fetch, false)
    return new Promise((resolve) => {
      this.#waiting.push(() => {
        const hasRoom = this.#hasRoom(fetch)
        if (hasRoom) resolve(this.#begin(fetch, true))
        return hasRoom
      })
    })
  }

  get #timeoutMs(): number {
    return Math.max(timeoutMsMin, this.#limits().timeoutMs)
  }

  /** A probe must not wait behind a fetch. */
  #hasRoom({ wantedBytes }: LargeFetch<unknown>): boolean {
    if (this.#reservedBytes === 0) return true
    const freeBytes = this.limitBytes - this.#reservedBytes
    return this.#slow.length === 0 && freeBytes >= Math.min(wantedBytes, this.limitBytes / 4)
  }

  #begin<Answer>(fetch: LargeFetch<Answer>, hasWaited: boolean): Promise<Answer> {
    if (this.#slow.length === 0) return this.#send(fetch, hasWaited)
    this.#reservedBytes += 1
    const probed = (roundTripMs: number): Promise<Answer> => {
      this.#probed(roundTripMs)
      this.#reservedBytes -= 1
      const sent = this.#send(fetch, hasWaited)
      this.#release(0)
      return sent
    }
    // A broker may refuse the further connection. If it is down, the fetch reports that.
    return fetch.probe().then(probed, () => probed(this.#roundTripMs))
  }

  #tryOvertaking(fetch: LargeFetch<unknown>): void {
    if (this.#isOvertaking) return
    this.#isOvertaking = true
    const sentAt = this.#clock.now()
    const limitMs = this.#timeoutMs * targetPart + connectRoundTrips * this.#roundTripMs
    const ended = (hasResponse: boolean): void => {
      this.#isOvertaking = false
      if (hasResponse && this.#clock.now() - sentAt <= limitMs) this.#overtakenAt = sentAt
    }
    fetch.probe().then(
      () => ended(true),
      () => ended(false),
    )
  }

  #probed(roundTripMs: number): void {
    // A longer one has waited behind the fetches of other clients, or leaves no time for a commit anyway.
    this.#roundTripMs = Math.min(roundTripMs, this.#timeoutMs / 2)
    for (const sample of this.#slow.splice(0)) {
      if (!this.#isSlow(sample.tookMs)) continue
      this.limitBytes = Math.min(this.limitBytes, Math.max(bytesMin, this.#fitting(sample)))
    }
  }

  #send<Answer>(fetch: LargeFetch<Answer>, hasWaited: boolean): Promise<Answer> {
    const freeBytes = this.limitBytes - this.#reservedBytes
    const ownBytes = Math.max(1, Math.min(fetch.wantedBytes, freeBytes))
    this.#reservedBytes += ownBytes
    const [reservedBytes, beganAt] = [this.#reservedBytes, this.#clock.now()]
    const connectMs = fetch.isFirst ? connectRoundTrips * this.#roundTripMs : 0
    const sent = fetch.send(freeBytes)
    const lateMs = this.#roundTripMs + this.#timeoutMs * targetPart
    const cancel = this.#timer(lateMs, () => this.#tryOvertaking(fetch))
    const wasOvertaken = (): boolean => this.#overtakenAt > beganAt
    const answered = (answer: Answer): void => {
      cancel()
      const [bytes, tookMs] = [fetch.bytesOf(answer), this.#clock.now() - beganAt]
      this.#roundTripMs = Math.min(this.#roundTripMs, tookMs)
      if (bytes >= bytesMin / 2) {
        const share = ownBytes / Math.max(reservedBytes, this.#reservedBytes)
        if (hasWaited || ownBytes < fetch.wantedBytes) this.#noteHeld(bytes, tookMs)
        const sample = { bytes: bytes / share, tookMs: tookMs - connectMs }
        if (wasOvertaken()) this.#growTo(sample, this.#fittingTimeout(sample))
        else if (this.#isSlow(sample.tookMs)) this.#slow.push(sample)
        else this.#growTo(sample, this.#fitting(sample))
      }
      this.#release(ownBytes)
    }
    // A response that is late enough never arrives: the request times out, or its consumer is closed.
    const failed = (): void => {
      cancel()
      if (this.#isSlow(this.#clock.now() - beganAt - connectMs)) {
        this.limitBytes = Math.min(this.limitBytes, afterFailureBytes)
        // It measures nothing, but makes a probe due.
        this.#slow.push({ bytes: 0, tookMs: 0 })
      }
      this.#release(ownBytes)
    }
    sent.then(answered, failed)
    return sent
  }

  #release(bytes: number): void {
    this.#reservedBytes -= bytes
    while (this.#waiting[0]?.() === true) this.#waiting.shift()
  }

  #isSlow(tookMs: number): boolean {
    return tookMs - this.#roundTripMs > this.#timeoutMs * slowPart
  }

  #growTo({ bytes }: Sample, fittingBytes: number): void {
    const grown = Math.min(Math.floor(bytes * growthMax), fittingBytes)
    this.limitBytes = Math.max(this.limitBytes, grown)
  }

  #fittingTimeout({ bytes, tookMs }: Sample): number {
    const targetMs = this.#requestTimeoutMs * overtakenPart
    return Math.floor((bytes * targetMs) / Math.max(1, tookMs - this.#roundTripMs))
  }

  /** The bytes that would have taken their time. On a long link that is a round trip, or it would mostly be idle. */
  #fitting({ bytes, tookMs }: Sample): number {
    const mostMs = Math.min(this.#roundTripMs, this.#timeoutMs * slowPart)
    const targetMs = Math.max(this.#timeoutMs * targetPart, mostMs)
    return Math.floor((bytes * targetMs) / Math.max(1, tookMs - this.#roundTripMs))
  }

  /** The time between such fetches counts against them, as the records then wait for something else. */
  #noteHeld(bytes: number, tookMs: number): void {
    const now = this.#clock.now()
    const passedMs = now - this.#held.until
    const idleMs = Math.max(0, passedMs - tookMs)
    const heldMs = Math.max(0, this.#held.ms - idleMs) + Math.min(passedMs, tookMs)
    this.#held = { ms: heldMs < reportMs ? heldMs : 0, until: now }
    if (heldMs >= reportMs) this.#limits().report({ heldMs, bytes, tookMs })
  }
}

/** Those of one client, which has none until it is given limits. */
export class FetchWindows {
  readonly #time: Time
  readonly #windows = new Map<number, FetchWindow>()
  readonly #requestTimeoutMs: number
  #limits: FetchLimits | undefined

  constructor(time: Time, requestTimeoutMs: number) {
    this.#requestTimeoutMs = requestTimeoutMs
    this.#time = time
  }

  /** The shortest times of all calls count. */
  limit(limits: FetchLimits): void {
    const before = this.#limits ?? limits
    this.#limits = {
      timeoutMs: Math.min(before.timeoutMs, limits.timeoutMs),
      roundTripMs: Math.min(before.roundTripMs, limits.roundTripMs),
      report: limits.report,
    }
  }

  of(broker: number): FetchWindow | undefined {
    const first = this.#limits
    if (first === undefined) return undefined
    const window =
      this.#windows.get(broker) ??
      new FetchWindow(this.#time, () => this.#limits ?? first, this.#requestTimeoutMs)
    this.#windows.set(broker, window)
    return window
  }
}
