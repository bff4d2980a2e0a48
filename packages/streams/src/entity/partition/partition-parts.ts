// What one owner keeps of a partition of entities. The intake and the attempts both work on it.
import { randomId } from '../../cluster/thread-client.ts'
import type { Task } from '../../engine/program/program.ts'
import { Destinations } from '../../handlers/destinations.ts'
import { RetryPauses } from '../../handlers/retry-pauses.ts'
import type { Kind } from '../../messages/topics.ts'
import type { HandlerHost } from '../handler/handler-context.ts'
import { Holds } from '../mailbox/holds.ts'
import type { Mail } from '../mailbox/mail.ts'
import { Mailboxes } from '../mailbox/mailboxes.ts'
import { SpillBudget } from '../mailbox/spill-budget.ts'
import { SpilledMail } from '../mailbox/spilled-mail.ts'
import type { EntitySettings } from '../settings.ts'
import { Idempotency } from '../store/idempotency.ts'
import type { EntityProgress, Invocation } from '../store/records.ts'
import { States } from '../store/states.ts'
import { Timers } from '../store/timers.ts'
import { InboxClock } from '../time/inbox-clock.ts'
import { TimeOrder } from '../time/time-order.ts'
import { TimerGrace } from '../time/timer-grace.ts'
import type { OpenAsks } from './backpressure.ts'
import { CrashGuard } from './crash-guard.ts'
import { Outcomes } from './outcomes.ts'

const ORIGIN_LENGTH = 16

/** Restored from the store and the last progress. */
export class PartitionParts implements HandlerHost {
  readonly task: Task
  readonly settings: EntitySettings
  readonly kind: Kind
  readonly destinations: Destinations
  readonly origin: string
  readonly openAsks: OpenAsks = { all: 0, ofOwnKind: 0 }
  readonly states: States
  readonly timers: Timers
  readonly idempotency: Idempotency
  readonly spilled: SpilledMail
  readonly budget: SpillBudget
  readonly mailboxes: Mailboxes
  readonly holds: Holds
  readonly pauses: RetryPauses
  readonly order: TimeOrder
  readonly grace: TimerGrace
  readonly inboxClock: InboxClock
  readonly guard: CrashGuard
  readonly outcomes: Outcomes
  /** The message that was taken last, as it was decoded then; nearly always the next one to be handled. */
  decoded: { readonly mail: Mail; readonly invocation: Invocation } | undefined
  sequence: number

  constructor(task: Task, settings: EntitySettings, progress: Partial<EntityProgress>) {
    const { kind, versioning } = settings
    const { client, store, signal, inputs } = task
    this.task = task
    this.settings = settings
    this.kind = kind
    this.destinations = new Destinations(
      client,
      signal,
      kind.name,
      inputs[0]?.topic.partitions ?? 1,
    )
    this.origin = progress.origin ?? randomId(client.doors.random, ORIGIN_LENGTH)
    this.sequence = progress.sequence ?? 0
    this.states = new States(store, kind.name, settings.state, versioning, progress)
    this.timers = new Timers(store, progress.timers ?? 0)
    this.idempotency = new Idempotency(store, settings.keepKeysMs)
    this.spilled = new SpilledMail(store, progress)
    this.budget = SpillBudget.join(task, this.spilled)
    this.mailboxes = new Mailboxes(store, this.spilled, settings.concurrency)
    this.holds = new Holds(store, this.mailboxes, this.spilled)
    this.pauses = new RetryPauses(task, this.mailboxes)
    this.order = new TimeOrder(store, this.mailboxes, progress.time ?? 0)
    this.grace = new TimerGrace(task, this.mailboxes, settings.graceMs)
    this.inboxClock = new InboxClock(task, progress.hasSenderTimes === true)
    this.guard = new CrashGuard(task, this.mailboxes, progress.crashes)
    this.outcomes = new Outcomes(task, kind.name, progress.deadLetters ?? 0)
  }

  /** By the wall clock. */
  now(): number {
    return this.task.client.doors.clock.timestamp()
  }

  nextSequence(): number {
    return ++this.sequence
  }
}
