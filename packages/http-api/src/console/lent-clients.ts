// Clients for work that may hold up its connections, such as a write that waits for replicas. Each serves one request
// at a time, and is kept for the next one, since connecting costs more than most work.

import type { Client } from '@actorlog/client'

const IDLE_CLIENTS_MAX = 4
const IDLE_MS = 5_000

type Closable = Pick<Client, 'close'>

/** The clients of one console, or of the other routes of one server. */
export class LentClients<Lent extends Closable = Client> {
  readonly #connect: () => Promise<Lent>
  /** Each with the timer that closes it. */
  readonly #idle = new Map<Lent, NodeJS.Timeout>()
  #isClosed = false

  constructor(connect: () => Promise<Lent>) {
    this.#connect = connect
  }

  /** After a failure the client is closed, as a broker may still hold its request. */
  async use<Result>(work: (client: Lent) => Promise<Result>): Promise<Result> {
    const client = [...this.#idle.keys()].at(-1) ?? (await this.#connect())
    this.#take(client)
    let isKept = false
    try {
      const result = await work(client)
      isKept = !this.#isClosed && this.#idle.size < IDLE_CLIENTS_MAX
      return result
    } finally {
      if (isKept) this.#idle.set(client, setTimeout(() => this.#end(client), IDLE_MS).unref())
      else await this.#end(client)
    }
  }

  /** A client that is in use is closed when its work ends. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#idle.keys()].map((client) => this.#end(client)))
  }

  #take(client: Lent): void {
    clearTimeout(this.#idle.get(client))
    this.#idle.delete(client)
  }

  #end(client: Lent): Promise<void> {
    this.#take(client)
    return client.close({ timeout: 0 })
  }
}
