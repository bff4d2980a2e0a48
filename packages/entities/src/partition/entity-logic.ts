// The entities of one partition. This file puts the parts together, gives each its turn, and stores their figures.
//
//   inbox, timers ──▶ intake ──▶ admission ──▶ mailbox ──▶ dispatcher ──▶ attempts ──▶ results
//                                                 ▲            │             │
//                                                 └──────── failures ◀───────┘──▶ dead letter

import { randomId } from '@actorlog/stateful-engine/cluster'
import { Destinations, wakeAt } from '@actorlog/stateful-engine/handlers'
import { type Command, DELETION } from '@actorlog/stateful-engine/messages'
import type { BlockedKey, Logic, Task } from '@actorlog/stateful-engine/program'
import { encodeValue } from '@actorlog/stateful-engine/state'
import type { Extension, ExtensionHost } from '../handler/extension.ts'
import { Holds } from '../mailbox/holds.ts'
import { Lineages } from '../mailbox/lineages.ts'
import { parkRequest } from '../mailbox/mail.ts'
import { Mailboxes } from '../mailbox/mailboxes.ts'
import { SpillBudget } from '../mailbox/spill-budget.ts'
import { SpilledMail } from '../mailbox/spilled-mail.ts'
import type { EntitySettings } from '../settings.ts'
import { Idempotency } from '../store/idempotency.ts'
import type { EntityProgress } from '../store/records.ts'
import { Sequences } from '../store/sequences.ts'
import { States } from '../store/states.ts'
import { TakenBatches } from '../store/taken-batches.ts'
import { Timers } from '../store/timers.ts'
import { DueTimers } from '../time/due-timers.ts'
import { InboxClock } from '../time/inbox-clock.ts'
import { TimeOrder } from '../time/time-order.ts'
import { TimerGrace } from '../time/timer-grace.ts'
import { Admission, type AdmissionListener } from './admission.ts'
import { Attempts } from './attempts.ts'
import { Backpressure } from './backpressure.ts'
import { BlockedReports } from './blocked-reports.ts'
import { CommandsAhead } from './commands-ahead.ts'
import { CrashGuard } from './crash-guard.ts'
import { Deletions } from './deletions.ts'
import { Dispatcher } from './dispatcher.ts'
import { Failures } from './failures.ts'
import { Intake } from './intake.ts'
import { Outcomes } from './outcomes.ts'
import { Results } from './results.ts'
import { RunningCalls } from './running-calls.ts'

/** Entities with long queues are always ready, and must not keep the messages of the others out. */
const ATTEMPTS_IN_A_ROW_MAX = 64
const ORIGIN_LENGTH = 16
const NO_FIGURES = { waiting: 0, hasWork: false, nextAt: Number.POSITIVE_INFINITY }

/** Creates the extension of one partition. */
export type Extend = (host: ExtensionHost) => Extension

/** Restores the parts from the store and the last progress. Each is given those that it uses. */
function assemble(task: Task, settings: EntitySettings, extend: Extend | undefined) {
  const progress: Partial<EntityProgress> = task.progress ?? {}
  const { kind, versioning, graceMs } = settings
  const { client, store, signal } = task
  const { clock, random } = client.doors
  const inbox = task.inputs[0]?.topic
  const origin = progress.origin ?? randomId(random, ORIGIN_LENGTH)
  for (const request of task.unanswered) parkRequest(store, request)

  const sequences = new Sequences(origin, progress.sequence ?? 0)
  const states = new States(store, kind.name, settings.state, versioning, progress)
  const timers = new Timers(store, progress.timers ?? 0)
  const idempotency = new Idempotency(store, settings.keepKeysMs)
  const takenBatches = new TakenBatches(store, inbox?.id ?? '')

  const spilled = new SpilledMail(store, progress)
  const budget = SpillBudget.join(task, spilled)
  const mailboxes = new Mailboxes(store, spilled, settings.concurrency)
  const holds = new Holds(store, mailboxes)

  const order = new TimeOrder(store, mailboxes, progress.time ?? 0)
  const grace = new TimerGrace(task, mailboxes, graceMs)
  const inboxClock = new InboxClock(task, progress.hasSenderTimes === true)
  const dueTimers = new DueTimers({ clock, timers, order, holds, spilled, sequences })

  const destinations = new Destinations(client, signal, kind.name, inbox?.partitions)
  const openAsks = { all: 0, ofOwnKind: 0 }
  const lineages = new Lineages(kind.name, extend !== undefined, progress)
  const shared = { task, lineages, kind, destinations, sequences, openAsks }
  const guard = new CrashGuard(task, mailboxes, progress.crashes)
  const extension = extend?.({
    ...shared,
    guard,
    isBusy: (id) => mailboxes.has(id),
    holdOf: (id) => holds.of(id),
    deliver(id, message, args, trace) {
      const mail = { id, sequence: sequences.next(), envelope: encodeValue({ message, args }) }
      holds.deliver({ ...mail, trace, time: order.time, attempts: 0 }, false)
    },
  })
  const host = { ...shared, mailboxes, graceMs, extension }
  const running = new RunningCalls(task, mailboxes)
  const outcomes = new Outcomes(task, kind.name, origin, idempotency, progress.deadLetters ?? 0)
  const reports = new BlockedReports({ task, kind: kind.name, mailboxes, spilled, holds })
  const ends = { task, mailboxes, timers, dueTimers, guard, outcomes, reports }
  const results = new Results(
    { ...ends, kind, states, idempotency, lineages },
    progress.handled ?? 0,
  )
  const deletions = new Deletions(store)
  const failures = new Failures({ ...ends, settings, holds, deletions })
  const obey = (id: string, command: Command): void => {
    if (command.accepts !== undefined) extension?.accept(id, command.accepts)
    if (command.acceptance === undefined) return failures.obey(id, command)
    extension?.acceptAhead(id, command.acceptance)
    // The entity may have been held since its differences were found.
    const hold = holds.of(id)
    if (hold !== undefined) holds.release(hold)
  }
  const commands = new CommandsAhead(task, mailboxes, obey)
  const attempts = new Attempts(
    { host, mailboxes, budget, states, commands, guard, running, results, failures },
    progress.failed ?? 0,
  )

  const messages = { settings, mailboxes, grace, states, idempotency, outcomes }
  const dispatcher = new Dispatcher({ ...messages, timers, order, failures, deletions })
  const backpressure = new Backpressure({ task, kind, mailboxes, budget, grace, openAsks })
  const listener: AdmissionListener = {
    command(id, command, offset) {
      if (!commands.wasObeyed(offset)) obey(id, command)
    },
    added(mail, invocation) {
      dispatcher.decoded = { mail, invocation }
      if (invocation.chain !== undefined) backpressure.foundAsk()
      if (invocation.message === DELETION) failures.unblock(mail)
      else if (invocation.reply !== undefined && mail.isRead !== true) reports.asked(mail.id)
    },
  }
  const admission = new Admission({ ...messages, task, sequences, holds, lineages, listener })
  const inputs = { inboxClock, takenBatches, dueTimers, order }
  const intake = new Intake({ ...inputs, task, idempotency, mailboxes, admission })

  const flush = (): EntityProgress => {
    const { pauses } = failures
    mailboxes.park()
    takenBatches.flush()
    lineages.flush(mailboxes, spilled, clock.timestamp())
    const outside = extension?.figures ?? NO_FIGURES
    const waiting = mailboxes.count + outside.waiting
    const retrying = mailboxes.retrying.length
    const hasWork =
      outside.hasWork || mailboxes.size > pauses.count || (mailboxes.canBegin && spilled.hasQueued)
    return {
      entities: states.count,
      timers: timers.count,
      waiting,
      held: holds.count,
      handled: results.handled,
      failed: attempts.failed,
      deadLetters: outcomes.deadLetters,
      nextTimerAt: finiteOrNull(Math.min(timers.nextAt, outside.nextAt)),
      nextRetryAt: finiteOrNull(Math.min(pauses.nextAt, holds.nextAt)),
      isRetrying: retrying > 0 || undefined,
      blockedKeys: holds.count + retrying || undefined,
      isPaused: waiting > 0 && !hasWork,
      spilled: spilled.count,
      spilledBytes: spilled.bytes,
      spilledTold: spilled.told,
      lineages: lineages.progress,
      lostLineage: lineages.lost,
      sequence: sequences.last,
      time: order.time,
      hasSenderTimes: inboxClock.hasSenderTimes || undefined,
      crashes: guard.stored,
      origin,
      version: states.highestVersion,
    }
  }
  const waits = { failures, holds, grace, backpressure, commands }
  return {
    mailboxes,
    guard,
    running,
    dispatcher,
    attempts,
    intake,
    waits,
    flush,
    extension,
    lineages,
  }
}

/** Handles messages as their entities become free. */
export class EntityLogic implements Logic {
  readonly #task: Task
  readonly #parts: ReturnType<typeof assemble>
  #attemptsInARow = 0

  constructor(task: Task, settings: EntitySettings, extend?: Extend) {
    this.#task = task
    this.#parts = assemble(task, settings, extend)
  }

  get offsetMetadata(): string | undefined {
    const { progress } = this.#parts.lineages
    return progress && JSON.stringify(progress)
  }

  get isWaiting(): boolean {
    const { mailboxes, extension } = this.#parts
    return mailboxes.size > 0 || extension?.isDrained === false
  }

  get isDrained(): boolean {
    return this.#parts.running.isDrained && this.#parts.extension?.isDrained !== false
  }

  get blockedKeys(): { readonly held: number; readonly retrying: number } {
    const { mailboxes, waits } = this.#parts
    return { held: waits.holds.count, retrying: mailboxes.retrying.length }
  }

  listBlocked(limit: number): BlockedKey[] {
    const { mailboxes, waits } = this.#parts
    const held = waits.holds.list(limit).map(({ id, message, error, since }): BlockedKey => {
      return { key: id, status: 'held', handler: message, error, since }
    })
    const retrying = mailboxes.retrying.map(({ id, failing, error = '', time = 0 }): BlockedKey => {
      const since = failing?.since ?? failing?.at ?? time
      return { key: id, status: 'retrying', handler: failing?.message ?? '', error, since }
    })
    return [...held, ...retrying].sort((a, b) => a.since - b.since).slice(0, limit)
  }

  drain(): void {
    const { running, mailboxes, guard } = this.#parts
    running.phase = 'draining'
    mailboxes.isStopping = true
    guard.clear()
  }

  end(): void {
    this.#parts.running.phase = 'ending'
  }

  step(): boolean | Promise<boolean> {
    const { extension, running, guard } = this.#parts
    if (extension === undefined) return this.#step()
    const goOn = (hasExtended: boolean): boolean | Promise<boolean> => {
      const hasStepped = this.#step()
      return extension.settling?.then(() => true) ?? (hasExtended || hasStepped)
    }
    const extended = !guard.isBlocked && extension.step(running.phase !== 'running')
    return typeof extended === 'boolean' ? goOn(extended) : extended.then(goOn)
  }

  flush(): EntityProgress {
    return this.#parts.flush()
  }

  #step(): boolean {
    const { mailboxes, guard, running, dispatcher, attempts } = this.#parts
    if (running.applyNext()) {
      this.#parkIfLarge()
      return true
    }
    if (running.phase === 'ending' || guard.isBlocked) return false
    const ready = mailboxes.takeReady()
    const now = this.#task.client.doors.clock.timestamp()
    const attempt = ready && dispatcher.attemptOf(ready, now)
    if (attempt !== undefined) attempts.begin(attempt, now)
    if (guard.isBlocked) return false
    if (this.#parkIfLarge()) return true
    if (ready !== undefined && ++this.#attemptsInARow < ATTEMPTS_IN_A_ROW_MAX) return true
    this.#attemptsInARow = 0
    const hasWorked = this.#takeNext() || ready !== undefined
    return guard.step(!hasWorked) || hasWorked
  }

  /** Returns whether it has done anything. If not, the task is woken when there may be more. */
  #takeNext(): boolean {
    const { mailboxes, intake, waits } = this.#parts
    const { failures, holds, grace, backpressure, commands } = waits
    const now = this.#task.client.doors.clock.timestamp()
    const mayRead = backpressure.mayRead()
    const hasReleased = failures.endDue(now)
    grace.endDue(now, mayRead)
    const hasTaken = mayRead && intake.step(now)
    const hasObeyed = commands.step(holds.count + failures.pauses.count > 0)
    if (hasTaken || hasObeyed || hasReleased || mailboxes.hasReady) return true
    for (const at of [intake.nextAt, holds.nextAt, failures.pauses.nextAt])
      wakeAt(this.#task, at, now)
    intake.passMarkers()
    return false
  }

  /** So that the engine sees the transaction grow by the messages that wait. */
  #parkIfLarge(): boolean {
    const { mailboxes } = this.#parts
    const isLarge = mailboxes.unparkedBytes > Math.max(0, this.#task.roomBytes)
    if (isLarge) mailboxes.park()
    return isLarge
  }
}

function finiteOrNull(time: number): number | null {
  return Number.isFinite(time) ? time : null
}
