// Collects the samples of one scrape, and has prom-client write them.

import { Counter, Gauge, Registry } from 'prom-client'

type Labels = Readonly<Record<string, string | number>>

/** The samples of one scrape. A name that ends in `_total` is a counter. */
export class Samples {
  readonly #registry = new Registry()
  readonly #families = new Map<string, Counter | Gauge>()

  /** Adds to the sample with these labels; a value that is not known adds none. */
  add(
    name: string,
    help: string,
    labels: Labels,
    value: number | bigint | boolean | undefined,
  ): void {
    if (value === undefined) return
    let family = this.#families.get(name)
    if (family === undefined) {
      const options = { name, help, labelNames: Object.keys(labels), registers: [this.#registry] }
      family = name.endsWith('_total') ? new Counter(options) : new Gauge(options)
      this.#families.set(name, family)
    }
    family.inc(labels, Number(value))
  }

  async response(): Promise<Response> {
    const headers = { 'content-type': this.#registry.contentType, 'cache-control': 'no-store' }
    return new Response(await this.#registry.metrics(), { headers })
  }
}
