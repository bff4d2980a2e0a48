// One call of a workflow's function. It goes on only when it is given an outcome, and then as far as it can, so the
// same outcomes in the same order lead it the same way. Nothing is stored or performed here.

import { timedUuid, wrapSources } from '@actorlog/io-node/sources'
import { ActorError, invalid, isThenable, nextTick } from '@actorlog/runtime/actors'
import { storedValue } from '@actorlog/stateful-engine/messages'
import type { WorkflowSettings } from '../settings.ts'
import { CALLS_MAX, LIMITS } from '../store/limits.ts'
import { type Draws, type Entry, type Outcome, thrownOutcome, unwrap } from '../store/records.ts'
import type { Work } from './calls.ts'
import {
  type Call,
  type CallTaker,
  callId,
  contextOf,
  copyOf,
  fractionOf,
  keyOf,
  type Origin,
  usesVariables,
  uuidOf,
} from './calls.ts'
import { replaceSources } from './globals.ts'
import { type Mistake, Unread } from './unread.ts'
import { earlierDraw, holdForDraw } from './unrepeatable-draws.ts'
import {
  CallPromise,
  currentRaces,
  observe,
  Races,
  type ReplayedGlobals,
  Waits,
  waitsOf,
  watchCombinators,
} from './waits.ts'

/** How the function has ended: with a value, an error, or the input of its next call. */
export type End = Outcome | { readonly next: Outcome }

/** An entry's outcome. It goes to these calls, or without any to the handler of the entry's name. */
export interface Delivery {
  readonly entry: Entry
  readonly calls: readonly Call[]
  readonly outcome: Outcome
  readonly at: number
}

/** What the function has done since the last report, and how it stands. */
export interface Report {
  readonly calls: readonly Call[]
  /** Those whose `hasLost` may have changed. */
  readonly changed: readonly Call[]
  /** The first condition that is met, or whose test throws. */
  readonly met: readonly [Call, Outcome] | undefined
  /** Of the handlers that have ended. */
  readonly answers: readonly [Entry, Outcome][]
  readonly mistakes: readonly Mistake[]
  readonly progress: Outcome | undefined
  readonly end: End | undefined
  /** By name, with the number of calls of each so far. */
  readonly handlers: ReadonlyMap<string, { readonly count: number }>
  readonly runningHandlers: ReadonlySet<Entry>
  /** All handlers of signals that have thrown so far. */
  readonly failedHandlers: ReadonlyMap<Entry, Outcome>
  /** An async function of the user's has lost a race and still runs, so any open call may be its. */
  readonly hasLosers: boolean
  readonly hasReadNow: boolean
  readonly drawn: Draws | undefined
  /** Once only the run's end is left: the failed steps and children whose errors nothing has handled. */
  unhandled?: readonly Entry[]
}

/** For a test: sees the function's calls and outcomes. */
export interface Observer {
  called(call: Call): void
  /** The function is about to go on, with the outcome of these calls. */
  resuming(calls: readonly Call[]): void
  /** It has gone as far as it can. */
  suspended(): readonly Mistake[]
}

/** What the promise of `continueAsNew` rejects with. */
export const CONTINUED: ActorError = new ActorError(
  'ACTOR_CANCELLED',
  'The function continues as new.',
)

/** Resolves when no promise callback is left: a tick that one of them asks for waits for all. */
export async function afterMicrotasks(): Promise<void> {
  await undefined
  await new Promise<void>((resolve) => nextTick(resolve))
}

/** The function, from its call until it ends or is dropped. */
export class Execution implements CallTaker {
  /** By `callId`, the calls that were neither reported nor taken, in their order. */
  readonly calls: Map<string, Call> = new Map()
  readonly handlers: Map<string, { handle(value: unknown): unknown; count: number }> = new Map()
  readonly races: Races = new Races()
  /** With the errors that the function has got from them. Children are among them. */
  readonly failedSteps: Map<Entry, unknown> = new Map()
  end: End | undefined
  /** Its calls so far, and those of its handlers. */
  stepCount = 0
  /** What it has done between two outcomes, which no replay could repeat. */
  strayed: string | undefined
  /** As it was last set. */
  progress: Outcome | undefined
  /** The call that has got the last outcome. */
  delivered: Call | undefined
  /** The condition that was met last before its last step, sleep, child or send. */
  gate: Call | undefined
  /** Undefined before the first draw. Each one replaces the object. */
  drawn: Draws | undefined
  /** See `redrawn` of the run's state. */
  redrawnAfter: readonly number[] = []
  observer: Observer | undefined
  /** False while it repeats what an earlier call has done, and for good in a trial. */
  isLive = false
  /** Called when it has strayed, or a step has set the progress. */
  onChange: () => void = () => {}
  readonly #settings: WorkflowSettings
  readonly #counts = new Map<string, number>()
  readonly #promises = new Map<Call, [CallPromise, resolve: (value: unknown) => void]>()
  /** Those that are open and have not lost. */
  readonly #conditions = new Set<Call>()
  readonly #runningHandlers = new Set<Entry>()
  readonly #failedHandlers = new Map<Entry, Outcome>()
  readonly #unread = new Unread(this.races)
  /** The sends since the last report or `takeSends`. */
  readonly #sends: Call[] = []
  /** Those of `markLost`. */
  readonly #marked: Call[] = []
  /** Undefined in a run without `rules`. */
  #globals: ReplayedGlobals | undefined
  /** The clocks among those. */
  #clocks: ReplayedGlobals | undefined
  /** The first call whose random result no replay would get again. */
  #unrepeatable: string | undefined
  #token = ''
  /** The calls of `Math.random` since the last outcome. */
  #randoms = 0
  /** The `losses` of the call that has got the last outcome, if a loser may have made that. */
  #branchLosses: number | undefined
  #changed: Call[] = []
  #answers: [Entry, Outcome][] = []
  #reportedProgress: Outcome | undefined
  #met: Call | undefined
  /** Rejects the promise of `continueAsNew`. */
  #leave: ((error: Error) => void) | undefined
  #now = 0
  /** That of its last outcome. */
  #position = 0
  #hasReadNow = false
  /** 'leaving': it runs the `catch` and `finally` around its `continueAsNew`. */
  #phase: 'suspended' | 'advancing' | 'leaving' = 'suspended'

  constructor(settings: WorkflowSettings) {
    this.#settings = settings
  }

  begin(origin: Origin): Promise<void> {
    const settings = this.#settings
    const context = contextOf(settings, origin, this)
    const run = async (): Promise<Outcome> => {
      const result = await settings.run.call(context, unwrap(origin.input))
      return copyOf(storedValue(result, `The result of ${settings.name}/${origin.id}`))
    }
    const ended = (outcome: Outcome): void => {
      if (this.#isAdvancing) this.end ??= outcome
      else this.#stray('has ended')
    }
    this.#now = origin.startedAt
    this.#token = origin.token
    this.#unrepeatable = earlierDraw(settings, origin.token)
    if (origin.rules !== undefined) this.#setGlobals(origin)
    wrapSources()
    return this.#advance(() => run().then(ended, (error: unknown) => ended(thrownOutcome(error))))
  }

  has(entry: Entry): boolean {
    return this.calls.has(callId(entry))
  }

  /** For a replay. With `isRest`, all later calls are taken too. */
  take(entry: Entry, isRest = false): Call[] {
    const first = this.calls.get(callId(entry))
    if (first === undefined) return []
    const all = isRest ? [...this.calls.values()] : [first]
    const taken = all.slice(all.indexOf(first))
    for (const call of taken) this.calls.delete(callId(call))
    return taken
  }

  /** The outcome becomes the function's own, which it may change. */
  async deliver({ entry, calls, outcome, at }: Delivery): Promise<void> {
    const [first] = calls
    const promise = first && this.#promises.get(first)?.[0]
    const before = [this.calls.size, this.progress, this.end]
    this.delivered = first
    if (first?.type === 'condition' && 'value' in outcome) this.#met = first
    this.#now = Math.max(this.#now, at)
    this.#position = entry.end?.position ?? 0
    this.#randoms = 0
    this.#branchLosses = first && first.losses < this.races.losses ? first.losses : undefined
    this.races.settled.length = 0
    this.observer?.resuming(calls)
    await this.#advance(() => {
      if (first === undefined) void this.#handle(entry, outcome)
      for (const call of calls) this.#settle(call, outcome)
      if (promise === undefined || !('error' in outcome)) return
      if (entry.type !== 'step' && entry.type !== 'child') return
      void observe(promise, undefined, (error) => {
        this.failedSteps.set(entry, error)
        this.races.errors.set(waitsOf(promise), error)
      })
    })
    const hasActed = [this.calls.size, this.progress, this.end].some((it, at) => it !== before[at])
    if (first && promise) this.#unread.delivered(entry, first, outcome, waitsOf(promise), hasActed)
    this.#unread.advanced()
  }

  /** Whether an async function that has lost a race may be all that waits for the call. */
  mayHaveLost(call: Call): boolean {
    const [promise] = this.#promises.get(call) ?? []
    return call.losses < this.races.losses && promise !== undefined && waitsOf(promise).total === 1
  }

  /** Only such a function waits for the call. That holds until the next outcome, which may lead to another wait. */
  markLost(call: Call): void {
    this.#marked.push(call)
    this.#changed.push(Object.assign(call, { hasLost: true, hasCallback: true }))
  }

  /** For a trial: gives an error to the calls, and returns the calls that the function makes on that. */
  async reject(calls: readonly Call[], error: Outcome): Promise<Call[]> {
    this.calls.clear()
    await this.#advance(() => {
      for (const call of calls) this.#settle(call, error)
    })
    return [...this.calls.values()]
  }

  takeSends(): Call[] {
    return this.#sends.splice(0).filter((it) => this.calls.get(callId(it)) === it)
  }

  /**
   * For a replay: the function goes on as if `sends` had been made. They get no entry and no number, so the others of
   * `taken`, the last result of `takeSends`, move up.
   */
  skip(sends: ReadonlySet<Call>, taken: readonly Call[]): Promise<void> {
    const gaps = new Map<string, number>()
    let hasMoved = false
    for (const call of sends) this.calls.delete(callId(call))
    for (const call of taken) {
      const name = `${call.type}\0${call.name}`
      const gap = gaps.get(name) ?? 0
      call.count -= gap
      if (sends.has(call)) gaps.set(name, gap + 1)
      else hasMoved ||= gap > 0
    }
    for (const [name, gap] of gaps) this.#counts.set(name, (this.#counts.get(name) ?? 0) - gap)
    if (hasMoved) {
      const calls = [...this.calls.values()]
      this.calls.clear()
      for (const call of calls) this.calls.set(callId(call), call)
    }
    return this.#advance(() => {
      for (const call of sends) this.#settle(call, {})
    })
  }

  takeAnswers(): [Entry, Outcome][] {
    return this.#answers.splice(0)
  }

  /** Drops what a replay has made the function do again, but for these answers. */
  forgetPast(answers: [Entry, Outcome][]): void {
    this.#answers = answers
    this.#reportedProgress = this.progress
    this.#unread.take(this.end !== undefined)
  }

  report(): Report {
    const report: Report = {
      calls: [...this.calls.values()],
      changed: this.#changed,
      met: this.#conditions.size === 0 ? undefined : this.#testConditions(),
      answers: this.#answers,
      mistakes: this.#unread.take(this.end !== undefined),
      progress: this.progress === this.#reportedProgress ? undefined : this.progress,
      end: this.end,
      handlers: this.handlers,
      runningHandlers: this.#runningHandlers,
      failedHandlers: this.#failedHandlers,
      hasLosers: this.races.losers.size > 0,
      hasReadNow: this.#hasReadNow,
      drawn: this.drawn,
    }
    this.calls.clear()
    this.#sends.length = 0
    this.#changed = []
    this.#answers = []
    this.#reportedProgress = this.progress
    return report
  }

  call(name: string, work: Work): Promise<unknown> {
    const { type } = work
    this.#checkAdvancing(`the ${type} '${name}'`)
    if (this.#phase === 'leaving') {
      const text = `The ${type} '${name}' is not run, as it is in a catch or finally around continueAsNew(), which ends the function at once. Call continueAsNew() after the try.`
      this.#unread.add({ text, level: 'event' })
      return new Promise(() => {})
    }
    if (usesVariables(work)) this.gate = this.#met
    if (this.calls.size === CALLS_MAX) throw this.#tooManyError(`the ${type} '${name}'`)
    const count = (this.#counts.get(`${type}\0${name}`) ?? 0) + 1
    this.#counts.set(`${type}\0${name}`, count)
    const call: Call = {
      ...work,
      name,
      count,
      hasLost: false,
      losses: this.#branchLosses ?? this.races.losses,
      after: this.#position,
      drawn: this.drawn,
    }
    let resolve: (value: unknown) => void = () => {}
    const promise = new CallPromise((its) => {
      resolve = its
    })
    const waits = waitsOf(promise)
    if (type === 'receive') waits.receive = waits
    waits.onChange = () => {
      if (!this.#promises.has(call)) return
      call.hasLost = waits.hasLost
      call.hasCallback = waits.hasCallback
      this.#changed.push(call)
      if (call.hasLost) this.#conditions.delete(call)
      else if (type === 'condition') this.#conditions.add(call)
    }
    this.calls.set(callId(call), call)
    this.#promises.set(call, [promise, resolve])
    if (type === 'condition') this.#conditions.add(call)
    if (type === 'send') this.#sends.push(call)
    this.stepCount++
    this.#unread.called(call)
    this.observer?.called(call)
    return promise
  }

  on(name: string, handle: (value: unknown) => unknown): void {
    this.#checkAdvancing(`on('${name}')`)
    this.handlers.set(name, { handle, count: this.handlers.get(name)?.count ?? 0 })
  }

  continueAsNew(next: Outcome): Promise<never> {
    this.#checkAdvancing('continueAsNew()')
    const left = new Promise<never>((_, reject) => {
      if (this.end === undefined) this.#leave = reject
    })
    left.catch(() => {})
    this.end ??= { next }
    return left
  }

  setProgress(progress: Outcome): void {
    this.progress = progress
    if (!this.#isAdvancing) this.onChange()
  }

  /** A replay skips the logger, so the logger gets the real globals, and what it throws is only a stray error. */
  log(write: () => unknown): void {
    if (this.isLive) void currentRaces.exit(async () => write())
  }

  get runningHandlers(): number {
    return this.#runningHandlers.size
  }

  get unendedHandlers(): ReadonlySet<Entry> {
    return this.#runningHandlers
  }

  /** A replay skips steps and the tests of conditions, so the values that follow would be others. */
  draw(method: keyof Draws): string {
    if (!this.#isAdvancing || currentRaces.getStore() !== this.races)
      throw invalid(
        `Call this.${method}() in the function, before the step or condition that uses it.`,
      )
    this.drawn = { random: 0, uuid: 0, ...this.drawn, [method]: (this.drawn?.[method] ?? 0) + 1 }
    const series = this.redrawnAfter.findLast((it) => it < this.#position)
    return series === undefined ? `${this.drawn[method]}` : `${this.drawn[method]} after ${series}`
  }

  readNow(): number {
    this.#hasReadNow = true
    return this.#now
  }

  /** Throws the error of a hold if the function has drawn a value that no replay would get again. */
  checkDraws(): void {
    if (this.#unrepeatable !== undefined)
      throw holdForDraw(this.#settings, this.#token, this.#unrepeatable)
  }

  #setGlobals({ token, hasStrictRules }: Origin): void {
    const now = (): number => this.readNow()
    const uuidKey = (): string => keyOf(token, `randomUUID ${this.draw('randomUUID')}`)
    const drawn = (call: string): void => {
      this.#unrepeatable ??= call
    }
    this.#clocks = hasStrictRules ? { date: now, wall: now, uptime: now } : { date: now }
    this.#globals = {
      ...this.#clocks,
      // Anew after each outcome, and not compared: a logger that draws more or less often moves no later number.
      random: () => fractionOf(keyOf(token, `math ${this.#position} ${++this.#randoms}`)),
      uuid(version) {
        if (version === 4) return uuidOf(uuidKey())
        return hasStrictRules && timedUuid(uuidOf(uuidKey()), now())
      },
      ...(hasStrictRules && { drawn }),
    }
  }

  get #isAdvancing(): boolean {
    return this.#phase !== 'suspended'
  }

  async #advance(resume: () => unknown): Promise<void> {
    const restores = [watchCombinators(), replaceSources()]
    const hadEnded = this.end !== undefined
    for (const call of this.#marked.splice(0))
      this.#changed.push(Object.assign(call, { hasLost: false }))
    this.#phase = 'advancing'
    this.races.replayed = this.#globals
    currentRaces.run(this.races, resume)
    await afterMicrotasks()
    const [running] =
      hadEnded || this.end === undefined || 'error' in this.end ? [] : this.#runningHandlers
    // Not while a handler runs, which could be the one that awaits it.
    if (this.#leave !== undefined && !hadEnded && running === undefined) {
      this.#phase = 'leaving'
      this.#leave(CONTINUED)
      await afterMicrotasks()
    }
    this.#phase = 'suspended'
    this.races.replayed = undefined
    for (const restore of restores) restore()
    for (const mistake of this.observer?.suspended() ?? []) this.#unread.add(mistake)
    if (running === undefined) return
    const text = `The function has ended while its handler '${running.name}' was running, so its result or next input lacks what that handler does afterwards. First await this.condition('idle', () => this.runningHandlers === 0).`
    this.#unread.add({ text, level: 'event' })
  }

  #settle(call: Call, outcome: Outcome): void {
    const [promise, resolve] = this.#promises.get(call) ?? []
    this.#promises.delete(call)
    this.#conditions.delete(call)
    if (promise !== undefined) waitsOf(promise).hasOutcome = true
    // The function may await it only after something else.
    if (promise !== undefined && 'error' in outcome) void observe(promise, undefined, () => {})
    const isMet = (): boolean => unwrap(outcome) === true
    resolve?.(Promise.resolve(outcome).then(call.type === 'condition' ? isMet : unwrap))
  }

  async #handle(entry: Entry, outcome: Outcome): Promise<void> {
    const handler = this.handlers.get(entry.name)
    if (handler === undefined) return
    handler.count++
    this.stepCount++
    this.#runningHandlers.add(entry)
    let answer: Outcome
    try {
      let value = handler.handle(unwrap(outcome))
      // Or the function could change a handler's result before it is copied.
      if (isThenable(value)) value = await value
      const isAsk = entry.request !== undefined
      answer = isAsk ? copyOf(storedValue(value, `The answer to '${entry.name}'`)) : {}
    } catch (error) {
      answer = thrownOutcome(error)
      if (entry.request === undefined) this.races.errors.set(new Waits(), error)
    }
    if (!this.#isAdvancing) return this.#stray(`has ended the handler '${entry.name}'`)
    this.#runningHandlers.delete(entry)
    this.#answers.push([entry, answer])
    if ('error' in answer && entry.request === undefined) this.#failedHandlers.set(entry, answer)
  }

  /** The tests get the function's time. They get real chance, since a replay skips them. */
  #testConditions(): [Call, Outcome] | undefined {
    const restore = replaceSources()
    this.races.replayed = this.#clocks
    const met = currentRaces.run(this.races, () => this.#metCondition())
    this.races.replayed = undefined
    restore()
    return met
  }

  #metCondition(): [Call, Outcome] | undefined {
    for (const call of this.#conditions) {
      try {
        const isMet = call.type === 'condition' && call.isMet?.()
        if (isThenable(isMet)) throw invalid(`The test of the condition '${call.name}' is async.`)
        if (isMet) return [call, { value: true }]
      } catch (error) {
        return [call, thrownOutcome(error)]
      }
    }
    return undefined
  }

  #checkAdvancing(what: string): void {
    if (this.#isAdvancing) return
    this.#stray(`has called ${what} within a step, or`)
    throw invalid(`The function has called ${what} within a step, or after another await.`)
  }

  #stray(what: string): void {
    if (this.strayed !== undefined || this.end !== undefined) return
    this.strayed = what
    this.onChange()
  }

  /** The calls are dropped, so that those of a `catch` are not refused with them. */
  #tooManyError(what: string): ActorError {
    const text = `The function has made ${CALLS_MAX} calls without awaiting any, the last being ${what}, so none of them is made. Does a loop lack an await? ${LIMITS}`
    for (const call of this.calls.values()) {
      this.#promises.delete(call)
      this.#conditions.delete(call)
    }
    this.calls.clear()
    this.#unread.add({ text, level: 'event' })
    return new ActorError('ACTOR_OVERLOADED', text)
  }
}
