// Keeps the brokers' warnings few: a repeated one is counted, and the cluster's own clients cause none.

import { OWN_CLIENT_IDS } from '@actorlog/cluster-history/facts'
import type { LogLine } from '@actorlog/telemetry'

/** How often the count of a warning that keeps coming is printed. */
const SPAN_MS = 60_000
/** Further warnings are printed uncounted; the brokers limit their lines too. */
const WARNINGS_MAX = 1_000
/** The logger of requests that were answered with an error. A failed login is logged whatever id its client claims. */
const REQUEST_LOG = 'kafka.request.logger'

/** Stands between the brokers' log and a terminal. */
export class WarningFilter {
  readonly #write: (line: LogLine) => void
  readonly #counts: boolean
  readonly #seen = new Map<string, { readonly last: LogLine; readonly repeated: number }>()
  #timer: NodeJS.Timeout | undefined

  /** Without `counts`, a repeated warning is written each time. */
  constructor(write: (line: LogLine) => void, { counts = true }: { counts?: boolean } = {}) {
    this.#counts = counts
    this.#write = write
  }

  readonly pass = (line: LogLine): void => {
    if (line.level !== 'warn') return this.#write(line)
    const { client, peer, broker: _, withheld: __, ...others } = line.fields ?? {}
    if (line.component === REQUEST_LOG && OWN_CLIENT_IDS.includes(String(client))) return
    if (!this.#counts) return this.#write(line)
    const host = String(peer).replace(/:\d+$/, '')
    const key = [line.event, line.message, client, host, ...Object.values(others)].join('\n')
    const seen = this.#seen.get(key)
    if (seen === undefined) this.#write(line)
    if (seen === undefined && this.#seen.size >= WARNINGS_MAX) return
    this.#seen.set(key, { last: line, repeated: seen === undefined ? 0 : seen.repeated + 1 })
    this.#timer ??= setTimeout(() => this.flush(), SPAN_MS).unref()
  }

  /** Prints each warning that has come again, with the field `repeated`, and forgets the others. */
  flush(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    for (const [key, { last, repeated }] of this.#seen) {
      if (repeated === 0) this.#seen.delete(key)
      else {
        this.#write({ ...last, fields: { ...last.fields, repeated } })
        this.#seen.set(key, { last, repeated: 0 })
      }
    }
  }
}
