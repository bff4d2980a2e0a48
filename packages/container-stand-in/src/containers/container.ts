// One container: it performs the steps of its life cycle, one request after the other.
import { EngineError, EXEC_DOCKER, messageOf, Refusal } from '../decisions/errors.ts'
import type { Listed } from '../decisions/filters.ts'
import { type Action, type Status, type Step, stepsOf } from '../decisions/life-cycle.ts'
import type { ContainerSpec, PortBinding, Texts } from '../decisions/requests.ts'
import type { Engine } from './engine.ts'
import { ContainerFiles } from './files.ts'
import { ContainerLog } from './log.ts'
import { Processes } from './processes.ts'
import { type PublishedPort, publish } from './published-port.ts'
import { ContainerService } from './service.ts'

/** The exit codes of a JVM after SIGTERM and SIGKILL. */
const EXIT_CODES = { stop: 143, kill: 137 }

const READY_WAIT_MS = 1000

interface Identity {
  readonly id: string
  readonly name: string
  readonly address: string
  readonly folder: string
}

/** Files, published ports and interpreted commands around a broker or a registry. */
export class Container implements Listed {
  readonly engine: Engine
  readonly spec: ContainerSpec
  readonly id: string
  readonly name: string
  readonly address: string
  readonly hostname: string
  readonly labels: Texts
  readonly files: ContainerFiles
  readonly log: ContainerLog = new ContainerLog()
  readonly service: ContainerService = new ContainerService(this)
  readonly processes: Processes = new Processes(this)
  /** The container's aliases in each of its networks. */
  readonly networks: Map<Listed, readonly string[]> = new Map()
  readonly createdAt: Date = new Date()
  status: Status = 'created'
  exitCode = 0
  lastFailure = ''
  startedAt: Date | undefined
  finishedAt: Date | undefined
  /** The published ports. A restart keeps them, because the broker still advertises them. */
  bindings: readonly PortBinding[]
  readonly #published: PublishedPort[] = []
  #queue: Promise<unknown> = Promise.resolve()

  constructor(engine: Engine, spec: ContainerSpec, { id, name, address, folder }: Identity) {
    this.engine = engine
    this.spec = spec
    this.id = id
    this.name = name
    this.address = address
    this.hostname = spec.hostname || id.slice(0, 12)
    this.labels = spec.labels
    this.bindings = spec.bindings
    this.files = new ContainerFiles(folder, spec.mounts, spec.image.folders, engine.quota)
  }

  get isUp(): boolean {
    return this.status === 'running' || this.status === 'paused'
  }

  /** The library has asked for this container, so the user is told nothing of it. */
  get isRyuk(): boolean {
    return this.spec.image.service === 'ryuk'
  }

  /** Go's library reuses a container by its name, and unlike the others, it names that container to Ryuk too. */
  get mayBeReused(): boolean {
    return this.labels['org.testcontainers.lang'] === 'go' && this.name !== this.id.slice(0, 12)
  }

  /** The names under which `other` finds this container. There are none without a common network. */
  namesFor(other: Container): string[] {
    return [...this.networks].flatMap(([network, aliases]) =>
      other.networks.has(network)
        ? [this.name, this.hostname, this.id.slice(0, 12), this.address, ...aliases]
        : [],
    )
  }

  warn(message: string): void {
    this.engine.report.warn(`${this.spec.image.reference}: ${this.files.withOwnPaths(message)}`)
  }

  /** Tells of a failure at once and at the end of `exec`, and returns its text. */
  fail(error: unknown): string {
    const message = this.files.withOwnPaths(messageOf(error))
    this.engine.report.fail(`${this.spec.image.reference}: ${message}`)
    this.warn(message)
    this.lastFailure = message
    return message
  }

  /** Resolves to false if there was nothing to do. `stopCode` is the exit code after a controlled shutdown. */
  perform(action: Action, stopCode?: number): Promise<boolean> {
    return this.#inTurn(async () => {
      const steps = stepsOf(this.status, action)
      for (const step of steps) await this.#step(step, stopCode)
      return steps.length > 0
    })
  }

  /**
   * Holds back the response to a request that launches the service. A library looks for the ready line right after that
   * response, and if it is too early, it sleeps for up to a second.
   */
  async awaitReady(signal: AbortSignal): Promise<void> {
    const isOver = (): true | undefined =>
      !this.isUp || this.service.ports.size > 0 || this.files.isNextCopyAwaited || undefined
    await this.engine.changes.until(isOver, signal, READY_WAIT_MS)
  }

  /** Opens these ports in place of the earlier ports. */
  async publish(wanted: readonly PortBinding[]): Promise<void> {
    this.#unpublish()
    await this.engine.freePorts(wanted, this)
    const bindings: PortBinding[] = []
    for (const { port, hostPort } of wanted) {
      const published = await publish(hostPort, {
        port: () => this.service.ports.get(port),
        unanswered: () => this.reportUnserved(port),
      }).catch((error: unknown) => {
        this.#unpublish()
        throw new EngineError(
          500,
          this.fail(`cannot publish the port ${port}: ${messageOf(error)}`),
        )
      })
      this.#published.push(published)
      bindings.push({ port, hostPort: published.hostPort })
    }
    this.bindings = bindings
  }

  /** Somebody wants a port at which the image has something that actorlog lacks, such as ZooKeeper or JMX. */
  reportUnserved(port: number): void {
    const { ports } = this.service
    if (ports.size === 0 || ports.has(port)) return
    this.fail(
      new Refusal(
        `a service on the container's port ${port}`,
        `use the port ${[...ports.keys()].join(' or ')}, or run this test under ${EXEC_DOCKER}`,
      ),
    )
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(async () => {
      const result = await work()
      if (this.status === 'exited' && this.spec.removesItself) await this.#step('remove')
      return result
    })
    // The client may have gone, so the report gets an unexpected failure too. The next request still has its turn.
    this.#queue = done.catch((error: unknown) => error instanceof EngineError || this.fail(error))
    return done
  }

  async #step(step: Step, stopCode = EXIT_CODES.stop): Promise<void> {
    switch (step) {
      case 'start':
        await this.#start()
        break
      case 'stop':
      case 'kill':
        await this.#end(step, step === 'stop' ? stopCode : EXIT_CODES.kill)
        break
      case 'pause':
      case 'unpause':
        await this.service.setPaused(step === 'pause')
        this.status = step === 'pause' ? 'paused' : 'running'
        break
      case 'remove':
        await this.service.close()
        for (const path of this.startedAt && !this.isRyuk ? this.files.unread : []) {
          const note = this.files.stat(path)?.isFolder
            ? '; records are in memory, and last only as long as their container'
            : ''
          this.warn(`${path} had no effect here: nothing has read it${note}`)
        }
        this.files.remove()
        this.status = 'removing'
        this.engine.containers.delete(this)
    }
    this.engine.changes.announce()
  }

  async #start(): Promise<void> {
    await this.publish(this.bindings)
    if (this.status === 'created' && !this.isRyuk)
      this.engine.report.started(this.spec.image.reference)
    const startedAt = new Date()
    this.startedAt = startedAt
    this.status = 'running'
    this.exitCode = 0
    this.lastFailure = ''
    const exited = async (code: number): Promise<void> => {
      if (this.isUp && this.startedAt === startedAt) await this.#end('kill', code)
      this.engine.changes.announce()
    }
    this.processes
      .start()
      .then((code) => this.#inTurn(() => exited(code)))
      .catch((error: unknown) => this.fail(error))
  }

  async #end(how: 'stop' | 'kill', exitCode: number): Promise<void> {
    await this.processes.stop()
    try {
      await this.service.stop(how)
    } finally {
      this.#unpublish()
      this.status = 'exited'
      this.exitCode = exitCode
      this.finishedAt = new Date()
    }
  }

  #unpublish(): void {
    for (const port of this.#published.splice(0)) port.close()
  }
}
