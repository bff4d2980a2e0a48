// The actors by key of one thread. A message to a key without an actor starts one. What is in an actor's mailbox when
// it stops goes to its successor, in order, so a message that races a stop is not lost.
import { assert } from '@actorlog/assert'
import { ActorError } from '../../../errors.ts'
import { type Address, labelOf } from '../../api/address.ts'
import type { RefusalError } from '../../api/refusal-error.ts'
import { type AnyDefinition, isDefinition } from '../../definitions/definition.ts'
import { identityIn } from '../../definitions/keys.ts'
import { CLOSED, STOPPED } from '../../delivery/dropped-messages.ts'
import { drop, failureIn, reject } from '../../delivery/handler-call.ts'
import type { Envelope } from '../../delivery/mailbox.ts'
import { MAIN } from '../../thread/endpoint.ts'
import { STOP } from '../../transport/frames.ts'
import { discard } from '../../values/packed.ts'
import type { Cell } from '../cell.ts'
import type { Definitions, Host } from '../host.ts'
import type { Instance } from '../instance.ts'
import { keep } from '../kept.ts'
import { finish, whenGone } from '../stopping.ts'
import { IdleTimer } from './idle-timer.ts'

/** A definition as one thread has introduced it. Another thread may have a fake of the same name. */
interface Kind {
  readonly template: Address
  /** Undefined until an actor needs it, and again after a failure. */
  definition: AnyDefinition | Promise<AnyDefinition> | undefined
}

/** One for each thread that has been introduced to a definition. */
export class KeyedActors {
  readonly #host: Host
  /** By the name of the definition, and then by the thread that has introduced it. */
  readonly #kinds = new Map<string, Kind[]>()
  /** The durable actors that another system has taken over. */
  readonly #fenced = new Set<string>()
  /** The hooks `stop` of actors that have ended at once. The successors wait for them. */
  readonly #cleanups = new Map<string, Promise<unknown>>()

  constructor(host: Host) {
    this.#host = host
    host.endpoint.serve('stopped', (_, key: string) => this.#whenStopped(key))
  }

  introduce(thread: number, template: Address): void {
    const kinds = this.#kinds.getOrInsertComputed(template.name, () => [])
    kinds[thread] = { template, definition: undefined }
  }

  /** A message to a key that has no actor. */
  deliver(key: string, envelope: Envelope): void {
    const host = this.#host
    if (envelope.message === STOP) return
    if (host.isRefusing) return drop(envelope, CLOSED)
    if (host.isEnding) return drop(envelope, STOPPED)
    const [name, id] = identityIn(key)
    if (this.#fenced.has(key)) return this.#refuse(envelope, () => fencedError(name, id))
    const kind = this.#kinds.get(name)?.[envelope.from?.index ?? -1]
    assert(kind !== undefined, 'a thread introduces a definition before its first message')
    const targets = [{ worker: host.endpoint.index, key }]
    this.#start(kind, key, { ...kind.template, id, targets }).enqueue(envelope)
  }

  /** An actor that had subscriptions when its thread died. */
  restore(address: Address): void {
    const key = address.targets[0]?.key ?? ''
    this.#start({ template: address, definition: undefined }, key, address)
  }

  restoreFenced(key: string): void {
    this.#fenced.add(key)
  }

  /** `state` or `start` has refused the key. The waiting messages are refused, as a handler would refuse each. */
  refused(instance: Instance, error: RefusalError): void {
    const { cell } = instance
    const { endpoint } = cell
    const { name, id } = cell.parts.address
    // After the death of its thread, no message may be there to get the news.
    if (cell.subscriber?.hasSubscriptions === true) cell.report('start', error)
    for (const envelope of cell.mailbox.remove(({ from }) => from !== undefined)) {
      const { message, ask, args } = envelope
      if (message === STOP) continue
      if (ask === 0)
        endpoint.report({ type: 'deadLetter', name, id, message, reason: 'refused', error })
      discard(args)
      reject(endpoint, envelope, error)
    }
    finish(cell, { type: 'failed', error })
  }

  /** The actor has left its thread. What stays in its mailbox is dropped. */
  ended(cell: Cell): void {
    const host = this.#host
    const { key, address } = cell.parts
    const { cleanup, lastReason } = cell
    if (cleanup !== undefined && lastReason?.type !== 'idle') this.#awaitCleanup(key, cleanup)
    if (cell.commits?.isFenced === true) {
      this.#fenced.add(key)
      keep(host.endpoint, `fenced ${key}`, { type: 'fenced', key })
    } else if ((cell.restarts?.failedStarts ?? 0) > 0) {
      for (const envelope of cell.mailbox.remove(() => true))
        this.#refuse(envelope, () => failureIn(address, 'start', lastReason?.error))
    } else if (cell.handled === 0 && cell.takenAt === 0) {
      // It has taken no message, as after `this.stop()` in `start`. Its successors would do the same without end.
      return
    }
    for (const envelope of mailOf(cell)) host.deliver(key, envelope)
  }

  #start(kind: Kind, key: string, address: Address): Cell {
    const host = this.#host
    assert(address.byKey !== undefined, 'only an actor by key is introduced')
    const parts = { key, address, settings: address.byKey.settings, input: undefined }
    // A durable actor must not take its journal back from a system that has claimed it since its last start.
    const cell = host.add(parts, { hasRun: 'perhaps' })
    cell.noteCleanup(this.#cleanups.get(key))
    const start = (definition: AnyDefinition): void => {
      if (cell.phase === 'gone') return
      cell.watchIdleTime(IdleTimer.of(cell, definition))
      cell.start(definition)
    }
    kind.definition ??= this.#load(kind, address.byKey)
    if (isDefinition(kind.definition)) start(kind.definition)
    else
      kind.definition.then(start, (error: unknown) => {
        for (const envelope of cell.mailbox.remove(({ ask }) => ask !== 0))
          this.#refuse(envelope, () => error)
        cell.cannotLoad(error)
        finish(cell, { type: 'failed', error })
      })
    return cell
  }

  #load(kind: Kind, source: NonNullable<Address['byKey']>): NonNullable<Kind['definition']> {
    const { definitions, keyedRefs, endpoint } = this.#host
    const { name, isDurable } = kind.template
    const wanted = { ...source, address: kind.template, isPlainModule: false }
    const load = (): ReturnType<Definitions['load']> =>
      definitions.load(wanted, keyedRefs?.definitionOf(name))
    const loading = isDurable
      ? endpoint.call(MAIN, name, 'reserveForKeys', name).then(load)
      : load()
    const settle = (definition?: AnyDefinition): void => {
      kind.definition = definition
    }
    if (!isDefinition(loading)) loading.then(settle, () => settle())
    return loading
  }

  #awaitCleanup(key: string, cleanup: Promise<unknown>): void {
    this.#cleanups.set(key, cleanup)
    void cleanup.then(() => this.#cleanups.get(key) === cleanup && this.#cleanups.delete(key))
  }

  /** An ask gets the error, and a tell becomes a dead letter. */
  #refuse(envelope: Envelope, error: () => unknown): void {
    if (envelope.ask === 0) return drop(envelope, STOPPED)
    discard(envelope.args)
    reject(this.#host.endpoint, envelope, error())
  }

  /** Resolves when each order to stop that has arrived is done. An order may wait for a successor. */
  async #whenStopped(key: string): Promise<void> {
    const { actors } = this.#host
    for (let cell = actors.get(key); cell !== undefined; cell = actors.get(key)) {
      if (!cell.isStopRequested && !hasStopOrder(cell)) return
      await whenGone([cell])
    }
  }
}

/** Takes the messages for the successor: not the actor's own, none of its subscriptions, and none that was killed. */
function mailOf(cell: Cell): Envelope[] {
  let isGivenUp = cell.lastReason?.type === 'killed' && hasStopOrder(cell)
  const forSuccessor = new Set<Envelope>()
  for (let each = cell.mailbox.first; each !== undefined; each = each.next) {
    if (each.from === undefined || each.from === cell.subscriber) continue
    if (!isGivenUp) forSuccessor.add(each)
    if (each.message === STOP) isGivenUp = false
  }
  return forSuccessor.size === 0 ? [] : cell.mailbox.remove((each) => forSuccessor.has(each))
}

function hasStopOrder({ mailbox }: Cell): boolean {
  for (let each = mailbox.first; each !== undefined; each = each.next)
    if (each.message === STOP && each.from !== undefined) return true
  return false
}

function fencedError(name: string, id: string): ActorError {
  const text = `Another system has taken over ${labelOf({ name, id })}, so this system does not start it again.`
  return new ActorError('ACTOR_FENCED', text, { outcome: 'not-written' })
}
