// Notices leaders that have stopped responding, and has the view refreshed until they respond or are replaced. Without
// it, a producer would learn of an election only when a request times out.

import type { Cluster } from './cluster.ts'

const checkEveryMs = 200
/** A leader that has been slower than this from its first response on is in trouble, not far away. */
const roundTripMsMax = 5000

/** Watches the leaders to which one producer sends requests. */
export class LeaderWatch {
  readonly #cluster: Cluster
  /** For each leader with requests in flight: their number, and since when a response has been awaited. */
  readonly #open = new Map<number, { count: number; since: number; isFirst: boolean }>()
  /** The quickest response of each leader. No response is overdue before that, however far away the leader is. */
  readonly #roundTripsMs = new Map<number, number>()
  #cancelCheck: (() => void) | undefined

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  get isIdle(): boolean {
    return this.#open.size === 0
  }

  inFlight(leader: number): number {
    return this.#open.get(leader)?.count ?? 0
  }

  sent(leader: number): void {
    const open = this.#open.get(leader)
    if (open !== undefined) open.count += 1
    else this.#open.set(leader, { count: 1, since: this.#cluster.doors.clock.now(), isFirst: true })
    this.#checkLater()
  }

  /** A request was answered, or has failed. */
  settled(leader: number): void {
    const open = this.#open.get(leader)
    if (open === undefined) return
    const now = this.#cluster.doors.clock.now()
    // A response that follows another says nothing about the distance.
    if (open.isFirst) {
      const knownMs = this.#roundTripsMs.get(leader) ?? roundTripMsMax
      this.#roundTripsMs.set(leader, Math.min(knownMs, now - open.since))
    }
    if (open.count === 1) this.#open.delete(leader)
    else this.#open.set(leader, { count: open.count - 1, since: now, isFirst: false })
  }

  close(): void {
    this.#cancelCheck?.()
  }

  #checkLater(): void {
    this.#cancelCheck ??= this.#cluster.doors.timer(checkEveryMs, () => {
      this.#cancelCheck = undefined
      if (this.isIdle || this.#cluster.isClosed) return
      const now = this.#cluster.doors.clock.now()
      const isOverdue = [...this.#open].some(
        ([leader, { since }]) =>
          since + (this.#roundTripsMs.get(leader) ?? 0) + checkEveryMs <= now,
      )
      if (isOverdue) this.#cluster.seekLeaders()
      this.#checkLater()
    })
  }
}
