// Decides where listeners bind and what they advertise. Only the host that is asked for explicitly opens anything but
// loopback, whatever the settings say.
import { BlockList, isIP } from 'node:net'
import { type ListenerOptions, SECURITY_PROTOCOLS, type SecurityProtocol } from '@actorlog/access'
import { ListenerError, type ListenerSettings } from './listener-settings.ts'

const LISTENERS_MAX = 16
const PORT_MAX = 65_535
const HOST = /^[A-Za-z0-9_]([A-Za-z0-9_.-]{0,252})$/
const ENTRY = /^([\w-]{1,100}):\/\/(?:\[([^\]]+)\]|([^:/]*)):(\d{1,5})$/

/** The flags, or options, about addresses. */
export interface AddressRequest {
  readonly brokers: number
  /** The name under which loopback is bound. */
  readonly loopback: string
  /** Of the first listener, whatever the settings say; 0 chooses free ports for all. */
  readonly port: number | undefined
  readonly defaultPort: number
  readonly host: string | undefined
  /** `host`, or `host:port`. */
  readonly advertise: string | undefined
  /** `advertised.listeners` is from the file of a broker that may run on another machine. */
  readonly isAdvertisedForeign?: boolean
  /** `advertised.listeners` is from this variable, which was probably written for a container. */
  readonly container?: { readonly variable: string; readonly isNodeBlock: boolean } | undefined
}

/** A listener, with the first broker's ports. */
export interface AddressedListener {
  readonly name: string
  readonly protocol: SecurityProtocol
  readonly host: string
  readonly port: number
  readonly advertisedHost: string
  readonly advertisedPort: number | undefined
}

interface Entry {
  readonly name: string
  readonly host: string
  readonly port: number
}

export function isLoopback(host: string): boolean {
  if (isIP(host) === 0) return host.toLowerCase() === 'localhost'
  const loopback = new BlockList()
  loopback.addSubnet('127.0.0.0', 8)
  loopback.addAddress('::1', 'ipv6')
  return loopback.check(host, isIP(host) === 4 ? 'ipv4' : 'ipv6')
}

export function isWildcard(host: string): boolean {
  return host === '' || host === '0.0.0.0' || /^[0:]*::[0:]*$/.test(host)
}

/** Whether clients on this machine are sent to an address at which the listener is. */
export function isReachedLocally(
  listener: Pick<ListenerOptions, 'host' | 'advertisedHost' | 'advertisedPort'>,
): boolean {
  const { host, advertisedHost, advertisedPort } = listener
  if (advertisedPort !== undefined) return false
  if (advertisedHost === host) return true
  if (isWildcard(host)) return isLoopback(advertisedHost) && isIP(advertisedHost) !== 6
  // Loopback has many addresses, and a listener is only at its own.
  return [host, advertisedHost].every((it) => ['localhost', '127.0.0.1'].includes(it.toLowerCase()))
}

/**
 * The listeners for clients, beginning with one that works from this machine; `note` hears what is not done as the
 * settings say.
 */
export function addressedListeners(
  settings: ListenerSettings,
  request: AddressRequest,
  note: (message: string) => void,
): AddressedListener[] {
  const { loopback, port, defaultPort } = request
  const host = request.host === undefined ? undefined : checkedHost(request.host, 'the host')
  const controllers = settings.list('controller.listener.names').map((it) => it.toUpperCase())
  const entriesOf = (setting: string): Entry[] =>
    entriesIn(settings, setting).filter(
      ({ name }) => ![...controllers, 'CONTROLLER'].includes(name),
    )
  const [bound, advertised] = [entriesOf('listeners'), entriesOf('advertised.listeners')]
  const protocolOf = protocolsIn(settings)
  // As the container images do, without `listeners` those that are advertised are opened.
  if (bound.length === 0) bound.push(...advertised.map((entry) => ({ ...entry, host: '' })))
  if (bound.length === 0) bound.push({ name: 'PLAINTEXT', host: '', port: defaultPort })
  const stray = advertised.find(({ name }) => !bound.some((entry) => entry.name === name))
  if (stray !== undefined) {
    throw new ListenerError(`advertised.listeners has ${stray.name}, which is not in listeners`)
  }
  const listeners = bound.map((entry, at): AddressedListener => {
    const { name } = entry
    const binds = boundHost(entry.host, host, loopback)
    if (host === undefined && entry.host !== '' && binds !== entry.host) {
      note(`${name} listens on ${binds}, not on ${entry.host}: only --host opens other addresses`)
    }
    let told = advertised.find((each) => each.name === name)
    if (told?.host && isWildcard(told.host)) {
      throw new ListenerError(`advertised.listeners cannot have ${told.host}: no client can use it`)
    }
    if (told?.host && request.isAdvertisedForeign && host === undefined && !isLoopback(told.host)) {
      note(`${name} advertises ${binds}, not ${told.host}: that needs --host or --advertise`)
      told = undefined
    }
    return {
      name,
      protocol: protocolOf(name),
      host: binds,
      port: port === 0 ? 0 : ((at === 0 ? port : undefined) ?? entry.port),
      advertisedHost: told?.host || (isWildcard(binds) ? loopback : binds),
      advertisedPort: port === 0 || told?.port === entry.port ? undefined : told?.port || undefined,
    }
  })
  if (host !== undefined && !isLoopback(host) && listeners.every((it) => isLoopback(it.host))) {
    note(`the host ${host} has no effect: every entry of listeners names a loopback address`)
  }
  if (request.advertise !== undefined) return advertising(listeners, request.advertise)
  const all = host === undefined ? outsideContainer(listeners, request, note) : listeners
  // A name that clients of a published port are told is better than one that only containers know.
  const first = all.find(isReachedLocally) ?? all.find((it) => isLoopback(it.advertisedHost))
  return first === undefined ? all : [first, ...all.filter((it) => it !== first)]
}

/** Without an open host there is no container, whose name would resolve and whose ports would be published. */
function outsideContainer(
  listeners: readonly AddressedListener[],
  { container, port }: AddressRequest,
  note: (message: string) => void,
): AddressedListener[] {
  const taken = new Set(listeners.map((it) => it.port))
  const hasLocal = listeners.some((it) => isLoopback(it.advertisedHost))
  return listeners.map((given, at) => {
    let listener = given
    const { name, host, advertisedHost, advertisedPort } = given
    // Docker Desktop leads that name to this machine's loopback.
    if (container && !hasLocal && at === 0 && advertisedHost !== 'host.docker.internal') {
      note(
        `${name} advertises ${host}, not ${advertisedHost} of ${container.variable}: that needs --host or --advertise`,
      )
      listener = { ...listener, advertisedHost: host }
    }
    const isPublished =
      container?.isNodeBlock && port === undefined && isLoopback(listener.advertisedHost)
    if (!isPublished || advertisedPort === undefined || taken.has(advertisedPort)) return listener
    taken.add(advertisedPort)
    note(
      `${name} listens on its advertised port ${advertisedPort}, not on ${given.port}: without --host no port is mapped`,
    )
    return { ...listener, port: advertisedPort, advertisedPort: undefined }
  })
}

/** The distance between two brokers' ports of one listener: 1, unless the listeners' ports would then collide. */
export function portStep(listeners: readonly AddressedListener[], brokers: number): number {
  const firsts = listeners.map(({ port }) => port).filter((port) => port > 0)
  const doubled = firsts.find((port, at) => firsts.indexOf(port) !== at)
  if (doubled !== undefined) throw new ListenerError(`two listeners have the port ${doubled}`)
  const highest = Math.max(0, ...firsts, ...listeners.map((it) => it.advertisedPort ?? 0))
  for (let step = 1; highest + (brokers - 1) * step <= PORT_MAX; step++) {
    const all = firsts.flatMap((first) => portsFrom(first, step, brokers))
    if (new Set(all).size === all.length) return step
  }
  throw new ListenerError(`the port ${highest} is too high for ${brokers} brokers`)
}

/** One listener's port on each broker. */
export function portsFrom(first: number, step: number, brokers: number): number[] {
  return Array.from({ length: brokers }, (_, at) => (first === 0 ? 0 : first + at * step))
}

function boundHost(written: string, host: string | undefined, loopback: string): string {
  if (isLoopback(written)) return written
  if (host === undefined) return loopback
  return isWildcard(host) && !isWildcard(written) ? written : host
}

/** It applies to the listeners that other machines reach, or else to all. A port is for the first of those. */
function advertising(listeners: AddressedListener[], address: string): AddressedListener[] {
  const [, name = address, port] = /^(\[.*\]|[^:]*):(\d{1,5})$/.exec(address) ?? []
  const advertisedHost = checkedHost(name, 'the advertised host')
  if (isWildcard(advertisedHost) || Number(port) === 0 || Number(port) > PORT_MAX) {
    throw new ListenerError(`cannot advertise ${address}: no client can connect to it`)
  }
  const open = listeners.filter(({ host }) => !isLoopback(host))
  const chosen = open.length > 0 ? open : listeners
  return listeners.map((listener) => {
    if (!chosen.includes(listener)) return listener
    const hasPort = port !== undefined && listener === chosen[0]
    return { ...listener, advertisedHost, ...(hasPort ? { advertisedPort: Number(port) } : {}) }
  })
}

function checkedHost(written: string, what: string): string {
  const host = written.replace(/^\[(.*)\]$/, '$1')
  // The system reads a name of digits alone, such as 0, as an address.
  if (isIP(host) !== 0 || (HOST.test(host) && !/^[\d.]+$/.test(host))) return host
  throw new ListenerError(`${what} must be a host name or an IP address, not '${shown(written)}'`)
}

function entriesIn(settings: ListenerSettings, setting: string): Entry[] {
  const items = settings.list(setting)
  if (items.length > LISTENERS_MAX) {
    throw new ListenerError(`${setting} has more than ${LISTENERS_MAX} entries`)
  }
  const names = new Set<string>()
  return items.map((item) => {
    const [, written, bracketed, plain, port] = ENTRY.exec(item) ?? []
    if (written === undefined || Number(port) > PORT_MAX) {
      throw new ListenerError(
        `${setting}: '${shown(item)}' does not have the form NAME://host:port`,
      )
    }
    const name = written.toUpperCase()
    if (names.has(name)) throw new ListenerError(`${setting} has ${name} twice`)
    names.add(name)
    const host = bracketed ?? plain ?? ''
    return { name, host: host && checkedHost(host, `a host in ${setting}`), port: Number(port) }
  })
}

function protocolsIn(settings: ListenerSettings): (name: string) => SecurityProtocol {
  const setting = 'listener.security.protocol.map'
  const pairs = settings.list(setting).map((item) =>
    item
      .toUpperCase()
      .split(':', 2)
      .map((it) => it.trim()),
  )
  return (name) => {
    const written = pairs.find(([its]) => its === name)?.[1] ?? name
    const protocol = SECURITY_PROTOCOLS.find((each) => each === written)
    if (protocol !== undefined) return protocol
    throw new ListenerError(
      `${setting} must map ${name} to one of ${SECURITY_PROTOCOLS.join(', ')}`,
    )
  }
}

function shown(text: string): string {
  return text.slice(0, 100)
}
