// Decides where a container's listeners are. A container has no network of its own here, so each listener binds a free
// loopback port, and an address that only containers could reach is replaced.
import { EngineError } from './errors.ts'
import type { PortBinding, Texts } from './requests.ts'

/** An entry of `listeners` or of `bootstrap.servers`. */
export interface Endpoint {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** A listener for clients. */
export interface PlannedListener {
  readonly name: string
  /** Its port in the container. */
  readonly port: number
  /** The port 0 stands for the loopback port that is bound. */
  readonly advertised: { readonly host: string; readonly port: number }
  /** Clients are sent to something else than the container, such as a proxy of the test. */
  readonly leadsElsewhere: boolean
  /** The address that a published listener should advertise, although the tests could not reach it. */
  readonly replaced?: string
}

/** How a container is reached. */
export interface Reach {
  readonly bindings: readonly PortBinding[]
  /** Its host name, address and aliases. */
  readonly names: readonly string[]
}

export function isLocalHost(host: string): boolean {
  return ['', 'localhost', '127.0.0.1', '0.0.0.0', '[::1]', '[::]'].includes(host.toLowerCase())
}

export function endpointsOf(list = '', usualPort?: number): Endpoint[] {
  return list.split(',').flatMap((item) => {
    if (item.trim() === '') return []
    const [, name = '', host = '', port = usualPort] =
      /^(?:([\w-]+):\/\/)?(\[.*\]|[^:/]*)(?::(\d{1,5}))?(\/.*)?$/.exec(item.trim()) ?? []
    if (port !== undefined) return { name: name.toUpperCase(), host, port: Number(port) }
    throw new EngineError(400, `'${item.slice(0, 100)}' does not have the form NAME://host:port`)
  })
}

/** The listeners that the settings open. As in the images, those are the advertised ones if `listeners` is not set. */
export function boundEndpoints(settings: Texts): { clients: Endpoint[]; controllers: Endpoint[] } {
  const all = endpointsOf(
    settings['listeners'] ?? settings['advertised.listeners'] ?? 'PLAINTEXT://:9092',
  )
  const names = `CONTROLLER,${settings['controller.listener.names'] ?? ''}`
    .toUpperCase()
    .split(/\s*,\s*/)
  return {
    clients: all.filter(({ name }) => !names.includes(name)),
    controllers: all.filter(({ name }) => names.includes(name)),
  }
}

export function planListeners(settings: Texts, { bindings, names }: Reach): PlannedListener[] {
  const { clients, controllers } = boundEndpoints(settings)
  const advertised = endpointsOf(settings['advertised.listeners'])
  const stray = advertised.find(
    ({ name }) => ![...clients, ...controllers].some((it) => it.name === name),
  )
  if (stray !== undefined)
    throw new EngineError(400, `advertised.listeners has ${stray.name}, which is not in listeners`)
  const isPublished = ({ port }: Endpoint): boolean => bindings.some((it) => it.hostPort === port)
  return clients.map(({ name, port }) => {
    const hostPort = bindings.find((it) => it.port === port)?.hostPort ?? 0
    const own = {
      name,
      port,
      advertised: { host: 'localhost', port: hostPort },
      leadsElsewhere: false,
    }
    const told = advertised.find((it) => it.name === name)
    if (told === undefined || hostPort === 0) return own
    // Some modules also publish the listener that is meant for other containers, which is worth no warning.
    const replaced = advertised.some(isPublished)
      ? own
      : { ...own, replaced: `${told.host}:${told.port}` }
    if (names.includes(told.host)) return replaced
    const asTold = { ...own, advertised: { host: told.host || 'localhost', port: told.port } }
    if (isPublished(told)) return { ...asTold, leadsElsewhere: !isLocalHost(told.host) }
    // On this machine, the container's own port may belong to another Kafka.
    if (told.port === port) return replaced
    return { ...asTold, leadsElsewhere: true }
  })
}

export function protocolOf(listener: string, settings: Texts): string {
  const pairs = settings['listener.security.protocol.map']
    ?.toUpperCase()
    .split(',')
    .map((it) => it.trim().split(/\s*:\s*/))
  return pairs?.find(([name]) => name === listener)?.[1] ?? listener
}

/** Whether a client of the listener meets TLS, SASL or ACLs. */
export function isProtected(listener: string, settings: Texts): boolean {
  return (
    protocolOf(listener, settings) !== 'PLAINTEXT' ||
    Boolean(settings['authorizer.class.name']?.trim())
  )
}

export function listenerSettings(plan: readonly PlannedListener[]): Texts {
  return {
    listeners: plan.map(({ name }) => `${name}://127.0.0.1:0`).join(),
    'advertised.listeners': plan
      .map(({ name, advertised }) => `${name}://${advertised.host}:${advertised.port}`)
      .join(),
  }
}

/** Whether two plans for the same listeners send clients to the same places. */
export function advertisesSame(
  a: readonly PlannedListener[],
  b: readonly PlannedListener[],
): boolean {
  const places = (plan: readonly PlannedListener[]): string =>
    plan.map(({ advertised: { host, port } }) => `${isLocalHost(host) ? '' : host}:${port}`).join()
  return places(a) === places(b)
}
