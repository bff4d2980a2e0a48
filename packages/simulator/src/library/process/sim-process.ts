// One process of an application that uses the library: it has its own client, network, clock and timers, and faults can
// pause or kill it. It runs on the simulation's thread, in turns.
import { Client, type ClientDoors, type ClientEvent } from '@actorlog/client'
import { messageOf } from '@actorlog/runtime/actors'
import type { LibraryStage } from '../library-workload.ts'
import { socketsInTurns } from './sockets-in-turns.ts'

/** Short, so that a lost answer is noticed several times within a run. */
const REQUEST_TIMEOUT_MS = 4_000

/** What processes need of their run. */
export type ProcessStage = Pick<
  LibraryStage,
  | 'nowUs'
  | 'bootstrap'
  | 'notices'
  | 'later'
  | 'openClient'
  | 'turns'
  | 'kill'
  | 'tell'
  | 'caught'
  | 'onClose'
> & {
  /** Gets the warnings of each process's client, to show them to the user. */
  readonly warn?: ClientDoors['warn']
  /** Gives the time of a process's actors, if it is not that of its doors. */
  readonly actorTime?: (client: number, doors: ClientDoors) => Pick<ClientDoors, 'clock' | 'timer'>
}

/** What a process reports to whoever started it. */
export interface ProcessEvents {
  /** It was killed; another may take its place after this time. */
  killed(forMs: number): void
  failed(error: unknown): void
}

/** A process, from its start until it is killed. */
export class SimProcess {
  /** Its number among the clients of the run. */
  readonly id: number
  readonly #stage: ProcessStage
  readonly #events: ProcessEvents
  readonly #doors: ClientDoors
  readonly #turn: (work: () => void) => void
  #isAlive = true
  #ended: (() => void) | undefined
  #failed: ((error: unknown) => void) | undefined
  #told: ((event: ClientEvent) => void) | undefined
  #warned: ((message: string) => void) | undefined

  constructor(stage: ProcessStage, events: ProcessEvents) {
    const { client, doors, caller, onCrash } = stage.openClient()
    // The library brings its own connections.
    caller.close()
    this.id = client
    this.#stage = stage
    this.#events = events
    const warn = (warning: unknown): void => {
      this.tell(`warning: ${messageOf(warning)}`)
      this.#warned?.(messageOf(warning))
    }
    const own: ClientDoors = {
      clock: doors.clock,
      random: doors.random,
      sockets: socketsInTurns(doors.sockets, (work) => this.#inTurn(work)),
      timer: (afterMs, due) => {
        let isCancelled = false
        const cancel = doors.timer(afterMs, () => this.#inTurn(() => isCancelled || due()))
        return () => {
          isCancelled = true
          cancel()
        }
      },
      warn: (message, code) => {
        warn(message)
        stage.warn?.(message, code)
      },
    }
    this.#turn = stage.turns(client, own, warn)
    this.#doors = stage.actorTime ? { ...own, actorTime: stage.actorTime(client, own) } : own
    onCrash((forMs) => {
      this.#isAlive = false
      this.#ended?.()
      events.killed(forMs)
    })
  }

  /** Runs `work` in this process, once it is not paused. */
  run(work: () => Promise<unknown>): void {
    this.#doors.timer(0, () => work().catch((error: unknown) => this.#events.failed(error)))
  }

  connect(clientId = `client-${this.id}`): Promise<Client> {
    const onEvent = (event: ClientEvent): void => {
      this.#stage.notices.push({ client: this.id, atUs: this.#stage.nowUs, event })
      this.#told?.(event)
      if (event.type !== 'retry') this.tell(`${event.type}: ${event.message}`)
    }
    const options = { doors: this.#doors, requestTimeout: REQUEST_TIMEOUT_MS, onEvent }
    // Tests and workloads count time from any origin.
    return Client.connect(this.#stage.bootstrap, {
      ...options,
      clientId,
      allowExpiredTimestamps: true,
    })
  }

  onEnd(listener: () => void): void {
    this.#ended = listener
  }

  onFailure(listener: (error: unknown) => void): void {
    this.#failed = listener
  }

  onEvent(listener: (event: ClientEvent) => void): void {
    this.#told = listener
  }

  onWarning(listener: (message: string) => void): void {
    this.#warned = listener
  }

  /** One of its actors has failed, and the process goes on. */
  actorFailed(error: unknown): void {
    this.#failed?.(error)
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#doors.timer(ms, resolve))
  }

  /** Adds a line to the timeline. */
  tell(what: string): void {
    this.#stage.tell(this.id, what)
  }

  kill(forMs: number): void {
    this.#stage.kill(this.id, forMs)
  }

  #inTurn(work: () => void): void {
    if (!this.#isAlive) return
    this.#turn(() => {
      try {
        if (this.#isAlive) work()
      } catch (error) {
        this.#events.failed(error)
      }
    })
  }
}
