// The threads of simulated brokers. Each is a node of the system, and those of one broker share its disk.
import { brokerOf, groupedHost, type Host, nodeOfThread } from '@actorlog/broker'
import type { Plan } from '@actorlog/chaos/plan'
import { type Files, lendingFiles, limitOpenFiles, newFileChanges } from '@actorlog/io-interfaces'

/** Few, so that logs are closed and opened again, and some regions find no descriptor. */
const FILES_MAX = 16

/** The threads of one cluster. */
export class SimThreads {
  readonly #brokers: number
  readonly #count: number
  /** By broker: opens the disk for a thread of the broker's latest start. */
  readonly #doors = new Map<number, () => Files>()

  constructor({ cluster: { brokers, threadsPerBroker = 1 } }: Plan) {
    this.#brokers = brokers
    this.#count = threadsPerBroker
  }

  get areSeveral(): boolean {
    return this.#count > 1
  }

  /** The names of a broker's threads. A dedicated controller has one. */
  of(broker: number): string[] {
    const length = broker > this.#brokers ? 1 : this.#count
    return Array.from({ length }, (_, at) => `broker-${broker}${at === 0 ? '' : `.${at}`}`)
  }

  running(broker: number, { nodes }: { readonly nodes: readonly string[] }): string[] {
    return this.of(broker).filter((thread) => nodes.includes(thread))
  }

  grouped(host: Host): Host {
    if (!this.areSeveral) return host
    return groupedHost(host, { threadsOf: (node) => this.of(brokerOf(node)) })
  }

  /** A broker's first thread opens the disk with `open`. The further threads start later, and share that disk. */
  files(thread: string, open: () => Files): Files {
    if (!this.areSeveral) return open()
    const broker = brokerOf(thread)
    const known = thread === nodeOfThread(thread) ? undefined : this.#doors.get(broker)
    if (known !== undefined) return known()
    const disk = open()
    const lending = { changes: newFileChanges(), exclusive: <T>(section: () => T) => section() }
    const door = (): Files => lendingFiles(limitOpenFiles(disk, FILES_MAX), lending)
    this.#doors.set(broker, door)
    return door()
  }
}
