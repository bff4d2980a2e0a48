// An actor system in which each node is a group of another system's threads, and one failure domain: they start
// together, and when one ends for any reason, the others are killed. A node has stopped only when all of them have.
import type { ActorSystem, NodeCounters, SystemEvent } from '@actorlog/runtime'
import { endNode } from './host.ts'
import { nodeOfThread } from './thread-count.ts'

/** The threads, and how they are grouped. */
export interface ThreadGroupsOptions {
  readonly system: ActorSystem
  readonly threadsOf: (node: string) => readonly string[]
  /** Called before a node starts again, while none of its threads runs. */
  readonly starting?: ((node: string) => void) | undefined
}

/** The end of a node, until all of its threads are gone. */
interface Ending {
  /** The events of its threads, the cause first. */
  readonly stops: (SystemEvent & { readonly type: 'nodeStopped' })[]
  readonly over: Promise<void>
}

/** Actors are still spawned on a thread by its own name. */
export class ThreadGroups implements ActorSystem {
  readonly spawn: ActorSystem['spawn']
  readonly tell: ActorSystem['tell']
  readonly ask: ActorSystem['ask']
  readonly stop: ActorSystem['stop']
  readonly terminated: ActorSystem['terminated']
  readonly #options: ThreadGroupsOptions
  readonly #listeners = new Set<(event: SystemEvent) => void>()
  readonly #endings = new Map<string, Ending>()
  #isClosed = false

  constructor(options: ThreadGroupsOptions) {
    const { system } = options
    this.#options = options
    this.spawn = system.spawn.bind(system)
    this.tell = system.tell.bind(system)
    this.ask = system.ask.bind(system)
    this.stop = system.stop.bind(system)
    this.terminated = system.terminated.bind(system)
    system.watch((event) => this.#happened(event))
  }

  get nodes(): readonly string[] {
    return this.#options.system.nodes.filter((thread) => nodeOfThread(thread) === thread)
  }

  watch(listener: (event: SystemEvent) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  async startNode(node: string): Promise<void> {
    const { system, threadsOf, starting } = this.#options
    if (!system.nodes.includes(node)) starting?.(node)
    try {
      await Promise.all(threadsOf(node).map((thread) => system.startNode(thread)))
    } catch (error) {
      await this.#endings.get(node)?.over
      throw error
    }
  }

  killNode(node: string): Promise<void> {
    return this.#end(node).over
  }

  async counters(node: string): Promise<NodeCounters> {
    const { system, threadsOf } = this.#options
    return sumOfCounters(await Promise.all(threadsOf(node).map((it) => system.counters(it))))
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#options.system.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #happened(event: SystemEvent): void {
    const node = nodeOfThread(event.node)
    if (event.type === 'nodeStopped' && !this.#isClosed) this.#end(node).stops.push(event)
    else if (event.type === 'actorFailed' || event.node === node) this.#emit({ ...event, node })
  }

  #end(node: string): Ending {
    const known = this.#endings.get(node)
    if (known !== undefined) return known
    const stops: Ending['stops'] = []
    const ends = this.#options.threadsOf(node).map((thread) => endNode(this.#options, thread))
    const over = Promise.all(ends).then(() => {
      this.#endings.delete(node)
      const [cause] = stops
      if (cause !== undefined) this.#emit({ ...cause, node })
    })
    const ending = { stops, over }
    this.#endings.set(node, ending)
    return ending
  }

  #emit(event: SystemEvent): void {
    for (const listener of [...this.#listeners]) listener(event)
  }
}

/** The counters of a node, from those of its threads. */
export function sumOfCounters(all: readonly NodeCounters[]): NodeCounters {
  const named = sumOf(all.map((counters) => counters.named))
  return { ...sumOf(all.map(({ named: _, ...plain }) => plain)), named }
}

/** Adds records of numbers field by field. */
export function sumOf<Numbers extends Readonly<Record<string, number>>>(
  all: readonly Numbers[],
): Numbers {
  const sum: Record<string, number> = {}
  for (const numbers of all) {
    for (const [name, value] of Object.entries(numbers)) sum[name] = (sum[name] ?? 0) + value
  }
  return sum as Numbers
}
