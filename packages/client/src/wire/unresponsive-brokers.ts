// Remembers the brokers that a call has waited for in vain, so that the next calls do not wait as long again.

import type { Address } from '@actorlog/io-interfaces'

const rememberedMs = 10_000

/** By address. */
export class UnresponsiveBrokers {
  readonly #clock: { now(): number }
  readonly #since = new Map<string, number>()

  constructor(clock: { now(): number }) {
    this.#clock = clock
  }

  has({ host, port }: Address): boolean {
    return this.#clock.now() - (this.#since.get(`${host}:${port}`) ?? -Infinity) < rememberedMs
  }

  /** An entry is not prolonged, so that a slow broker gets its full time again. */
  add(address: Address): void {
    if (!this.has(address)) this.#since.set(`${address.host}:${address.port}`, this.#clock.now())
  }

  delete({ host, port }: Address): void {
    this.#since.delete(`${host}:${port}`)
  }
}
