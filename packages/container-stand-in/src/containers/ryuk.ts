// Stands in for Ryuk. A test process names its containers over a connection, and they end after that connection has.
import { createServer, type Socket } from 'node:net'
import { LimitError } from '../decisions/errors.ts'
import type { Listed } from '../decisions/filters.ts'
import { RYUK_FILTERS_MAX, RYUK_LINE_LENGTH_MAX } from '../decisions/limits.ts'
import { RYUK_READY } from '../decisions/ready-lines.ts'
import { filterOfLine, ryukSettings } from '../decisions/ryuk-settings.ts'
import { environmentOf, type Process } from '../shell/process.ts'
import type { Container } from './container.ts'
import { listenOnLoopback } from './loopback-server.ts'
import type { Service } from './services.ts'

/** One run of Ryuk's program. Several test processes may share it. */
export class Ryuk {
  readonly #container: Container
  readonly #filters = new Map<string, (item: Listed) => boolean>()
  #clients = 0
  #hasEnded = false

  constructor(container: Container) {
    this.#container = container
  }

  /** Ends when no client has come back in time, and their containers are removed. */
  async run(process: Process): Promise<number> {
    const { service, engine } = this.#container
    const { signal, machine } = process
    const { port, firstClientMs, nextClientMs } = ryukSettings(environmentOf(process))
    await service.run(() => this.#listen(port), signal)
    const hasClient = (): true | undefined => this.#clients > 0 || undefined
    // A check of the port is not yet the first client.
    const patienceMs = (): number => (this.#filters.size > 0 ? nextClientMs : firstClientMs)
    while (await engine.changes.until(hasClient, signal, patienceMs()))
      await engine.changes.until(() => !hasClient() || undefined, signal)
    // This waits for as long as the container is paused.
    await machine.sleep(0, signal, false)
    await this.#removeAll()
    return 0
  }

  /** The mark stays, because the next run of Node's library joins this Ryuk before it asks for its ports. */
  #markAbandoned(): void {
    const { containers, abandoned } = this.#container.engine
    for (const it of containers) if (!it.isRyuk && this.#selects(it)) abandoned.add(it)
  }

  #selects(item: Listed): boolean {
    return [...this.#filters.values()].some((test) => test(item))
  }

  async #listen(port: number): Promise<Service> {
    const { service } = this.#container
    await service.publishOnHostNetwork([port])
    const server = await listenOnLoopback(createServer({ noDelay: true }, (it) => this.#serve(it)))
    service.ports.set(port, server.port)
    service.say(RYUK_READY)
    return {
      stop: async (how) => {
        this.#hasEnded = true
        server.close()
        if (how === 'stop') await this.#removeAll()
      },
    }
  }

  #serve(socket: Socket): void {
    const count = (change: number): void => {
      this.#clients += change
      // The end of Ryuk itself also closes the connections, and says nothing of the tests.
      if (this.#clients === 0 && !this.#hasEnded) this.#markAbandoned()
      this.#container.engine.changes.announce()
    }
    count(1)
    socket.on('close', () => count(-1)).on('drain', () => socket.resume())
    let rest = ''
    socket.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n')
      rest = (lines.pop() ?? '').slice(0, RYUK_LINE_LENGTH_MAX + 1)
      for (const line of lines.filter((it) => it.trim() !== '')) {
        this.#register(line)
        if (!socket.write('ACK\n')) socket.pause()
      }
    })
  }

  /** A wrong line leaves the connection open, since its end would remove the client's containers. */
  #register(line: string): void {
    try {
      if (line.length > RYUK_LINE_LENGTH_MAX)
        throw new LimitError(RYUK_LINE_LENGTH_MAX, 'characters in a filter for Ryuk')
      // Go's library sends its labels for each container, each time in another order.
      const key = line.trim().split('&').sort().join('&')
      if (!this.#filters.has(key) && this.#filters.size >= RYUK_FILTERS_MAX)
        throw new LimitError(RYUK_FILTERS_MAX, 'filters for Ryuk')
      this.#filters.set(key, filterOfLine(key))
    } catch (error) {
      this.#container.fail(error)
    }
  }

  async #removeAll(): Promise<void> {
    const { engine } = this.#container
    await engine.removeContainers((it) => !it.isRyuk && !it.mayBeReused && this.#selects(it))
    for (const network of engine.networks)
      if (this.#selects(network) && engine.isRemovable(network)) engine.networks.delete(network)
  }
}
