// The user's programs in a live run. Where there are several processes, each gets a listener of its own on every
// broker, so that its connections are known by their ports, on any operating system and wherever it runs.

import type { ApplicationPlan, Plan } from '@actorlog/chaos/plan'
import { ScenarioError } from '@actorlog/chaos/scenario'
import type { ApplicationHistory } from '@actorlog/chaos-run'
import type { Sockets } from '@actorlog/io-interfaces'
import type { CommandLine, Environment } from './process-system.ts'
import type { RunCluster } from './run-cluster.ts'

/** Those of the plan's `applications`; or else the one with this command. */
export function programsOf(
  { applications = [], instances = 1 }: Plan,
  command: CommandLine,
  newHistory: () => ApplicationHistory,
  container?: string,
): readonly [Program, ...Program[]] {
  const [first = { command, instances }, ...others] = applications
  if (container !== undefined && others.length > 0)
    throw new ScenarioError(
      '--container',
      'is for one application; write container: NAME in each entry of applications',
    )
  const programOf = (entry: Entry, at: number): Program =>
    new Program(entry, newHistory(), others.length === 0 ? undefined : at + 1)
  return [
    programOf({ ...first, ...(container !== undefined && { container }) }, 0),
    ...others.map((each, at) => programOf(each, at + 1)),
  ]
}

type Entry = Omit<ApplicationPlan, 'name'> & { readonly name?: string }

/** One application: how it is started, and which traffic is its own. */
export class Program {
  readonly name: string | undefined
  readonly command: CommandLine
  readonly slots: number
  readonly history: ApplicationHistory
  /** By slot; none if the run has one process. */
  readonly listeners: readonly string[]
  /** All traffic is its own, also that of a port which is written into it. */
  readonly #isAlone: boolean
  readonly #env: Environment
  readonly #container: string | undefined
  /** The addresses of the cluster's first listener, and those of each slot. */
  #servers: { readonly shared: string; readonly own: readonly string[] } = { shared: '', own: [] }

  /** `number` is its place among several applications. */
  constructor(entry: Entry, history: ApplicationHistory, number: number | undefined) {
    this.name = entry.name
    this.command = entry.command
    this.slots = entry.instances
    this.history = history
    this.#isAlone = number === undefined
    const length = this.#isAlone && this.slots === 1 ? 0 : this.slots
    this.listeners = Array.from({ length }, (_, slot) => `APPLICATION_${number ?? 1}_${slot + 1}`)
    this.#env = entry.env ?? {}
    this.#container = entry.container
  }

  /** The name of the container that the command starts for a slot. */
  containerOf(slot: number): string | undefined {
    return this.#container?.replaceAll('{{instance}}', String(slot + 1))
  }

  /** The sockets of a broker, with its connections shown to its tap. */
  tapped(broker: number, sockets: Sockets): Sockets {
    const slotAt = (port: number): number | undefined => {
      const slot = this.#servers.own.findIndex((each) => `${each},`.includes(`:${port},`))
      return slot < 0 ? undefined : slot
    }
    const isOwn = (port: number): boolean => this.#isAlone || slotAt(port) !== undefined
    return this.history.tap.sockets(broker, sockets, isOwn, slotAt)
  }

  /** The cluster has started, and its listeners have their ports. */
  connect({ listeners, bootstrapServers: shared }: RunCluster): void {
    const serversOf = (name: string): string =>
      listeners.find((each) => each.name === name)?.bootstrapServers ?? shared
    this.#servers = { shared, own: this.listeners.map(serversOf) }
  }

  /** These variables, with a slot's addresses of the brokers or only the first, and those of its entry. */
  envOf(env: Environment, slot = 0, isOneAddress = false): Environment {
    const { shared } = this.#servers
    const list = this.#servers.own[slot] ?? shared
    const own = isOneAddress ? list.split(',')[0] : list
    const all = Object.entries(env).map(([name, it]) => [name, it === shared ? own : it])
    return { ...Object.fromEntries(all), ...this.#env }
  }
}
