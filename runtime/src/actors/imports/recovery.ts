// Brings actors back whose worker thread cannot import their module. It runs on the main thread, and knows the state of
// each definition on each worker:
//
//   importing ──▶ loaded ──its thread dies──▶ importing
//      │ └──no end in time──▶ overdue ──▶ loaded, failed
//      ├──it throws──▶ failed
//      └──its thread dies of an error──▶ withheld: the next thread does not import it, and so serves its other actors
//
//   failed, overdue ──its thread dies, or is replaced after a good trial──▶ withheld ──a good trial──▶ importing
//   failed, on a thread with only other actors ──a spawn──▶ importing, on the same thread
//
// Trials are made on threads of their own, with growing pauses, for as long as an actor or a watcher needs the module.

import { exponentialBackoffMs, type Millis } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/io-node/errors'
import type { ActorDoors, DoorTimer } from '../../actor-doors.ts'
import { queueMicrotask } from '../../core/ticks.ts'
import { ActorError } from '../../errors.ts'
import type { ActorEvent } from '../api/events.ts'
import { codeOf } from '../values/thrown.ts'
import { SETTLE_MS, type Source, sourceKey } from './source.ts'
import { fatalImportError, overdueError, type Trial } from './trial.ts'

/** What the recovery uses of the worker threads. */
export interface RecoveryHost {
  readonly doors: ActorDoors
  /** After this time an import is overdue. It is also the first limit of a trial. */
  readonly patienceMs: Millis
  /** The limit of a trial doubles each time that it is reached, up to this. */
  readonly limitMs: Millis
  /** The ids of the actors with this definition that a restart of the worker brings back. */
  idsOn(worker: number, source: Source): string[]
  isEmpty(worker: number): boolean
  /** Whether something else than an import may be what delays it. */
  isDelayed(worker: number): boolean
  tryImport(sources: readonly Source[], limitMs: Millis, signal: AbortSignal): Promise<Trial>
  import(worker: number, source: Source): void
  /** Has the actors that wait for the definition refuse their messages. */
  refuse(worker: number, source: Source, error: unknown): void
  /** Resolves when the thread has ended. */
  replace(worker: number): Promise<void>
  report(event: ActorEvent): void
}

/** Keeps the trials of a definition going, also while it has no actors. */
export interface ImportWatch {
  /** Whether some worker thread has the definition. */
  isLoaded(): boolean
  /** Resolves when some worker thread has the definition or none is known to lack it, or the watch has ended. */
  loadable(): Promise<void>
  end(): void
}

/** Gets the ids of the actors that cannot start, at each failure. */
export type ImportListener = (ids: readonly string[]) => void

type Failure = { readonly is: 'overdue' | 'failed' | 'withheld'; readonly error: unknown }
type State = { readonly is: 'importing' } | { readonly is: 'loaded'; readonly at: Millis } | Failure

interface Import {
  readonly worker: number
  readonly source: Source
  state: State
  /** Set while it is 'importing'. */
  timer?: DoorTimer
  /** How many threads in a row have died just after it had loaded. */
  earlyDeaths: number
  overdueTrials: number
}

type FailedImport = Import & { readonly state: Failure }

const PAUSE_MS_MIN = 250
const PAUSE_MS_MAX = 10_000
/** A message that ends its thread does so twice before it is refused (`fatal-calls.ts`). */
const EARLY_DEATHS_MAX = 3

/** The imports of one system's worker threads. */
export class ImportRecovery {
  readonly #host: RecoveryHost
  readonly #imports = new Map<string, Import>()
  readonly #watchers = new Set<{ readonly key: string; readonly listener: ImportListener }>()
  /** Each ends a wait if its condition holds. */
  readonly #waits = new Set<() => void>()
  readonly #trials = new Set<Promise<Trial>>()
  /** The modules that are tried again and again. */
  readonly #recovering = new Set<string>()
  readonly #attempts = new Map<string, Promise<void>>()
  /** By definition, the imports that are repeated on the threads on which they have failed. */
  readonly #repeats = new Map<string, Promise<void>>()
  readonly #closed = new AbortController()
  /** Until the first failure, a spawn need not look at the imports. */
  #hasHadFailure = false

  constructor(host: RecoveryHost) {
    this.#host = host
  }

  began(worker: number, source: Source): void {
    this.#set(this.#importOf(worker, source), { is: 'importing' })
  }

  loaded(worker: number, source: Source): void {
    const it = this.#importOf(worker, source)
    it.overdueTrials = 0
    this.#set(it, { is: 'loaded', at: this.#host.doors.clock.now() })
  }

  failed(worker: number, source: Source, error: unknown): void {
    this.#set(this.#importOf(worker, source), { is: 'failed', error })
  }

  /** `cause` is undefined if no import can have ended the thread. */
  died(worker: number, cause: string | undefined): void {
    for (const [key, it] of this.#imports) {
      if (it.worker !== worker) continue
      const { state, source } = it
      if (state.is === 'loaded') {
        const isEarly = cause !== undefined && this.#host.doors.clock.now() - state.at < SETTLE_MS
        it.earlyDeaths = isEarly ? it.earlyDeaths + 1 : 0
      }
      if ('error' in state) this.#set(it, { is: 'withheld', error: state.error })
      else if (
        cause !== undefined &&
        (state.is === 'importing' || it.earlyDeaths >= EARLY_DEATHS_MAX)
      )
        this.#set(it, { is: 'withheld', error: fatalImportError(source.module, cause) })
      else if (this.#host.idsOn(worker, source).length > 0) this.#set(it, { is: 'importing' })
      else {
        it.timer?.cancel()
        this.#imports.delete(key)
        // A watcher may now need a thread on which the import has failed.
        queueMicrotask(() => void this.#recover(source.module))
      }
    }
    this.#endWaits()
  }

  /** A pool's thread has ended, and no other follows for now. */
  forget(worker: number): void {
    for (const [key, it] of this.#imports) {
      if (it.worker !== worker) continue
      it.timer?.cancel()
      this.#imports.delete(key)
    }
    this.#endWaits()
  }

  /** A thread whose last actor has ended can be replaced at no cost, so a watcher's trials go on. */
  actorEnded(worker: number): void {
    if (!this.#host.isEmpty(worker)) return
    for (const it of this.#imports.values())
      if (it.worker === worker && it.state.is === 'failed')
        queueMicrotask(() => void this.#recover(it.source.module))
  }

  /** What a thread that starts now is to import. */
  dueOn(worker: number): Source[] {
    return [...this.#imports.values()]
      .filter((it) => it.worker === worker && ['importing', 'overdue'].includes(it.state.is))
      .map(({ source }) => source)
  }

  /** Throws if the worker must not import the definition now. */
  checkAllowed(worker: number, source: Source): void {
    if (!this.#hasHadFailure) return
    const state = this.#imports.get(importKey(worker, source))?.state
    if (state?.is === 'withheld') throw state.error
  }

  /** Before a spawn: tries the imports again that have failed, in ways that cost no actor its state. */
  retry(source: Source): Promise<unknown> | undefined {
    if (!this.#hasHadFailure) return undefined
    const isDue = this.#failuresOf(source.module).some((it) => this.#isFree(it))
    const repeated = this.#repeat(source)
    return isDue ? Promise.all([this.#attempt(source.module), repeated]) : repeated
  }

  isLoaded(source: Source): boolean {
    return this.#importsBy(source).some(({ state }) => state.is === 'loaded')
  }

  /** False during an attempt: a thread may have died of something else than the import that it was making. */
  hasFailed(worker: number, source: Source): boolean {
    if (this.#attempts.has(source.module)) return false
    const state = this.#imports.get(importKey(worker, source))?.state
    return state?.is === 'failed' || state?.is === 'withheld'
  }

  /**
   * The workers for a new actor: after a failure, those that have not failed. Those that have the definition come
   * first during an attempt, and for a watcher, which moves its actors away from a failure.
   */
  suitable(workers: readonly number[], source: Source): readonly number[] {
    if (!this.#hasHadFailure) return workers
    const imports = this.#importsBy(source).filter(({ worker }) => workers.includes(worker))
    const isRepeated = this.#repeats.has(sourceKey(source))
    const failed = imports
      .filter(({ state }) => 'error' in state || (isRepeated && state.is === 'importing'))
      .map(({ worker }) => worker)
    const isTried = this.#attempts.has(source.module)
    if (failed.length === 0 && !isTried) return workers
    const loaded = imports.filter(({ state }) => state.is === 'loaded').map(({ worker }) => worker)
    const others = workers.filter((it) => !failed.includes(it))
    const isWatched = [...this.#watchers].some(({ key }) => key === sourceKey(source))
    return [isTried || isWatched ? loaded : [], others].find((it) => it.length > 0) ?? workers
  }

  watch(source: Source, listener: ImportListener): ImportWatch {
    const watcher = { key: sourceKey(source), listener }
    this.#watchers.add(watcher)
    queueMicrotask(() => void this.#recover(source.module))
    const isLoaded = (): boolean => this.isLoaded(source)
    return {
      isLoaded,
      loadable: () =>
        this.#until(
          () => !this.#watchers.has(watcher) || isLoaded() || this.#importsBy(source).length === 0,
        ),
      end: () => {
        this.#watchers.delete(watcher)
        this.#endWaits()
      },
    }
  }

  /** Resolves when the threads of the trials have ended. */
  async close(): Promise<void> {
    this.#closed.abort()
    for (const { timer } of this.#imports.values()) timer?.cancel()
    this.#endWaits()
    await Promise.allSettled(this.#trials)
  }

  #importOf(worker: number, source: Source): Import {
    const key = importKey(worker, source)
    const counts = { earlyDeaths: 0, overdueTrials: 0 }
    const it = this.#imports.get(key) ?? { worker, source, state: { is: 'importing' }, ...counts }
    this.#imports.set(key, it)
    return it
  }

  #set(it: Import, state: State): void {
    if (this.#closed.signal.aborted) return
    it.timer?.cancel()
    it.state = state
    this.#hasHadFailure ||= 'error' in state
    const { doors, patienceMs } = this.#host
    if (state.is === 'importing') it.timer = doors.timer(patienceMs, () => this.#late(it)).unref()
    // The thread of a withheld module may have died of something else, which a trial will show.
    if (state.is === 'failed' || state.is === 'overdue') this.#tellWatchers(it)
    if ('error' in state) queueMicrotask(() => void this.#recover(it.source.module))
    this.#endWaits()
  }

  #late(it: Import): void {
    const isDelayed = this.#host.isDelayed(it.worker)
    if (it.state.is !== 'importing') return
    const error = overdueError(it.source.module, this.#host.patienceMs)
    this.#set(it, isDelayed ? it.state : { is: 'overdue', error })
  }

  #tellWatchers({ worker, source }: Import): void {
    for (const { key, listener } of [...this.#watchers])
      if (key === sourceKey(source)) listener(this.#host.idsOn(worker, source))
  }

  #importsOf(module: string): Import[] {
    return [...this.#imports.values()].filter(({ source }) => source.module === module)
  }

  #importsBy(source: Source): Import[] {
    return this.#importsOf(source.module).filter((it) => sourceKey(it.source) === sourceKey(source))
  }

  #failuresOf(module: string): FailedImport[] {
    return this.#importsOf(module).filter((it): it is FailedImport => 'error' in it.state)
  }

  /** A watcher can do with another thread's definition, so other actors are then not restarted for it. */
  #isNeeded(it: Import): boolean {
    const { worker, source } = it
    if (this.#host.idsOn(worker, source).length > 0) return true
    const isWatched = [...this.#watchers].some(({ key }) => key === sourceKey(source))
    return isWatched && (this.#isFree(it) || !this.isLoaded(source))
  }

  /** Whether it can be imported again at no cost to other actors. */
  #isFree({ state, worker }: Import): boolean {
    return state.is === 'withheld' || (state.is === 'failed' && this.#host.isEmpty(worker))
  }

  /** For the threads that no trial will replace. Resolves when each has loaded the definition, or failed again. */
  #repeat(source: Source): Promise<void> | undefined {
    const key = sourceKey(source)
    const due = this.#importsBy(source).filter(
      (it) => it.state.is === 'failed' && !this.#isFree(it) && !this.#isNeeded(it),
    )
    if (due.length === 0 || this.#repeats.has(key)) return this.#repeats.get(key)
    for (const it of due) {
      this.#set(it, { is: 'importing' })
      this.#host.import(it.worker, source)
    }
    const isOver = (): boolean =>
      this.#importsBy(source).every((it) => !due.includes(it) || it.state.is !== 'importing')
    const repeated = this.#until(isOver).finally(() => this.#repeats.delete(key))
    this.#repeats.set(key, repeated)
    return repeated
  }

  async #recover(module: string): Promise<void> {
    if (this.#recovering.has(module)) return
    this.#recovering.add(module)
    const needed = (): FailedImport[] =>
      this.#closed.signal.aborted ? [] : this.#failuresOf(module).filter((it) => this.#isNeeded(it))
    const isSuspicion =
      needed().length > 0 && needed().every(({ state }) => state.is === 'withheld')
    if (isSuspicion) await this.#attempt(module)
    for (let attempts = 1; needed().length > 0; attempts++) {
      const pauseMs = exponentialBackoffMs(PAUSE_MS_MIN, attempts - 1, PAUSE_MS_MAX)
      for (const it of new Map(needed().map((its) => [its.source.name, its])).values())
        this.#host.report(failureEvent(it, attempts, pauseMs))
      for (const it of needed()) this.#tellWatchers(it)
      await this.#until(() => this.#failuresOf(module).length === 0, pauseMs)
      if (needed().length > 0) await this.#attempt(module)
    }
    this.#recovering.delete(module)
  }

  /** One at a time for each module. Resolves when the workers that it has led to import have done so, or failed. */
  #attempt(module: string): Promise<void> {
    const attempt =
      this.#attempts.get(module) ?? this.#try(module).finally(() => this.#attempts.delete(module))
    this.#attempts.set(module, attempt)
    return attempt
  }

  async #try(module: string): Promise<void> {
    const host = this.#host
    const { signal } = this.#closed
    const due = (): FailedImport[] =>
      signal.aborted
        ? []
        : this.#failuresOf(module).filter((it) => this.#isNeeded(it) || this.#isFree(it))
    // A definition that nothing needs may be one that the module does not export.
    const needed = due().filter((it) => this.#isNeeded(it))
    const tried = needed.length > 0 ? needed : due()
    if (tried.length === 0) return
    const doublings = Math.max(...tried.map((it) => it.overdueTrials))
    const limitMs = exponentialBackoffMs(host.patienceMs, doublings, host.limitMs)
    const sources = tried.map(({ source }) => source)
    const running = host.tryImport(sources, limitMs, signal)
    this.#trials.add(running)
    const trial = await running
    this.#trials.delete(running)
    const left = due().filter((it) => tried.includes(it))
    if (trial.outcome === 'loaded' || mayBeOfOldThread(trial.error, left))
      await this.#reimport(left)
    else for (const it of left) this.#trialFailed(it, trial)
    await this.#until(() => this.#importsOf(module).every(({ state }) => state.is !== 'importing'))
  }

  #trialFailed(it: Import, { outcome, error }: Extract<Trial, { error: unknown }>): void {
    if (outcome === 'overdue') it.overdueTrials++
    // An overdue import may yet end, so its messages still wait.
    if (it.state.is === 'withheld') this.#host.refuse(it.worker, it.source, error)
    if ('error' in it.state) it.state = { is: it.state.is, error }
  }

  async #reimport(failures: readonly FailedImport[]): Promise<void> {
    const stale = failures.filter(({ state }) => state.is !== 'withheld')
    // Otherwise the waiting messages would end with the thread, and their outcome would be unknown.
    for (const { worker, source, state } of stale) this.#host.refuse(worker, source, state.error)
    await Promise.all(
      [...new Set(stale.map(({ worker }) => worker))].map((it) => this.#host.replace(it)),
    )
    for (const it of failures) {
      if (it.state.is !== 'withheld' || this.#closed.signal.aborted) continue
      this.#set(it, { is: 'importing' })
      this.#host.import(it.worker, it.source)
    }
  }

  /** Also resolves when the system closes, or after `limitMs`. */
  #until(isMet: () => boolean, limitMs?: Millis): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        timer?.cancel()
        this.#waits.delete(check)
        resolve()
      }
      const check = (): void => (this.#closed.signal.aborted || isMet() ? end() : undefined)
      const timer = limitMs === undefined ? undefined : this.#host.doors.timer(limitMs, end)
      this.#waits.add(check)
      check()
    })
  }

  #endWaits(): void {
    for (const check of [...this.#waits]) check()
  }
}

function failureEvent(
  { source, state }: FailedImport,
  attempts: number,
  pauseMs: Millis,
): ActorEvent {
  const text = `Attempt ${attempts} has failed, and the next follows in ${pauseMs} ms. ${messageOf(state.error)}`
  const error = new ActorError('ACTOR_NOT_LOADABLE', text, { cause: Object(state.error).cause })
  return {
    type: 'actorFailed',
    name: source.name,
    id: 'module',
    handler: 'import',
    error,
    isAsk: false,
  }
}

function importKey(worker: number, source: Source): string {
  return `${worker} ${sourceKey(source)}`
}

/** An import that has failed halfway may still listen on the port that the trial has found in use. */
function mayBeOfOldThread(error: unknown, failures: readonly Import[]): boolean {
  const isInUse = codeOf(Object(error).cause) === 'EADDRINUSE'
  return isInUse && failures.some(({ state }) => state.is !== 'withheld')
}
