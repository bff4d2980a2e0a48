// A thread's record of one actor: its instance, mailbox and relations. A cell outlives its instances: a restart begins
// a new life in the same cell, under the same ref.
import { Due } from '@actorlog/io-interfaces'
import type { Actor, AnyRef, Signal } from '../actor.ts'
import type { BytesOf } from '../kinds.ts'
import type { RandomKey } from '../random/keyed-random.ts'
import { FailureHistory } from '../supervision.ts'
import type { Supervision } from '../system.ts'
import type { ActorContext } from './actor-context.ts'
import type { AnyMessage } from './control.ts'
import { Mailbox } from './mailbox.ts'
import { Names } from './names.ts'

/** An instance whose protocol is irrelevant to the core. */
export interface AnyActor extends Actor<unknown> {
  receive(message: never, context: never): void
  signal?(signal: Signal<never>, context: never): void
  inspect?(depth?: 'whole'): object
}

/** The constant parts of a cell. */
export interface CellParts {
  readonly ref: AnyRef
  readonly name: string
  /** How many actors had this name before. */
  readonly ordinal: number
  readonly path: string
  readonly parent: Cell | undefined
  readonly create: () => AnyActor
  readonly capacity: number
  readonly supervision: Supervision
  readonly randomKey: RandomKey
  readonly bytesOf: BytesOf | undefined
}

/** One actor. */
export class Cell {
  readonly ref: AnyRef
  readonly parts: CellParts
  readonly mailbox: Mailbox = new Mailbox()
  readonly capacity: number
  readonly bytesOf: BytesOf | undefined
  readonly failures: FailureHistory = new FailureHistory()
  /** Undefined before the start, during a back-off, and at the end. */
  instance: AnyActor | undefined
  context: ActorContext | undefined
  /** True while `instance` may receive. */
  isRunning = false
  /** True while the cell is in the run queue. */
  isScheduled = false
  /** True from the moment the actor begins to stop. */
  isGone = false
  /** The pending restart after a failure. */
  restart: Restart | undefined
  /** Incremented when a life ends; timers, asks and devices of a former life are stale. */
  life = 0
  /** Messages taken from the mailbox, in all lives. */
  received = 0
  /** Set while it is given no messages. */
  stall: Stall | undefined
  // Rarely used parts are created on demand, as a thread may have a hundred thousand actors.
  children: Map<string, Cell> | undefined
  /** The actors that watch this one, on any thread. */
  watchers: Set<AnyRef> | undefined
  watched: Set<AnyRef> | undefined
  timers: Map<string, ActorTimer> | undefined
  /** Message types requested for the end of this turn. */
  turnEnds: string[] | undefined
  #names: Names | undefined

  constructor(parts: CellParts) {
    this.ref = parts.ref
    this.parts = parts
    this.capacity = parts.capacity
    this.bytesOf = parts.bytesOf
  }

  get names(): Names {
    this.#names ??= new Names()
    return this.#names
  }
}

/** An actor's timer: in the heap until it is due, then in the mailbox until it is received. */
export class ActorTimer {
  readonly task = 'timer'
  readonly due: Due<ActorTimer>
  readonly cell: Cell
  readonly key: string
  /** Undefined once the timer is canceled. */
  message: AnyMessage | undefined

  constructor(cell: Cell, key: string, dueAt: number, message: AnyMessage) {
    this.cell = cell
    this.key = key
    this.message = message
    this.due = new Due(dueAt, this)
  }
}

/** The end of the back-off after a failure. */
export class Restart {
  readonly task = 'restart'
  readonly due: Due<Restart>
  readonly cell: Cell
  readonly life: number

  constructor(cell: Cell, dueAt: number) {
    this.cell = cell
    this.life = cell.life
    this.due = new Due(dueAt, this)
  }
}

/** A time in which an actor is given no messages, as an injected fault. */
export class Stall {
  readonly task = 'stall'
  readonly due: Due<Stall>
  readonly cell: Cell
  /** True once the scheduler has passed the cell over: it counts as scheduled, but is not in the run queue. */
  isSkipped = false

  constructor(cell: Cell, endsAt: number) {
    this.cell = cell
    this.due = new Due(endsAt, this)
  }
}
