// All containers and networks of one `exec`, and how containers find each other.

import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { EngineError, LimitError } from '../decisions/errors.ts'
import { BUILT_IN_NETWORKS, type Listed, named } from '../decisions/filters.ts'
import type { DeclaredImages } from '../decisions/images.ts'
import { CONTAINERS_MAX, NETWORKS_MAX } from '../decisions/limits.ts'
import { isLocalHost } from '../decisions/listeners.ts'
import type { ContainerSpec, PortBinding, Texts } from '../decisions/requests.ts'
import { ByteQuota } from './byte-quota.ts'
import { Changes } from './changes.ts'
import { Container } from './container.ts'
import { Report } from './report.ts'
import type { Services } from './services.ts'

/** The names by which a container reaches the ports of this machine. */
const HOST_NAMES = ['host.docker.internal', 'host.testcontainers.internal']

interface EngineOptions {
  /** A private folder, in which each container gets a folder of its own. */
  readonly folder: string
  readonly declared: DeclaredImages
  readonly services: Services
  readonly warn: (message: string) => void
}

/** The state behind the Engine API. */
export class Engine {
  readonly containers: Set<Container> = new Set()
  readonly networks: Set<Listed> = new Set()
  /** The containers whose test process is gone, as Ryuk has seen. */
  readonly abandoned: WeakSet<Container> = new WeakSet()
  readonly changes: Changes = new Changes()
  readonly quota: ByteQuota = new ByteQuota()
  readonly report: Report
  readonly declared: DeclaredImages
  readonly services: Services
  readonly #folder: string
  #created = 0

  constructor({ folder, declared, services, warn }: EngineOptions) {
    this.#folder = folder
    this.declared = declared
    this.services = services
    this.report = new Report(warn)
    for (const name of BUILT_IN_NETWORKS) this.createNetwork(name, {})
  }

  container(key: string): Container {
    return named(this.containers, key, 'container')
  }

  network(key: string): Listed {
    return named(this.networks, key === 'default' ? 'bridge' : key, 'network')
  }

  createContainer(spec: ContainerSpec, givenName: string): Container {
    // Ryuk outlives each test process, and must not take the room of the tests' own containers.
    const isRyuk = spec.image.service === 'ryuk'
    if ([...this.containers].filter((it) => it.isRyuk === isRyuk).length >= CONTAINERS_MAX)
      throw new LimitError(
        CONTAINERS_MAX,
        'containers at once',
        'remove each container after its tests',
      )
    const id = randomBytes(32).toString('hex')
    const name = givenName.replace(/^\//, '') || id.slice(0, 12)
    const holder = [...this.containers].find((it) => it.name === name)
    // Go's library recognizes this wording when two tests create the container that they share.
    if (holder !== undefined)
      throw new EngineError(
        409,
        `Conflict. The container name "/${name}" is already in use by container "${holder.id}".`,
      )
    const number = this.#created++
    // The address only names the container to other containers. Within 127/8, no client leaves the machine with it.
    const address = `127.17.${Math.floor(number / 250) % 250}.${(number % 250) + 2}`
    const container = new Container(this, spec, {
      id,
      name,
      address,
      folder: join(this.#folder, id.slice(0, 12)),
    })
    for (const [key, aliases] of Object.entries(spec.networks))
      container.networks.set(this.network(key), aliases)
    for (const option of isRyuk ? [] : spec.ignored) container.warn(`${option} has no effect here`)
    this.containers.add(container)
    return container
  }

  createNetwork(name: string, labels: Texts): Listed {
    if (this.networks.size >= NETWORKS_MAX)
      throw new LimitError(NETWORKS_MAX, 'networks at once', 'remove each network after its tests')
    if ([...this.networks].some((it) => it.name === name))
      throw new EngineError(409, `network with name ${name} already exists`)
    const network = { id: randomBytes(32).toString('hex'), name, labels }
    this.networks.add(network)
    return network
  }

  isRemovable(network: Listed): boolean {
    return (
      !BUILT_IN_NETWORKS.includes(network.name) &&
      ![...this.containers].some((it) => it.isUp && it.networks.has(network))
    )
  }

  /** The running container that `from` reaches at an address, with the port inside it. Nothing else can be reached. */
  resolve(
    from: Container,
    host: string,
    port: number,
  ): { container: Container; port: number } | undefined {
    const running = [...this.containers].filter((it) => it.isUp)
    if (HOST_NAMES.includes(host) || (isLocalHost(host) && from.spec.networkMode === 'host')) {
      return running.flatMap((container) =>
        container.bindings.flatMap((it) =>
          it.hostPort === port ? { container, port: it.port } : [],
        ),
      )[0]
    }
    if (isLocalHost(host)) return { container: from, port }
    const container = [from, ...running].find((it) =>
      it.namesFor(from).some((name) => name.toLowerCase() === host.toLowerCase()),
    )
    return container && { container, port }
  }

  /** Ryuk spares a container that may be reused. Whoever creates its name again does not want it. */
  freeName(name: string): Promise<void> {
    return this.removeContainers(
      (it) => [it.name, `/${it.name}`].includes(name) && it.mayBeReused && this.abandoned.has(it),
    )
  }

  /** A run that follows a killed run gets its fixed ports, and need not wait until Ryuk's time is over. */
  freePorts(wanted: readonly PortBinding[], asker: Container): Promise<void> {
    return this.removeContainers(
      (it) =>
        it !== asker &&
        it.isUp &&
        it.bindings.some(({ hostPort }) => wanted.some((each) => each.hostPort === hostPort)) &&
        this.abandoned.has(it),
    )
  }

  close(): Promise<void> {
    return this.removeContainers(() => true)
  }

  /** Removes the newest container first, so that a registry ends before its broker. */
  async removeContainers(isMeant: (container: Container) => boolean): Promise<void> {
    for (const container of [...this.containers].filter(isMeant).reverse())
      await container.perform('force-remove').catch((error: unknown) => container.fail(error))
  }
}
