// Tells to a durable actor whose process loses the cluster for a while. A reply acknowledges the earlier tells of its
// process. The actor has a process and a journal of its own, so that the other actors go on.
import { type Ask, checkActor } from '../checkers/c85-durable-state.ts'
import type { LibraryStage, Violation } from '../library-workload.ts'
import { isVisible } from '../logs/committed-log.ts'
import { Service } from '../process/service.ts'
import { startSystem } from './actor-system.ts'
import { OUTAGE_MS_MAX } from './choices.ts'
import { OLD } from './deployment.ts'
import { type ListParams, type ListRef, listActor } from './list-actor.ts'

export type TellParams = ListParams & {
  /** The longest outage. */
  readonly outage: string
}

/** What one process has. */
interface Teller {
  readonly ref: ListRef
  /** Its tells that no reply has followed yet. */
  readonly open: Set<Ask>
}

const ID = 'told'
/** Of all operations. */
const RATES = { tell: 0.3, read: 0.05, outage: 0.05 }
const READ_MS = 10_000
const LOOK_MS = 500
/** After an outage, a request may still wait for its timeout. */
const REQUEST_MS = 60_000

export function toldName(workload: string): string {
  return `${workload}-told`
}

/** The tells of one workload. */
export class DurableTells {
  readonly #stage: LibraryStage
  readonly #params: TellParams
  readonly #teller: Service<Teller>
  readonly #asks: Ask[] = []
  #backAtUs = 0
  /** Whether the process that ran at the end has replied, so that the next process gives the final state. */
  #isAcknowledged = false
  #final: readonly string[] | undefined

  constructor(stage: LibraryStage, params: TellParams) {
    this.#stage = stage
    this.#params = params
    this.#teller = new Service(stage, async (client, process) => {
      const system = await startSystem(client, process, () => {})
      const ref = await system.spawn(listActor(toldName(stage.id), params, OLD), ID)
      if (this.#isAcknowledged) this.#final ??= await ref.ask.get()
      return { ref, open: new Set<Ask>() }
    })
  }

  /** To wait for the end of an outage is no stall. */
  get progressAtUs(): number {
    return Math.min(this.#stage.nowUs, this.#backAtUs + REQUEST_MS * 1000)
  }

  operate(ordinal: number, isCalm: boolean): void {
    const stage = this.#stage
    const random = stage.random(`tell/${ordinal}`)
    const { client, isStarted } = this.#teller
    if (client === undefined || !isStarted) return
    if (random.next() < RATES.outage && !isCalm && stage.nowUs >= this.#backAtUs) {
      const forMs = random.below(OUTAGE_MS_MAX[this.#params.outage] ?? 1)
      this.#backAtUs = stage.nowUs + forMs * 1000
      stage.tell(client, `reaches no broker for ${forMs} ms`)
      stage.cutOff(client, forMs)
    }
    if (random.next() < RATES.read) this.#teller.use((teller) => this.#read(teller))
    if (random.next() >= RATES.tell) return
    this.#teller.use(async ({ ref, open }) => {
      const tell: Ask = { actor: ID, events: [`t${ordinal}`], calledAtUs: stage.nowUs }
      this.#asks.push(tell)
      open.add(tell)
      await ref.tell.add(tell.events, false)
    })
  }

  /** Reads until a reply comes, and then has a new process recover the actor. */
  hold(): void {
    if (this.#isAcknowledged) return this.#teller.restart()
    if (this.#teller.calls === 0)
      this.#teller.use(async (teller) => {
        this.#isAcknowledged = await this.#read(teller)
      })
    this.#stage.later(LOOK_MS, () => this.hold())
  }

  unsettled(): readonly string[] {
    return this.#final === undefined ? [`actor ${this.#label} does not finish its tells`] : []
  }

  check(): readonly Violation[] {
    const { faultSpans, id } = this.#stage
    const records = this.#stage.logs(`${toldName(id)}-journal`).flatMap((log) => log.records)
    const events = records.filter(isVisible).map(({ value }) => value)
    const journal = this.#params.writes === 'events' ? events : undefined
    return checkActor({
      actor: this.#label,
      asks: this.#asks,
      final: this.#final,
      journal,
      faultSpans,
    })
  }

  get #label(): string {
    return `${toldName(this.#stage.id)}/${ID}`
  }

  /** Resolves with whether the actor has replied. */
  async #read({ ref, open }: Teller): Promise<boolean> {
    const earlier = [...open]
    const state = await ref.with({ timeout: READ_MS }).ask.get().catch(this.#stage.caught)
    if (!Array.isArray(state)) return false
    for (const tell of earlier)
      if (open.delete(tell)) Object.assign(tell, { state, endedAtUs: this.#stage.nowUs })
    return true
  }
}
