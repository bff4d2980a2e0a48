// Tells to a bank that fail for a while: during an outage of their service, or until an operator has skipped them.
// Each has an entity of its own, so that the accounts go on.
import { sometimes } from '@actorlog/assert'
import { pick } from '@actorlog/chaos/plan'
import { type EntityDefinition, entityFailures } from '@actorlog/stateful-system'
import type { FailingTell } from '../checkers/c100-failing-tells.ts'
import type { LibraryStage } from '../library-workload.ts'
import type { Service } from '../process/service.ts'
import { type Bank, THROWN } from './bank.ts'
import type { Caller } from './bank-probe.ts'
import { OUTAGE_MS_MAX } from './choices.ts'

/** The parameters of a bank that concern its service. */
export type OutageParams = {
  /** The longest outage. */
  readonly outage: string
  /** In each downtime, an operator skips the messages that are blocked for good. */
  readonly skips: boolean
}

const TELL_RATE = 0.1
const TELLS_MAX = 12
const CALL_MS = 8_000
/** The longest pause between two attempts. */
const PAUSE_MS = 30_000

/** The failing tells of one bank. */
export class BankOutages {
  readonly tells: FailingTell[] = []
  readonly #stage: LibraryStage
  readonly #params: OutageParams & { readonly downtime: boolean }
  readonly #callers: readonly Service<Caller>[]
  #backAtUs = 0
  #isHeld = false

  constructor(
    stage: LibraryStage,
    params: OutageParams & { readonly downtime: boolean },
    callers: readonly Service<Caller>[],
  ) {
    this.#stage = stage
    this.#params = params
    this.#callers = callers
  }

  /** To wait for the service, and then for the next attempt, is no stall. */
  get progressAtUs(): number | undefined {
    if (this.tells.length === 0) return undefined
    return Math.min(this.#stage.nowUs, this.#backAtUs + PAUSE_MS * 1000)
  }

  /** The service, as the handler of a tell calls it. It would take a skipped one. */
  call(number: number): void {
    const tell = this.tells[number]
    if (tell?.skip === 'done') tell.wasAttemptedAfterSkip = true
    else if (tell?.isStuck ? !this.#isHeld : this.#stage.nowUs < this.#backAtUs)
      throw new Error(`${THROWN}, as its service is down`)
  }

  /** Now and then, an operation of the workload comes with such a tell. */
  operate(ordinal: number, definition: EntityDefinition<Bank>): void {
    const { outage, skips, downtime } = this.#params
    const random = this.#stage.random(`outage/${ordinal}`)
    const outageMsMax = OUTAGE_MS_MAX[outage]
    const kinds = [...(outageMsMax ? [false] : []), ...(skips && downtime ? [true] : [])]
    if (this.#isHeld || kinds.length === 0 || this.tells.length === TELLS_MAX) return
    if (random.next() >= TELL_RATE) return
    const isStuck = pick(kinds, random)
    if (!isStuck && this.#stage.nowUs >= this.#backAtUs)
      this.#backAtUs = this.#stage.nowUs + random.below(outageMsMax ?? 1) * 1000
    const number = this.tells.length
    const tell: FailingTell = { id: `charged${number}`, isStuck, isStored: false }
    this.tells.push(tell)
    pick(this.#callers, random).use(async ({ system }) => {
      const ref = system.entity(definition, tell.id)
      await ref
        .with({ timeout: CALL_MS, idempotencyKey: tell.id })
        .tell.charge(number)
        .then(() => (tell.isStored = true), this.#stage.caught)
    })
  }

  /** Called when no process runs the bank. The result says whether the operator is done. */
  skipStuck(): () => boolean {
    const [caller] = this.#callers
    const client = caller?.client
    let left = 0
    for (const tell of this.tells.filter((it) => it.isStuck && it.skip === undefined))
      caller?.use(async (parts, process) => {
        left++
        tell.skip = 'unknown'
        try {
          const [kind, choice] = [this.#stage.id, { id: tell.id, blocked: true } as const]
          const call = { timeout: CALL_MS }
          const { blocked } = await entityFailures.settle(parts.client, kind, 'skip', choice, call)
          tell.skip = blocked > 0 ? 'done' : undefined
          if (blocked > 0) sometimes('entity.skippedWhileStopped')
          process.tell(`skips ${blocked} messages of ${tell.id}`)
        } catch (error) {
          this.#stage.caught(error)
        }
        left--
      })
    let isFirstLook = true
    return () => {
      // The calls begin in the next turn of their process.
      const isDone = !isFirstLook && (left === 0 || caller?.client !== client)
      isFirstLook = false
      return isDone
    }
  }

  /** The stuck tells that nobody has skipped succeed from now on. */
  hold(): void {
    this.#isHeld = true
    this.#backAtUs = Math.max(this.#backAtUs, this.#stage.nowUs)
  }
}
