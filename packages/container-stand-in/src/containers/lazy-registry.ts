// The schema registry inside a broker's container. Most tests never use it, and must not wait for it or see its topic.
import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import type { Container } from './container.ts'
import { forward } from './published-port.ts'
import type { Registry } from './services.ts'

/** The first request to `server` starts the registry. A check of the port does not. */
export class LazyRegistry {
  readonly server: Server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
    this.#serve(client).catch(() => client.destroy())
  })
  /** Resolves to undefined if the start has failed. */
  started: Promise<Registry | undefined> | undefined
  readonly #container: Container
  readonly #signal: AbortSignal

  constructor(container: Container, signal: AbortSignal) {
    this.#container = container
    this.#signal = signal
  }

  /** Rejects if the client or the container has ended. */
  async #serve(client: Socket): Promise<void> {
    const { engine, service, log } = this.#container
    await once(client, 'readable')
    if (client.readableLength === 0) return void client.destroy()
    await engine.changes.until(() => !service.isPaused || undefined, this.#signal)
    this.started ??= service.kafka?.broker
      .startRegistry({ kafka: [], ports: [], compatibility: undefined, ignored: [] }, (text) =>
        log.write(2, text),
      )
      .catch((error: unknown) => void this.#container.fail(error))
    const registry = await this.started
    if (!client.destroyed)
      forward(client, { port: () => registry?.port, unanswered: () => client.destroy() })
  }
}
