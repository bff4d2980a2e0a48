// The children that the actors of one thread have on other threads.
import type { Address, DefinitionSource } from '../../api/address.ts'
import { checkInteger, invalid } from '../../api/options.ts'
import { checkNoDecider } from '../../api/spawn-settings.ts'
import type { AnyDefinition, ChildOptions } from '../../definitions/definition.ts'
import { type Outline, outlineOf } from '../../definitions/keys.ts'
import { MAIN } from '../../thread/endpoint.ts'
import { chosenThreadOf } from '../../thread/near.ts'
import { type Thrown, unpackThrown } from '../../values/thrown.ts'
import type { ActorParts, Cell, Child } from '../cell.ts'
import type { Host } from '../host.ts'
import type { Instance } from '../instance.ts'
import { needsMainThread, sourceFor } from '../on-other-threads.ts'
import { pathOfChildren } from '../starting.ts'
import { escalateTo } from '../supervision.ts'
import { parentThreadOf, placedKey } from './placed-keys.ts'
import { RemoteChild, type SiblingRestarts } from './remote-child.ts'
import { restartSiblings } from './siblings.ts'

/** One for each thread on which an actor has placed a child. */
export class RemoteChildren {
  readonly #host: Host
  /** By the key that the child would have on its parent's thread. */
  readonly #children = new Map<string, RemoteChild>()
  /** How many children each instance has spread. A restarted parent gives its children the same threads. */
  readonly #spread = new WeakMap<Instance, number>()
  readonly #sources = new WeakMap<Outline, DefinitionSource>()

  constructor(host: Host) {
    this.#host = host
    const { endpoint } = host
    const errorOf = (thrown: Thrown): unknown => unpackThrown(thrown, endpoint.refs)
    endpoint.serve('childFailed', (_, key: string, count: number, error: Thrown) =>
      this.#placed(key)?.failed(count, errorOf(error)),
    )
    endpoint.serve('childEscalated', (_, key: string, error: Thrown) => {
      const child = this.#placed(key)
      if (child !== undefined) escalateTo(child.parent, errorOf(error))
    })
    endpoint.serve('childUnloadable', (_, key: string, error: Thrown) =>
      this.#placed(key)?.unloadable(errorOf(error)),
    )
    endpoint.serve('childHasHooks', (_, key: string) => {
      const child = this.#placed(key)
      if (child === undefined) return
      child.hasHooks = true
      host.remoteParents?.noteHooksBelow(child.parent)
    })
    endpoint.serve('childStops', (_, key: string) => this.#childStops(key))
    endpoint.onThreadDied((thread, reason) => {
      const siblingRestarts: SiblingRestarts = new Map()
      // A child that escalates takes its siblings out of the map.
      for (const child of this.#children.values())
        if (child.worker === thread) child.threadDied(reason, siblingRestarts)
    })
  }

  /** `key` is the one that the child would have on this thread. */
  find(key: string): RemoteChild | undefined {
    return this.#children.get(key)
  }

  /** The thread for a child with the option `worker` or `near`. It checks the same wherever the child lands. */
  threadOf(parent: Instance, definition: AnyDefinition, options: ChildOptions): number {
    const { index, options: system } = this.#host.endpoint
    const worker = chosenThreadOf(this.#host.endpoint, options)
    checkNoDecider(options)
    if (worker !== 'spread' && typeof worker !== 'number')
      throw invalid(`'worker' takes the number of a thread or 'spread', not '${worker}'.`)
    // Ignored then, so that a program runs unchanged with `workers: 0`, or with a fake for its service.
    if (needsMainThread(this.#host, definition)) return index
    if (index > system.workers)
      throw invalid(
        "The children of a pool with threads of its own stay there. Leave out 'worker' and 'near'.",
      )
    if (worker !== MAIN || index !== MAIN) this.#host.definitions.moduleOf(definition)
    if (worker !== 'spread') {
      checkInteger(worker, 'worker', 0, system.workers)
      return worker
    }
    const count = this.#spread.get(parent) ?? 0
    this.#spread.set(parent, count + 1)
    return 1 + ((index + count) % system.workers)
  }

  /** `parts` are those that the child would have on this thread. */
  spawn(parent: Cell, definition: AnyDefinition, parts: ActorParts, worker: number): RemoteChild {
    const host = this.#host
    const key = this.#freeKey(parts.key, worker)
    const order = {
      ...this.#sources.getOrInsertComputed(outlineOf(definition), () =>
        sourceFor(host, definition),
      ),
      key,
      address: { ...parts.address, targets: [{ worker, key }] },
      settings: parts.settings,
      input: parts.input,
      parent: parent.parts.address,
      path: pathOfChildren(parent),
      hasStrategy: (parent.behavior?.strategy ?? 'one-for-one') !== 'one-for-one',
      spawnedAt: host.endpoint.clock.now(),
      hasRun: parent.isStartingAgain ? 'perhaps' : 'no',
    } as const
    const child = new RemoteChild(parent, definition, order, () => this.#children.delete(parts.key))
    this.#children.set(parts.key, child)
    parent.addChild(child)
    if (child.hasHooks) host.remoteParents?.noteHooksBelow(parent)
    return child
  }

  /** A child on this thread has failed. Undefined unless it restarts together with a sibling on another thread. */
  restartSiblings(parent: Cell, failed: Child, error: unknown): Promise<void> | undefined {
    return restartSiblings(parent, failed, error)
  }

  /** This thread has told a placed child to stop. */
  noteStop({ targets }: Address): void {
    const { endpoint } = this.#host
    for (const { key } of targets) {
      // At once on this thread, where the next statement may spawn another child with that key.
      if (parentThreadOf(key) === endpoint.index) this.#childStops(key)
      else endpoint.notify(parentThreadOf(key), 'childStops', key)
    }
  }

  #childStops(key: string): void {
    const child = this.#placed(key)
    if (child !== undefined) child.isStopping = true
  }

  /** The news of an earlier child's end must not be taken for that of the new one. */
  #freeKey(key: string, worker: number): string {
    const { index, watches } = this.#host.endpoint
    for (let repeat = 0; ; repeat++) {
      const placed = placedKey(key, index, worker, repeat)
      if (!watches.has(placed)) return placed
    }
  }

  #placed(key: string): RemoteChild | undefined {
    const child = this.#children.get(key.slice(0, key.lastIndexOf('@')))
    return child?.order.key === key ? child : undefined
  }
}
