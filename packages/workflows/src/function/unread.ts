// Finds the signals and errors that a function was given, and has not looked at. Pure.
import { codeOf, unpackThrown } from '@actorlog/runtime/actors'
import { summaryOf } from '@actorlog/stateful-engine/messages'
import type { Entry, Outcome } from '../store/records.ts'
import { type Call, describeCall, signalsOf } from './calls.ts'
import type { Races, Waits } from './waits.ts'

/**
 * Something that the function has probably not meant. Its run's status has the text. 'warning' is also a
 * `workflowWarning` event. From 'event' on, it is an `actorFailed` event and a warning of the process, and 'lostSignal'
 * also fails a test.
 */
export interface Mistake {
  readonly text: string
  readonly level: 'status' | 'warning' | 'event' | 'lostSignal'
}

interface Suspicion extends Mistake {
  isCleared(): boolean
}

const ADVICE =
  "Pass the calls of 'this' to Promise.race as they are or with .then(), or use this.receive([names], { timeout })."

/** Of one call of a function. */
export class Unread {
  readonly #races: Races
  #found: Mistake[] = []
  /** Decided when the function ends. */
  readonly #suspicions = new Set<Suspicion>()
  /** By the name of a signal. Decided as soon as the function asks for such a signal again. */
  readonly #signals = new Map<string, Suspicion>()
  /** The `after` of calls whose outcomes have made the function go on. */
  readonly #passed = new Set<number>()

  constructor(races: Races) {
    this.#races = races
  }

  add(mistake: Mistake): void {
    this.#found.push(mistake)
  }

  called(call: Call): void {
    for (const name of signalsOf(call)) {
      const suspicion = this.#signals.get(name)
      this.#signals.delete(name)
      if (suspicion === undefined) continue
      this.#suspicions.delete(suspicion)
      if (!suspicion.isCleared()) this.add(suspicion)
    }
  }

  /** `hasActed`: the outcome has made the function call something, or end. */
  delivered(entry: Entry, call: Call, outcome: Outcome, waits: Waits, hasActed: boolean): void {
    const { settled } = this.#races
    const isPassed = this.#passed.has(entry.after)
    if (hasActed && call.type !== 'send') this.#passed.add(entry.after)
    // The run's own cancellation is no mistake. A child that this run has not cancelled was cancelled by somebody else.
    const isForeign = entry.type === 'child' && entry.cancellation === undefined
    const failed = (what: string, error: unknown, its: Waits): void => {
      if (isForeign || codeOf(error) !== 'ACTOR_CANCELLED') this.#failed(what, error, its)
    }
    for (const [its, error] of this.#races.rejected.splice(0))
      failed('a Promise.all, race or any', error, its)
    if ('error' in outcome) return failed(describeCall(entry), unpackThrown(outcome.error), waits)
    // A receive that gets its signal loses its `dueAt`.
    if (call.type !== 'receive' || entry.dueAt !== undefined) return
    const name: string = call.names ? Object(outcome.value).name : call.name
    waits.signal = name
    if (call.dueAt !== undefined && outcome.value === undefined) {
      const text = `The signal '${name}' has no value, so its receive has given undefined, as at its timeout. Send a value, or use this.receive(['${name}'], { timeout }).`
      this.add({ text, level: 'status' })
    }
    if (waits.total === 0) {
      const text = `The signal '${name}' was taken by a receive that the function has never awaited.`
      return void this.#suspect({ text, level: 'event' }, waits)
    }
    if (hasActed) return
    const loser = settled.find((it) => it.wasLoser)
    if (loser !== undefined) {
      const text = `The signal '${name}' is lost: it was taken inside an async function that had already lost a race. ${ADVICE}`
      this.#signals.set(name, this.#suspect({ text, level: 'lostSignal' }, loser))
    } else if (isPassed && settled.length === 0) {
      const text = `The signal '${name}' may be lost: an earlier receive has taken it, and the function has done nothing on it. If that receive has lost a race of your own making: ${ADVICE}`
      this.#signals.set(name, { text, level: 'event', isCleared: () => false })
    }
  }

  /** After each outcome: finds the branches that have taken a signal, and lost afterwards. */
  advanced(): void {
    for (const loser of this.#races.overtaken.splice(0)) {
      for (const name of loser.isSettled || !loser.hasLost ? [] : loser.signals) {
        const text = `The signal '${name}' may be lost: a branch has taken it, and then lost a race before it had ended. Race only the receives, or use this.receive([names], { timeout }) or this.on().`
        this.#signals.set(name, this.#suspect({ text, level: 'event' }, loser))
      }
    }
  }

  take(hasEnded: boolean): Mistake[] {
    const found = this.#found
    this.#found = []
    if (!hasEnded) return found
    const left = [...this.#suspicions].filter((it) => !it.isCleared())
    this.#suspicions.clear()
    return [...found, ...left]
  }

  /** A further wait for that promise clears it. */
  #suspect(mistake: Mistake, waits: Waits): Suspicion {
    const { total } = waits
    const suspicion = { ...mistake, isCleared: () => waits.total > total }
    this.#suspicions.add(suspicion)
    return suspicion
  }

  #failed(what: string, error: unknown, waits: Waits): void {
    if (waits.total > 0 || waits.isCaught) return
    const text = `The function has never awaited ${what}, which has failed: ${summaryOf(error)}`
    this.#suspect({ text, level: 'event' }, waits)
  }
}
