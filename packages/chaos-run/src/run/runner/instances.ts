// The processes of the application: starts, kills, pauses and restarts them, and records each of those. A slot is the
// place of one process; each start in it is a new instance.

import type { Aim } from '@actorlog/chaos/plan'
import type { Removal } from '@actorlog/chaos/world'
import type { Peer } from '@actorlog/io-interfaces'
import { seconds } from '@actorlog/io-interfaces/wording'
import type { Origin, RunEvent } from '../../tap/events.ts'
import { aimClause } from '../faults/aim.ts'
import type { ApplicationProcess, ProcessEvents, ProcessExit } from './application-world.ts'
import type { RunnerContext } from './context.ts'
import { expire } from './group-members.ts'
import { expectKilled } from './survived-kill.ts'

/** So that an application which fails at once does not take a whole core. */
const RESTART_MS = 500
/** The last request of a process is handled before its members are removed. */
const LAST_REQUEST_MS = 250
/** One of several instances may have no partition, and never get to work. */
const IDLE_MS = 10_000

/** One start of a process. */
export interface Instance {
  /** Counts the starts of all slots, from 1. */
  readonly number: number
  readonly slot: number
  readonly process: ApplicationProcess
  readonly startedAtMs: number
  /** It has sent or received records. */
  isAtWork: boolean
}

/** How the processes are supervised. */
export interface Supervision {
  /** That of an entry of `applications`. */
  readonly name?: string | undefined
  readonly slots: number
  /** The slots run the same program, so events say which one they are about. */
  readonly isReplicated?: boolean
  /** Whether a process that has ended by itself is started again. */
  restarts(exit: ProcessExit, slot: number): boolean
  /** Called when one has failed, and is not. */
  failed?(): void
}

/** The processes of one run. */
export class Instances {
  /** How the application ended by itself: a process has failed for good, or all have ended. */
  exit: ProcessExit | undefined
  /** How long the last instance took to get to work. */
  startMs = 0
  /** Awaited after a crash, before another instance takes over. */
  whileDown: () => Promise<unknown> = async () => {}
  readonly #context: RunnerContext
  readonly #supervision: Supervision
  readonly #running = new Set<Instance>()
  readonly #restarts = new Set<Promise<void>>()
  /** Each ends when what an ended process had left in the cluster is removed. */
  readonly #removals = new Set<Promise<unknown>>()
  /** No process starts before its end. */
  #downtime: Promise<unknown> | undefined
  /** They have had their SIGTERM in a deployment. */
  readonly #leaving = new Set<Instance>()
  readonly #exitListeners = new Set<(instance: number) => void>()
  /** The instances that were asked to stop. */
  readonly #asked = new Set<number>()
  /** While the listeners are told of an exit. */
  #exiting: ProcessExit | undefined
  /** By slot, the number of its last start. */
  readonly #lastStarts: number[] = []
  #starts = 0
  #isStopped = false

  constructor(context: RunnerContext, supervision: Supervision) {
    this.#context = context
    this.#supervision = supervision
    context.history.tap.instanceOf = (peer, slot) => this.#numberOf(peer, slot)
    context.history.tap.isRunning = (number) => this.running.some((each) => each.number === number)
    context.history.onAim((_, { instance }) => this.worked(instance))
  }

  /** This instance, or any, has shown that it is at work. */
  worked(instance: number | undefined): void {
    for (const each of this.#running) {
      if (each.isAtWork || (instance ?? each.number) !== each.number) continue
      each.isAtWork = true
      this.startMs = this.#context.world.nowMs - each.startedAtMs
    }
  }

  get slots(): number {
    return this.#supervision.slots
  }

  get running(): readonly Instance[] {
    return [...this.#running]
  }

  /** Those that run, and those that are shutting down for a deployment. */
  get alive(): readonly Instance[] {
    return [...this.#running, ...this.#leaving]
  }

  /** A process waits for its restart. */
  get isRestarting(): boolean {
    return this.#restarts.size > 0
  }

  get isAtWork(): boolean {
    const { running } = this
    const isStarting = ({ isAtWork, startedAtMs }: Instance): boolean =>
      !isAtWork && this.#context.world.nowMs - startedAtMs < IDLE_MS
    return (
      !this.isRestarting && running.some(({ isAtWork }) => isAtWork) && !running.some(isStarting)
    )
  }

  /** The instance that was started last in a slot; it may be shutting down, or have ended. */
  lastIn(slot: number): number | undefined {
    return this.#lastStarts[slot]
  }

  /** False if the instance of this connection has ended. For a pause, the world looks up and keeps its process. */
  locate({ instance, peer }: Origin, isPause: boolean): boolean {
    const own = this.running.filter(({ number }) => (instance ?? number) === number)
    if (isPause && peer !== undefined) for (const { process } of own) process.owns(peer)
    return own.length > 0
  }

  /** Calls `listener` when one ends by itself. If the listener crashes it, the end counts as that crash. */
  onExit(listener: (instance: number) => void): Removal {
    this.#exitListeners.add(listener)
    return () => this.#exitListeners.delete(listener)
  }

  /** Rejects if a process cannot be started. */
  async start(): Promise<void> {
    const slots = Array.from({ length: this.#supervision.slots }, (_, slot) => this.#start(slot))
    for (const result of await Promise.allSettled(slots))
      if (result.status === 'rejected') throw result.reason
  }

  /** Kills it at once, and starts the next after `downMs`. */
  crash(
    instance: Instance,
    {
      window,
      text = aimClause(window),
      heldSinceMs,
      accepted,
    }: {
      window?: Aim | undefined
      text?: string
      heldSinceMs?: number | undefined
      accepted?: string
    },
    downMs: number,
  ): void {
    // Noted first, since the signal to a container takes time, and the fault belongs to the request just before it.
    this.#note(instance.slot, {
      type: 'crashed',
      text,
      instance: instance.number,
      ...(window && { window }),
      ...(accepted && { accepted }),
      ...(heldSinceMs !== undefined && { heldSinceMs }),
      ...(this.#exiting && { exit: this.#exiting.text }),
    })
    const { process, number } = instance
    const connections = process.killed && this.#context.history.tap.connectionsOf(number)
    const ended = process.kill().then(async () => {
      const killed = process.killed?.()
      if (connections && killed !== 'application')
        await expectKilled(this.#context, {
          connections,
          hitEngineClient: killed === 'engine-client',
          isAlone: () => this.alive.length === 0,
        })
      return this.whileDown()
    })
    this.#running.delete(instance)
    if (this.#exiting?.isFailure) this.#provoked(this.#exiting, text)
    this.#restart(instance, ended, downMs)
  }

  pause(
    { process, number, slot }: Instance,
    window: Aim | undefined,
    ms: number,
    peer?: Peer,
  ): void {
    const text = pauseText(ms, window)
    this.#note(slot, {
      type: 'paused',
      text,
      instance: number,
      forMs: ms,
      ...(window && { window }),
    })
    process.pause(ms, peer)
  }

  /** Ends its pause before the time. */
  resume({ process, number }: Instance): void {
    const { history, world } = this.#context
    process.resume?.()
    const at = history.events.findLastIndex((it) => it.type === 'paused' && it.instance === number)
    const pause = history.events[at]
    if (pause?.type !== 'paused') return
    const forMs = world.nowMs - pause.atMs
    history.events[at] = { ...pause, forMs, text: pauseText(forMs, pause.window) }
  }

  /** Sends it SIGTERM, and starts the next when it has ended; resolves at that end. */
  async replace(
    instance: Instance,
    text: string,
    graceMs: number,
    heldSinceMs?: number,
  ): Promise<void> {
    const { process, number } = instance
    this.#running.delete(instance)
    this.#leaving.add(instance)
    this.#asked.add(number)
    this.#note(instance.slot, {
      type: 'terminated',
      text,
      instance: number,
      ...(heldSinceMs !== undefined && { heldSinceMs }),
    })
    const ended = process.stop(graceMs)
    this.#restart(instance, ended, 0)
    await ended
    this.#leaving.delete(instance)
  }

  /** Does `work` when the members of the ended processes have left their groups, and before the next ones start. */
  async beforeRestart(work: () => Promise<void>): Promise<void> {
    const done = Promise.all(this.#removals).then(work)
    this.#downtime = Promise.allSettled([done])
    await done.finally(() => {
      this.#downtime = undefined
    })
  }

  /** Ends pauses, and waits for the restarts that are under way. */
  async recover(): Promise<void> {
    for (const { process } of this.#running) process.resume?.()
    await this.restarted()
  }

  async restarted(): Promise<void> {
    await Promise.all(this.#restarts)
  }

  /** Asks all to stop, so that they can flush and commit; kills those that do not. Idempotent. */
  async stop(graceMs: number): Promise<void> {
    this.#isStopped = true
    if (this.#context.waits.isOver) for (const { process } of this.#leaving) void process.kill()
    await this.recover()
    const { running } = this
    this.#running.clear()
    const { history, world } = this.#context
    const killed = world.missingSignals?.SIGTERM
    const subject = this.#supervision.name
    if (running.length > 0)
      history.note({ type: 'stopped', ...(killed && { killed }), ...(subject && { subject }) })
    if (!killed) for (const { number } of running) this.#asked.add(number)
    await Promise.all(running.map(({ process }) => process.stop(graceMs)))
  }

  /** Ends what the last processes have left open. */
  async expire(): Promise<void> {
    await expire(this.#context, () => true)
  }

  #note(slot: number, event: RunEvent): void {
    // As in the variable ACTORLOG_INSTANCE, which stays the same over restarts.
    const { isReplicated, name } = this.#supervision
    const subject = isReplicated ? `instance ${slot + 1}${name ? ` of ${name}` : ''}` : name
    this.#context.note(subject === undefined ? event : { ...event, subject })
  }

  #provoked({ text, output }: ProcessExit, when: string): void {
    const { history, world } = this.#context
    history.provokedExits.push({ atMs: world.nowMs, text: `${text} ${when}`, output })
  }

  #numberOf(peer: Peer, slot: number | undefined): number | undefined {
    if (slot !== undefined) return this.lastIn(slot)
    if (this.#supervision.slots === 1) return this.#starts
    return this.running.find(({ process }) => process.owns(peer))?.number
  }

  async #start(slot: number): Promise<void> {
    const number = ++this.#starts
    this.#lastStarts[slot] = number
    const own = (): Instance | undefined => this.running.find((each) => each.number === number)
    const events: ProcessEvents = {
      exited: (exit) => {
        if (this.#asked.delete(number) && exit.isCrash) this.#provoked(exit, 'after SIGTERM')
        this.#exited(own(), exit)
      },
      printed: (line) => this.#context.history.printed(number, line),
      killed: (downMs) => {
        const instance = own()
        if (instance !== undefined) this.crash(instance, {}, downMs)
      },
    }
    const process = await this.#context.world.launch(slot, events, this.#supervision.name)
    this.#running.add({
      number,
      slot,
      process,
      startedAtMs: this.#context.world.nowMs,
      isAtWork: false,
    })
    this.#note(slot, { type: 'started', instance: number })
  }

  #exited(instance: Instance | undefined, exit: ProcessExit): void {
    if (instance === undefined) return
    this.#exiting = exit
    for (const listener of this.#exitListeners) listener(instance.number)
    this.#exiting = undefined
    if (!this.#running.delete(instance)) return
    const isLast = this.#running.size === 0 && !this.isRestarting
    const restarts = this.#supervision.restarts(exit, instance.slot)
    if (exit.isFailure || isLast)
      this.#note(instance.slot, { type: 'exited', ...exit, instance: instance.number, restarts })
    if (restarts) return this.#restart(instance, undefined, RESTART_MS)
    if (exit.isFailure || isLast) this.exit ??= exit
    if (exit.isFailure) this.#supervision.failed?.()
  }

  #restart({ number, slot }: Instance, ended: Promise<unknown> | undefined, downMs: number): void {
    const { history, waits } = this.#context
    const isStopped = (): boolean => this.#isStopped || waits.isOver
    let down: Promise<unknown> | undefined
    const remove = async (): Promise<void> => {
      await ended
      history.tap.doubtConnections()
      await waits.sleep(LAST_REQUEST_MS)
      // The next start may delete the last rows, which would then seem never to have been written.
      this.#context.world.tables?.readSoon()
      down = waits.until(isStopped, downMs - LAST_REQUEST_MS)
      await expire(this.#context, (owner) => owner === number)
    }
    const restart = async (): Promise<void> => {
      const removal = remove()
      this.#removals.add(removal)
      await removal.finally(() => this.#removals.delete(removal))
      await down
      if (this.#downtime !== undefined) await this.#downtime
      for (const [id, { instance }] of history.members)
        if (instance === number) history.members.delete(id)
      if (!isStopped()) await this.#start(slot)
    }
    const restarting: Promise<void> = restart()
      .catch((error: unknown) => {
        const text = `could not be started again: ${error instanceof Error ? error.message : error}`
        this.exit = { isFailure: true, text, output: [] }
        this.#note(slot, { type: 'exited', ...this.exit })
      })
      .finally(() => this.#restarts.delete(restarting))
    this.#restarts.add(restarting)
    this.#context.world.wake?.()
  }
}

function pauseText(ms: number, window: Aim | undefined): string {
  return `for ${seconds(ms)} ${aimClause(window)}`.trimEnd()
}
