// The phase of one actor, and all that changes with it. No other file changes either: `starting.ts`, `handling.ts` and
// `stopping.ts` do the work of a transition, and name it here.
//
//                               ┌── a message ──▶ running ──▶ waiting (for an async handler) ─┐
//   loading ─▶ new ─▶ starting ─▶ idle ◀─────────────┴────────────────────────────────────────┘
//     ▲ ▼       ▲                  └─▶ stopping ─▶ gone
//  unloadable   └── ended ◀── a failure, in any phase with an instance
import { assert } from '@actorlog/assert'
import type { StopReason } from '../api/stop-reason.ts'
import type { AnyDefinition } from '../definitions/definition.ts'
import type { Instance } from './instance.ts'

type Phase =
  | 'loading'
  | 'unloadable'
  | 'new'
  | 'starting'
  | 'idle'
  | 'running'
  | 'waiting'
  | 'ended'
  | 'stopping'
  | 'gone'

/** Told the outcome of an actor's first start. */
export interface FirstStart {
  resolve(): void
  reject(error: unknown): void
}

/** The transitions of an actor. Each asserts the phase that it comes from. */
export class Lifecycle {
  #phase: Phase = 'loading'
  #definition: AnyDefinition | undefined
  #instance: Instance | undefined
  #lastReason: StopReason | undefined
  #cleanup: Promise<unknown> | undefined
  #childrenEnded: Promise<unknown> | undefined
  #orphansEnded: Promise<unknown> | undefined
  #isStopRequested = false
  #firstStart: FirstStart | undefined
  #onGone: (() => void)[] | undefined

  constructor(firstStart: FirstStart | undefined) {
    this.#firstStart = firstStart
  }

  get phase(): Phase {
    return this.#phase
  }

  get definition(): AnyDefinition | undefined {
    return this.#definition
  }

  get instance(): Instance | undefined {
    return this.#instance
  }

  /** Why its last instance has ended. */
  get lastReason(): StopReason | undefined {
    return this.#lastReason
  }

  /** The latest call of the hook `stop`. The next instance waits for it. */
  get cleanup(): Promise<unknown> | undefined {
    return this.#cleanup
  }

  /** Resolves when the descendants on other threads have ended with its last instance. */
  get childrenEnded(): Promise<unknown> | undefined {
    return this.#childrenEnded
  }

  /** The same for the descendants of the children that have stopped at once. Undefined when all have ended. */
  get orphansEnded(): Promise<unknown> | undefined {
    return this.#orphansEnded
  }

  /** Whether it stops after the current message. */
  get isStopRequested(): boolean {
    return this.#isStopRequested
  }

  /** Set while a spawn waits. If that start fails, the actor stops instead of being supervised. */
  get firstStart(): FirstStart | undefined {
    return this.#firstStart
  }

  // ---- towards an instance ----

  /** Its module is imported again, so messages wait. */
  awaitDefinition(): void {
    if (this.#phase === 'unloadable') this.#phase = 'loading'
  }

  protected toUnloadable(): void {
    assert(this.#definition === undefined, 'an actor keeps its definition')
    this.#phase = 'unloadable'
  }

  protected toNew(definition: AnyDefinition): void {
    assert(this.#instance === undefined, 'an actor has one instance at a time')
    this.#definition = definition
    this.#phase = 'new'
  }

  toStarting(instance: Instance): void {
    assert(this.#phase === 'new', 'only a new actor starts')
    this.#instance = instance
    this.#phase = 'starting'
  }

  protected toStarted(): void {
    assert(this.#phase === 'starting', 'an instance starts once')
    this.#phase = 'idle'
    this.#firstStart?.resolve()
    this.#firstStart = undefined
  }

  /** Its last instance has ended with its thread. */
  noteThreadDeath(): void {
    this.#lastReason ??= { type: 'worker-died' }
  }

  // ---- messages ----

  protected toRunning(): void {
    assert(this.#phase === 'idle' || this.#phase === 'waiting', 'a turn begins between handlers')
    this.#phase = 'running'
  }

  toWaiting(): void {
    assert(this.#phase === 'running', 'a handler begins within a turn')
    this.#phase = 'waiting'
  }

  protected toIdle(): void {
    assert(this.#phase === 'running', 'only a turn ends')
    this.#phase = 'idle'
  }

  // ---- towards the end ----

  requestStop(): void {
    this.#isStopRequested = true
  }

  toStopping(): void {
    assert(this.#phase === 'running', 'an orderly stop takes a turn')
    this.#phase = 'stopping'
  }

  /** The hook `stop` has been called. */
  noteCleanup(cleanup: Promise<unknown> | undefined): void {
    this.#cleanup = cleanup
  }

  /** The next instance waits for this too. */
  holdNextStart(until: Promise<unknown> | undefined): void {
    if (until !== undefined) this.#cleanup = Promise.all([this.#cleanup, until])
  }

  noteChildrenEnding(ended: Promise<unknown> | undefined): void {
    this.#childrenEnded = ended
  }

  noteOrphansEnding(ended: Promise<unknown>): void {
    const all: Promise<unknown> = Promise.all([this.#orphansEnded, ended]).then(() => {
      if (this.#orphansEnded === all) this.#orphansEnded = undefined
    })
    this.#orphansEnded = all
  }

  /** The instance is over. An actor that is gone stays gone. */
  toEnded(reason: StopReason): void {
    assert(this.#instance !== undefined, 'an instance ends once')
    this.#lastReason = reason
    this.#instance = undefined
    if (this.#phase !== 'gone') this.#phase = 'ended'
  }

  /** Returns the listeners of `onGone`, which are due once the actor's messages are dropped. */
  toGone(): readonly (() => void)[] {
    assert(this.#phase !== 'gone', 'an actor stops once')
    this.#phase = 'gone'
    return this.#onGone ?? []
  }

  onGone(listener: () => void): void {
    this.#onGone = [...(this.#onGone ?? []), listener]
  }
}
