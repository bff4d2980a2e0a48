// Notices leaders that have stopped responding, and has the view refreshed until they respond or are replaced. Without
// it, a producer would learn of an election only when a request times out.

import type { Cluster } from './cluster.ts'

const checkEveryMs = 200

/** Watches the leaders to which one producer sends requests. */
export class LeaderWatch {
  readonly #cluster: Cluster
  /** For each leader with requests in flight: their number, and when a response is overdue. */
  readonly #open = new Map<number, { count: number; overdueAt: number }>()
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
    else this.#open.set(leader, { count: 1, overdueAt: this.#overdueAt() })
    this.#checkLater()
  }

  /** A request was answered, or has failed. */
  settled(leader: number): void {
    const open = this.#open.get(leader)
    if (open === undefined || open.count === 1) this.#open.delete(leader)
    else this.#open.set(leader, { count: open.count - 1, overdueAt: this.#overdueAt() })
  }

  close(): void {
    this.#cancelCheck?.()
  }

  #overdueAt(): number {
    return this.#cluster.doors.clock.now() + checkEveryMs
  }

  #checkLater(): void {
    this.#cancelCheck ??= this.#cluster.doors.timer(checkEveryMs, () => {
      this.#cancelCheck = undefined
      if (this.isIdle || this.#cluster.isClosed) return
      const now = this.#cluster.doors.clock.now()
      const isOverdue = [...this.#open.values()].some(({ overdueAt }) => overdueAt <= now)
      if (isOverdue) this.#cluster.seekLeaders()
      this.#checkLater()
    })
  }
}
