// One instance of an actor: it plays its role, and performs the scripts of its messages. This is a user's code.
import type { ActorContext, ActorDefinition, Ref } from '@actorlog/runtime/actors'
import { entriesOf, note } from '../account.ts'
import { block, wait } from '../performer.ts'
import {
  type Action,
  JOB_TIMEOUT_MS,
  NOTHING,
  type Role,
  type RoomsPlan,
  roleOf,
  type Script,
} from './plan.ts'
import {
  type Arguments,
  type Contact,
  type Contacts,
  chat,
  post,
  type Sender,
  StageService,
  spoil,
} from './sending.ts'

/** The input of a child. */
export interface Origin {
  readonly label: string
  readonly parent: string
  /** The sibling that was spawned before it. */
  readonly siblings: Contacts
}

/** The definitions of a program. */
export interface Cast {
  /** The actor by key on the main thread that gets the ref of each child. */
  readonly desk: ActorDefinition
  readonly byName: Readonly<Record<string, ActorDefinition<unknown, Origin | undefined>>>
}

export function definitionOf(
  { byName }: Cast,
  { definition }: Role,
): ActorDefinition<unknown, Origin | undefined> {
  const found = byName[definition]
  if (found === undefined) throw new Error(`No definition is named ${definition}.`)
  return found
}

/** The options of a role's spawn. */
export function optionsOf({ supervise, maxRestarts, capacity, overflow }: Role): {
  supervise: Role['supervise'] | { maxRestarts: number; resetAfter: '1h' }
  mailbox: Pick<Role, 'capacity' | 'overflow'>
} {
  return {
    supervise: maxRestarts === undefined ? supervise : { maxRestarts, resetAfter: '1h' },
    mailbox: { capacity, overflow },
  }
}

/** One instance. */
export class Player implements Sender {
  readonly plan: RoomsPlan
  readonly account: SharedArrayBuffer
  readonly instance: number
  readonly publisher: ActorContext
  readonly #context: ActorContext
  readonly #cast: Cast
  readonly #origin: Origin | undefined
  readonly #label: string
  readonly #role: Role
  /** The label of the latest spawn of each child's role. */
  readonly #children = new Map<string, string>()
  /** The watched children whose end it has not heard of. */
  readonly #watched: Contact[] = []

  constructor(context: ActorContext, cast: Cast, origin: Origin | undefined) {
    const { plan, account } = context.service(StageService)
    this.plan = plan
    this.account = account
    this.publisher = this.#context = context
    this.#cast = cast
    this.#origin = origin
    this.#label = origin?.label ?? context.id
    this.#role = roleOf(plan, context.id)
    const born = { label: this.#label, worker: context.worker, parent: context.parent?.id }
    this.instance = note(account, { type: 'born', ...born })
  }

  start(): void {
    const { account, instance } = this
    const { failingStarts, atStart } = this.#role
    if (failingStarts > 0 && this.#startCount() <= failingStarts) {
      note(account, { type: 'startFailed', instance })
      throw new Error('as planned')
    }
    for (const action of atStart) this.#act(action, {}, undefined)
    note(account, { type: 'ready', instance })
  }

  async stop(): Promise<void> {
    const { account, instance } = this
    const { hookMs, atStop } = this.#role
    note(account, { type: 'ending', instance, reason: this.#context.stopReason?.type ?? '' })
    if (hookMs > 0) await wait(hookMs)
    for (const send of atStop) await post(this, send)
    note(account, { type: 'gone', instance })
  }

  terminated(ref: Ref): void {
    const at = this.#watched.findIndex((child) => child.ref === ref)
    const [child] = at < 0 ? [] : this.#watched.splice(at, 1)
    note(this.account, { type: 'terminated', label: child?.label ?? ref.id, by: this.instance })
  }

  timerFired(): void {
    note(this.account, { type: 'timerFired', instance: this.instance })
  }

  take(id: number, ...[script = NOTHING, contacts = {}, value]: Partial<Arguments>): unknown {
    const { account, instance } = this
    note(account, { type: 'taken', id, instance })
    if (!spoil(value)) note(account, { type: 'wrongValue', id })
    for (const action of script.actions) this.#act(action, contacts, id)
    const end = (): number => this.#end(id, script)
    if (script.ending === 'defer') return this.#context.defer(wait(script.waitMs + 8).then(end))
    if (script.ending === 'hold') return this.#hold().then(end)
    return script.waitMs > 0 ? wait(script.waitMs).then(end) : end()
  }

  contactOf(id: string, given: Contacts): Contact | undefined {
    const context = this.#context
    const role = roleOf(this.plan, id)
    const definition = definitionOf(this.#cast, role)
    if (role.parent === this.#role.id) {
      const [ref, label] = [context.child(definition, id), this.#children.get(id)]
      return ref === undefined || label === undefined ? undefined : { ref, label }
    }
    if (id === this.#role.parent && context.parent !== undefined && this.#origin !== undefined)
      return { ref: context.parent, label: this.#origin.parent }
    const known = given[id] ?? this.#origin?.siblings[id]
    // Half of the instances use a ref by key that another thread has made.
    if (role.type !== 'keyed' || (known !== undefined && this.instance % 2 === 0)) return known
    return { ref: context.actor(definition, id), label: id }
  }

  #act(action: Action, contacts: Contacts, id: number | undefined): void {
    const { account, instance } = this
    const context = this.#context
    switch (action.type) {
      case 'subscribe':
        note(account, { type: 'joining', instance, set: action.set, id })
        context.subscribe(chat, action.set || undefined)
        return void note(account, { type: 'joined', instance, set: action.set, id })
      case 'unsubscribe':
        note(account, { type: 'leaving', instance, set: action.set, id })
        return context.unsubscribe(chat, action.set || undefined)
      case 'stop':
        return this.#order(this.contactOf(action.to, contacts))
      case 'stopSelf':
        note(account, { type: 'ordering', to: this.#label, isOwn: true })
        return context.stop()
      case 'after':
        note(account, { type: 'timerSet', instance })
        return void context.after(action.ms, 'timerFired')
      case 'every':
        return void context.every(action.ms, 'tick')
      case 'spawn':
        return this.#spawnChildren()
      default:
        return void post(this, action, contacts)
    }
  }

  #order(contact: Contact | undefined): void {
    if (contact === undefined) return
    note(this.account, { type: 'ordering', to: contact.label, isOwn: false })
    this.#context.stop(contact.ref)
  }

  #spawnChildren(): void {
    let siblings: Contacts = {}
    for (const role of this.plan.roles.filter(({ parent }) => parent === this.#role.id)) {
      const contact = this.contactOf(role.id, {}) ?? this.#spawn(role, siblings)
      siblings = { [role.id]: contact }
    }
  }

  #spawn(role: Role, siblings: Contacts): Contact {
    const { account, instance: by } = this
    const context = this.#context
    const { id, worker } = role
    const label = `${id}@${note(account, { type: 'spawning', role: id, by })}`
    const ref = context.spawn(definitionOf(this.#cast, role), id, {
      ...optionsOf(role),
      ...(worker !== undefined && { worker }),
      input: { label, parent: this.#label, siblings },
    })
    const contact = { ref, label }
    this.#children.set(id, label)
    // Two watches of one ref are one watch, so a child is not watched while its predecessor's end is unheard.
    if (!this.#watched.some((child) => child.ref.id === id)) {
      this.#watched.push(contact)
      context.watch(ref)
      note(account, { type: 'watching', label, by })
    }
    void context.actor(this.#cast.desk, 'desk').tell.meet(contact)
    return contact
  }

  #end(id: number, { ending }: Script): number {
    const { account, instance } = this
    const { worker } = this.#context
    if (ending === 'exit' && worker !== 0) {
      note(account, { type: 'death' })
      process.exit(1)
    }
    if (ending === 'overrun' && worker !== 0) {
      note(account, { type: 'overrun', worker })
      block(account, 3 * JOB_TIMEOUT_MS)
    }
    note(account, { type: 'done', id, instance, hasThrown: ending === 'throw' })
    if (ending === 'throw') throw new Error('as planned')
    return id
  }

  async #hold(): Promise<void> {
    for (let ms = 1; !entriesOf(this.account).some(({ type }) => type === 'released'); ms *= 2)
      await wait(ms)
  }

  #startCount(): number {
    return entriesOf(this.account).filter(
      (entry) => entry.type === 'born' && entry.label === this.#label,
    ).length
  }
}
