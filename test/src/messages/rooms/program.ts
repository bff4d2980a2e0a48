// The main thread's part of a program about rooms. This is a user's code: it runs on real and on virtual threads.
import { isAboutSpeed, PlainSystem, type Ref } from '@actorlog/runtime/actors'
import { type Entry, entriesOf, note, noteEvent } from '../account.ts'
import { wait } from '../performer.ts'
import type { Violation } from '../rules.ts'
import { CAST, desk, Meeting } from './actors.ts'
import { heldUpCopiesOf } from './broadcast-rules.ts'
import { RoomsHistory } from './history.ts'
import { JOB_TIMEOUT_MS, NOTHING, type Role, type RoomsPlan, roleOf, type Step } from './plan.ts'
import { definitionOf, optionsOf } from './player.ts'
import { dueOf } from './rules.ts'
import { type Contact, post, type Sender, StageService } from './sending.ts'

/** Longer than any wait of a script or a hook, so a program in which nothing happens for this long is at rest. */
const QUIET_MS = 30
const PATIENCE_MS = 12_000
/** More than a small mailbox and the lead of a publisher together. */
const FLOOD_COUNT = 26

export async function runProgram(plan: RoomsPlan, account: SharedArrayBuffer): Promise<void> {
  const system: PlainSystem = await PlainSystem.start({
    workers: plan.workers,
    services: [
      StageService.withSettings({ plan, account }),
      Meeting.withValue((child) => main.meet(child)),
    ],
    // On virtual threads, no stack shows which module has made a definition.
    sameAsExport: [desk, ...Object.values(CAST.byName)],
    askTimeout: '10m',
    handlerTimeout: '10m',
    blockedTimeout: '10m',
  })
  system.watch((event) => isAboutSpeed(event) || noteEvent(account, event))
  const main: MainProgram = new MainProgram(plan, account, system)
  for (const role of plan.roles) await main.add(role)
  note(account, { type: 'phase', phase: 'spawned' })
  for (const steps of plan.rounds) {
    await main.perform(steps)
    if (steps !== plan.rounds.at(-1)) await main.rest()
  }
  main.isClosing = true
  note(account, { type: 'phase', phase: 'closing' })
  await system.close()
  note(account, { type: 'phase', phase: 'closed' })
}

class MainProgram implements Sender {
  readonly plan: RoomsPlan
  readonly account: SharedArrayBuffer
  readonly publisher: PlainSystem
  isClosing = false
  readonly #system: PlainSystem
  readonly #contacts = new Map<string, Contact>()

  constructor(plan: RoomsPlan, account: SharedArrayBuffer, system: PlainSystem) {
    this.plan = plan
    this.account = account
    this.publisher = this.#system = system
  }

  contactOf(id: string): Contact | undefined {
    const role = roleOf(this.plan, id)
    if (role.type !== 'keyed') return this.#contacts.get(id)
    return { ref: this.#system.actor(definitionOf(CAST, role), id), label: id }
  }

  /** The first message to a child on another thread races the order to spawn it. */
  meet(child: Contact): void {
    this.#contacts.set(child.ref.id, child)
    if (!this.isClosing) void post(this, { type: 'tell', to: child.ref.id, script: NOTHING })
  }

  async add(role: Role): Promise<void> {
    const { id, type, worker, threads = 1, idleMs } = role
    const definition = definitionOf(CAST, role)
    if (type === 'pool') {
      const idle = idleMs !== undefined && { idleTimeout: idleMs }
      const options = { threads, jobTimeout: JOB_TIMEOUT_MS, ...idle }
      this.#contacts.set(id, { ref: await this.#system.pool(definition, id, options), label: id })
    } else if (type === 'spawned' && typeof worker === 'number') {
      const ref: Ref = await this.#system.spawn(definition, id, { ...optionsOf(role), worker })
      this.#contacts.set(id, { ref, label: id })
      note(this.account, { type: 'watching', label: id })
      void this.#system
        .terminated(ref)
        .then(() => this.isClosing || note(this.account, { type: 'terminated', label: id }))
    }
  }

  async perform(steps: readonly Step[]): Promise<void> {
    const kills: Promise<void>[] = []
    for (const step of steps) {
      if (step.type === 'wait') await wait(step.ms)
      else if (step.type === 'kill') kills.push(this.#kill(step.worker))
      else if (step.type === 'flood') await this.#flood(step)
      else if (step.type === 'stop') void this.#stop(step.to)
      else if (step.type === 'dispose') await this.#dispose(step.to)
      else if ('script' in step) void post(this, step)
    }
    await Promise.all(kills)
  }

  async rest(): Promise<void> {
    await this.#waitFor(dueOf)
    note(this.account, { type: 'rest' })
  }

  async #kill(worker: number): Promise<void> {
    if (this.plan.workers === 0) return
    note(this.account, { type: 'death', worker })
    await this.#system.killWorker(worker)
  }

  async #stop(id: string): Promise<void> {
    const contact = this.contactOf(id)
    if (contact === undefined) return
    const order = note(this.account, { type: 'ordering', to: contact.label, isOwn: false })
    await this.#system.stop(contact.ref)
    note(this.account, { type: 'obeyed', order })
  }

  async #dispose(id: string): Promise<void> {
    await using _ = this.contactOf(id)?.ref
  }

  async #flood({ set, slow, isAwaited }: Step & { type: 'flood' }): Promise<void> {
    const actions = [{ type: 'subscribe', set } as const]
    await post(this, { type: 'ask', to: slow, script: { ...NOTHING, actions } })
    void post(this, { type: 'tell', to: slow, script: { ...NOTHING, ending: 'hold' } })
    const publishAll = async (): Promise<void> => {
      if (isAwaited) note(this.account, { type: 'pacing', set })
      for (let left = FLOOD_COUNT; left > 0; left--) {
        const published = post(this, { type: 'publish', to: set, script: NOTHING })
        if (isAwaited) await published
      }
    }
    const published = publishAll()
    await this.#waitFor((history) => heldUpCopiesOf(history, slow))
    note(this.account, { type: 'released' })
    await published
  }

  /** Waits until nothing happens and nothing is due. What stays due for too long is noted as broken. */
  async #waitFor(due: (history: RoomsHistory) => Violation[]): Promise<void> {
    const { plan, account } = this
    let before: Entry[] = entriesOf(account)
    for (let ms = QUIET_MS, waitedMs = 0; ; waitedMs += ms, ms = Math.ceil(1.5 * ms)) {
      await wait(ms)
      const entries = entriesOf(account)
      const isOver = waitedMs > PATIENCE_MS
      if (entries.length === before.length || isOver) {
        const open = due(new RoomsHistory(plan, entries))
        if (isOver)
          for (const { rule, text } of open.slice(0, 5))
            note(account, { type: 'broken', rule, text: text.slice(0, 130) })
        if (open.length === 0 || isOver) return
      }
      before = entries
    }
  }
}
