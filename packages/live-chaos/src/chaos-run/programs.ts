// The user's programs in a live run. Each of several gets a listener of its own on every broker, so that its
// connections are known by their ports, on any operating system and wherever its processes run.

import type { ApplicationHistory } from '@actorlog/chaos/application'
import type { ApplicationPlan, Plan } from '@actorlog/chaos/plan'
import type { Sockets } from '@actorlog/ports'
import type { CommandLine, Environment } from './process-system.ts'
import type { RunCluster } from './run-cluster.ts'

/** Those of the plan's `applications`; or else the one with this command. */
export function programsOf(
  { applications = [], instances = 1 }: Plan,
  command: CommandLine,
  newHistory: () => ApplicationHistory,
): readonly [Program, ...Program[]] {
  const [first = { command, instances }, ...others] = applications
  const programOf = (entry: Entry, at: number): Program =>
    new Program(entry, newHistory(), others.length === 0 ? undefined : `APPLICATION_${at + 1}`)
  return [programOf(first, 0), ...others.map((each, at) => programOf(each, at + 1))]
}

type Entry = Omit<ApplicationPlan, 'name'> & { readonly name?: string }

/** One application: how it is started, and which traffic is its own. */
export class Program {
  readonly name: string | undefined
  readonly command: CommandLine
  readonly slots: number
  readonly history: ApplicationHistory
  /** Undefined: it is alone, and all traffic is its own. */
  readonly listener: string | undefined
  readonly #env: Environment
  /** The address of the cluster's first listener, and that of its own. */
  #servers = { shared: '', own: '' }

  constructor(entry: Entry, history: ApplicationHistory, listener: string | undefined) {
    this.name = entry.name
    this.command = entry.command
    this.slots = entry.instances
    this.history = history
    this.listener = listener
    this.#env = entry.env ?? {}
  }

  /** The sockets of a broker, with its connections shown to its tap. */
  tapped(broker: number, sockets: Sockets): Sockets {
    const isOwn = (port: number): boolean =>
      this.listener === undefined || `${this.#servers.own},`.includes(`:${port},`)
    return this.history.tap.sockets(broker, sockets, isOwn)
  }

  /** The cluster has started, and its listeners have their ports. */
  connect({ listeners, bootstrapServers: shared }: RunCluster): void {
    const own = listeners.find(({ name }) => name === this.listener)?.bootstrapServers
    this.#servers = { shared, own: own ?? shared }
  }

  /** These variables, with its own addresses of the brokers or only the first, and those of its entry. */
  envOf(env: Environment, isOneAddress = false): Environment {
    const { shared } = this.#servers
    const own = isOneAddress ? this.#servers.own.split(',')[0] : this.#servers.own
    const all = Object.entries(env).map(([name, it]) => [name, it === shared ? own : it])
    return { ...Object.fromEntries(all), ...this.#env }
  }
}
