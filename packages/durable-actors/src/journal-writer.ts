// The transactions and confirmations of one recovery. One that fails in an outage, or with an expired id, is repeated:
//
//   write ── fails ──▶ is the claim still ours? ──▶ fence the old producer ──▶ is the write in the journal? ── no ──┐
//     ▲                                                                                                             │
//     └─────────────────────────────────────────────────────────────────────────────────────────────────────────────┘
//
// Fencing decides a transaction in doubt for good, so the journal then shows its outcome.
import type { Transaction } from '@actorlog/client'
import { codeOf, messageOf, type Thread } from '@actorlog/runtime/actors'
import { discard, type Transacted, transact, warnOnce } from '@actorlog/stateful-engine/cluster'
import type { JournalAccess, JournalActor, OpenedJournal } from './journal-recovery.ts'
import { Repeats } from './repeats.ts'

/** The records of one transaction. */
export interface Write {
  /** Called for each attempt. */
  send(transaction: Transaction): Promise<unknown>
  /** After an attempt with an unknown outcome. Without it, the records may be written twice. */
  isIn?(journal: JournalAccess['journal']): Promise<boolean>
  /** An attempt has ended. */
  ended?(outcome: Outcome, tookMs: number): void
}

type Outcome = Transacted<unknown>['outcome']

/** Its caller makes one call at a time. */
export class JournalWriter {
  /** Defined while a call is being repeated. */
  stall: Promise<void> | undefined
  readonly #thread: Thread
  readonly #actor: JournalActor
  readonly #opened: OpenedJournal
  #access: JournalAccess
  /** Whether the producer has failed, so that the next write needs a new one. */
  #isBroken = false
  #endStall: (() => void) | undefined

  constructor(thread: Thread, actor: JournalActor, opened: OpenedJournal) {
    this.#thread = thread
    this.#actor = actor
    this.#opened = opened
    this.#access = opened.access
  }

  get lease(): JournalAccess['lease'] {
    return this.#access.lease
  }

  /** Never rejects. If a newer instance has started, the error is ACTOR_FENCED. */
  async write(write: Write): Promise<Transacted<unknown>> {
    const { clock } = this.#opened.client.doors
    let outcome = 'not-written' as Outcome
    const attempt = async (renewsId: boolean): Promise<void> => {
      if (this.#isBroken) await this.#reopen(renewsId)
      // Any failure from here on may have left the producer unusable.
      this.#isBroken = true
      if (outcome === 'unknown' && (await write.isIn?.(this.#access.journal)) === true) return
      outcome = 'not-written'
      const beganAt = clock.now()
      const written = await transact(this.#access.producer, (it) => write.send(it))
      outcome = written.outcome
      write.ended?.(outcome, clock.now() - beganAt)
      if (written.outcome !== 'committed') throw written.error
      this.lease.extend(beganAt)
    }
    try {
      await this.#repeating(attempt)
      this.#isBroken = false
      return { outcome: 'committed', result: undefined }
    } catch (error) {
      return { outcome: outcome === 'unknown' ? outcome : 'not-written', error }
    }
  }

  /** Resolves with false if a newer instance has started. */
  confirm(): Promise<boolean> {
    let isRepeat = false
    return this.#repeating(async () => {
      if (isRepeat) await this.#opened.watch.checkTopics()
      isRepeat = true
      return this.lease.renew()
    })
  }

  close(): void {
    discard(this.#access.producer)
  }

  async #reopen(renewsId: boolean): Promise<void> {
    this.close()
    this.#access = await this.#opened.reopen(renewsId)
  }

  async #repeating<Result>(attempt: (renewsId: boolean) => Promise<Result>): Promise<Result> {
    let repeats: Repeats | undefined
    try {
      for (;;) {
        try {
          return await attempt(repeats?.hasExpiredId === true)
        } catch (error) {
          repeats ??= new Repeats(this.#thread, this.#actor.signal)
          if (!repeats.allows(error)) throw error
          this.stall ??= new Promise((resolve) => {
            this.#endStall = resolve
          })
          if (repeats.isOutage) this.#warn(error)
          if (!(await repeats.pause())) throw error
        }
      }
    } finally {
      this.#endStall?.()
      this.stall = this.#endStall = undefined
    }
  }

  #warn(error: unknown): void {
    const { client, events } = this.#opened
    const text = `${this.#actor.label} waits for its journal '${events}', and so may other actors: ${messageOf(error)}`
    warnOnce(client, `waits for ${events}: ${codeOf(error)}`, text)
  }
}
