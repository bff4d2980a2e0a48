// The sending side of actors by key. A key decides its thread by a hash, so a ref needs no question to any thread.
// A message names only its actor. So each thread that gets such messages is first introduced to their definition.
import { type Address, labelOf } from '../../api/address.ts'
import { invalid } from '../../api/options.ts'
import type { Ref } from '../../api/ref.ts'
import { settingsOf } from '../../api/spawn-settings.ts'
import { checkNoAddedParts } from '../../definitions/actor.ts'
import { type AnyDefinition, checkIdentity, isDefinition } from '../../definitions/definition.ts'
import {
  actorKey,
  addressOf,
  BY_KEY,
  checkKeyLength,
  hashOf,
  outlineOf,
} from '../../definitions/keys.ts'
import { MAIN } from '../../thread/endpoint.ts'
import type { WeakValues } from '../../values/weak-values.ts'
import type { Host } from '../host.ts'
import { needsMainThread, sourceFor } from '../on-other-threads.ts'

/** A definition that this thread has used by key. */
interface Kind {
  readonly definition: AnyDefinition
  /** The address of its actors, without their id and their target. */
  readonly template: Address
  readonly isOnMain: boolean
  readonly refs: Pick<WeakValues<Ref>, 'get'>
}

/** One for each thread that has a ref to an actor by key. */
export class KeyedRefs {
  readonly #host: Host
  readonly #kinds = new Map<string, Kind>()
  /** By the name of the definition, and then by thread. */
  readonly #introduced = new Map<string, Map<number, Address>>()

  constructor(host: Host) {
    this.#host = host
  }

  refOf(definition: AnyDefinition, id: string): Ref {
    const known = this.#kinds.get(definition?.name)
    const kind = known !== undefined && known.definition === definition ? known : undefined
    return kind?.refs.get(id) ?? this.#newRef(definition, id, kind)
  }

  /** The main thread runs the very definition that it was given. */
  definitionOf(name: string): AnyDefinition | undefined {
    return this.#kinds.get(name)?.definition
  }

  introduce(address: Address): void {
    const worker = address.targets[0]?.worker ?? MAIN
    const threads = this.#introduced.getOrInsertComputed(address.name, () => new Map())
    if (threads.has(worker)) return
    threads.set(worker, address)
    this.#host.endpoint.notify(worker, 'introduce', address)
  }

  /** For the next start of a thread that has died. */
  introduceAgain(worker: number): void {
    for (const threads of this.#introduced.values()) {
      const address = threads.get(worker)
      if (address !== undefined) this.#host.endpoint.notify(worker, 'introduce', address)
    }
  }

  /** Follows an order to stop. A watch could report the end of an earlier actor with that key. */
  async whenStopped(address: Address): Promise<void> {
    const { endpoint } = this.#host
    for (const { worker, key } of address.targets) {
      endpoint.channels.backlogs.get(key)?.sendBacklog()
      await endpoint.call(worker, labelOf(address), 'stopped', key).catch(() => {
        if (endpoint.isClosed) return undefined
        // The order has died with the thread, whose next start brings a subscriber back.
        return this.#host.stopAndWait(endpoint.refs.refOf(address))
      })
    }
  }

  #newRef(definition: AnyDefinition, id: string, known: Kind | undefined): Ref {
    if (isDefinition(definition) && (typeof id !== 'string' || id === ''))
      throw invalid(`The key of a '${definition.name}' actor must be a string that is not empty.`)
    checkIdentity(definition, id)
    checkKeyLength(id, definition.name)
    const { template, isOnMain } = known ?? this.#addKind(definition)
    const { refs, options } = this.#host.endpoint
    const worker = isOnMain ? MAIN : 1 + (hashOf(id) % options.workers)
    const key = actorKey(BY_KEY, template.name, id)
    return refs.refOf({ ...template, id, targets: [{ worker, key }] })
  }

  #addKind(definition: AnyDefinition): Kind {
    const host = this.#host
    const { name, behavior } = definition
    checkNoAddedParts(definition)
    if (this.#kinds.has(name))
      throw invalid(
        `The system has actors by key of another definition named '${name}'. Call actor() once for each name, and import its result.`,
      )
    const isOnMain = needsMainThread(host, definition)
    const source =
      isOnMain && host.endpoint.index === MAIN
        ? { module: undefined, signature: undefined }
        : sourceFor(host, definition)
    const settings = settingsOf(behavior, {})
    const template = {
      ...addressOf(outlineOf(definition), '', settings, []),
      byKey: { ...source, settings },
    }
    const kind = { definition, template, isOnMain, refs: host.endpoint.refs.byKey(name) }
    this.#kinds.set(name, kind)
    return kind
  }
}
