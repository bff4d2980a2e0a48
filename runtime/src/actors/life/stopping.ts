// The end of an instance and of an actor: in order, after its messages and its children, or at once.
import { stoppedError } from '../api/address.ts'
import type { StopReason } from '../api/stop-reason.ts'
import { STOPPED } from '../delivery/dropped-messages.ts'
import { drop } from '../delivery/handler-call.ts'
import { Envelope } from '../delivery/mailbox.ts'
import type { PendingTimer } from '../scheduling/timers.ts'
import { STOP } from '../transport/frames.ts'
import type { Cell, Child } from './cell.ts'
import type { Instance } from './instance.ts'
import { runHook } from './user-code.ts'

/** A hook that takes longer may be waiting for a loop whose tell the timeout of `close` has dropped. */
const PARKED_MS = 100
/** A child of an actor by key that takes longer to stop may be waiting for that actor's answer. */
const LATE_CHILD_MS = 1000
const KILLED: StopReason = { type: 'killed' }

/** Stops an actor after the messages in its mailbox. */
export function stopAfterMailbox(cell: Cell): void {
  if (cell.phase !== 'gone') cell.enqueue(Envelope.own(STOP))
}

/** Resolves when all these actors have stopped. */
export function whenGone(cells: readonly Cell[]): Promise<void> {
  return new Promise((resolve) => {
    const living = cells.filter(({ phase }) => phase !== 'gone')
    let left = living.length
    const gone = (): void => {
      if (--left === 0) resolve()
    }
    if (left === 0) resolve()
    for (const cell of living) cell.onGone(gone)
  })
}

/**
 * A child that waited for its stopping parent would never stop, so the messages of each thread that may have a
 * descendant are refused at once. An actor by key keeps them for its successor, unless a child is late.
 */
export function mayHoldUpChild(parent: Cell, envelope: Envelope): boolean {
  const { from, ask, message } = envelope
  if (from === undefined || !hasChildren(parent)) return false
  const isForSuccessor = parent.isByKey && from !== parent.subscriber
  const mayBeAwaited =
    ask !== 0 || (message !== STOP && parent.aside?.cannotKeep(envelope) === true)
  if (isForSuccessor && !(mayBeAwaited && parent.instance?.hasLateChild === true)) return false
  if (from.index === parent.endpoint.index) return true
  return parent.host.remoteChildren !== undefined && hasRemoteDescendant(parent)
}

/** For each message that stays in the mailbox of a stopping actor. */
export function keepBehindStop(cell: Cell, envelope: Envelope): void {
  if (cell.isByKey && hasChildren(cell) && envelope.from !== undefined && envelope.message !== STOP)
    cell.openAside().keepForSuccessor(envelope)
}

/** The actor has handled its last message. Its children stop, and then its hook runs. */
export async function stopInOrder(instance: Instance): Promise<void> {
  const { cell } = instance
  cell.toStopping()
  cell.endpoint.runQueue.hasMicrotasks = true
  instance.reason ??= { type: cell.host.isClosing ? 'closed' : 'stopped' }
  if (hasChildren(cell)) await stopChildren(instance)
  if (cell.orphansEnded !== undefined) await cell.orphansEnded
  if (instance.isOver) return
  const stopped = callStop(instance)
  cell.noteCleanup(stopped)
  const hasSucceeded = stopped === undefined || (await stopped)
  if (cell.commits !== undefined)
    await cell.commits.journal.close(hasSucceeded ? instance.state : undefined)
  finish(cell)
}

/** Ends the instance at once, and its children for good. `inherited` is the reason unless it has its own. */
export function endInstance(cell: Cell, inherited: StopReason = KILLED): void {
  const { instance, currentCall } = cell
  if (instance === undefined) return
  instance.reason ??= inherited
  cell.toEnded(instance.reason)
  if (cell.children !== undefined) cell.noteChildrenEnding(endChildren(cell, instance.reason))
  cell.releaseChildTurns()
  instance.end()
  cell.leaveCall()
  currentCall?.sequel?.cancel()
  currentCall?.drop('stopped')
  if (instance.isStarted) cell.noteCleanup(callStop(instance, cell.childrenEnded))
  cell.holdNextStart(cell.childrenEnded)
  cell.aside?.endInstance()
  const { host, cleanup } = cell
  if (cleanup === undefined || !cell.isOwedStopHook) return
  const cleaning = host.isStopping ? host.cleaning : host.earlierCleaning
  cleaning.add(cell)
  void cleanup.then(() => cleaning.delete(cell))
}

/** Ends a child at once, wherever it is. */
export function killChild(child: Child): void {
  if (child.isRemote) void child.kill(KILLED)
  else finish(child)
}

/** Stops an actor at once. No instance follows. */
export function finish(cell: Cell, inherited: StopReason = KILLED): void {
  if (cell.phase === 'gone') return
  const listeners = cell.toGone()
  endInstance(cell, inherited)
  if (cell.childrenEnded !== undefined) cell.parent?.noteOrphansEnding(cell.childrenEnded)
  const { mailbox, restarts } = cell
  if (restarts?.backoff !== undefined) cell.endpoint.runQueue.timers.cancel(restarts.backoff)
  cell.host.remove(cell, cell.lastReason ?? inherited)
  cell.firstStart?.reject(stoppedError(cell.parts.address))
  cell.aside?.dropAll()
  if (cell.isByKey) cell.host.keyed?.ended(cell)
  for (let next = mailbox.shift(); next !== undefined; next = mailbox.shift()) drop(next, STOPPED)
  cell.commits?.close()
  for (const gone of listeners) gone()
}

/** Returns a promise if descendants on other threads are still to end. */
function endChildren(parent: Cell, reason: StopReason): Promise<unknown> | undefined {
  const children = [...(parent.children ?? [])]
  const below: StopReason =
    'error' in reason ? { type: 'parent-failed', error: reason.error } : KILLED
  const ends = parent.orphansEnded === undefined ? [] : [parent.orphansEnded]
  for (const child of children.toReversed()) {
    if (!child.isRemote) endInstance(child, below)
    const ended = child.isRemote ? child.kill(below) : child.childrenEnded
    if (ended !== undefined) ends.push(ended)
  }
  for (const child of children) if (!child.isRemote) finish(child, below)
  return ends.length === 0 ? undefined : Promise.all(ends)
}

function hasChildren({ children }: Cell): boolean {
  return children !== undefined && children.size > 0
}

/** Whether a handler or hook of a descendant may wait for an answer. */
function hasBusyChild({ children }: Cell): boolean {
  return [...(children ?? [])].some(
    (child) => child.isRemote || !child.isIdle || !child.isStarted || hasBusyChild(child),
  )
}

function hasRemoteDescendant({ children }: Cell): boolean {
  return children?.values().some((child) => child.isRemote || hasRemoteDescendant(child)) === true
}

function refuseForChildren(cell: Cell): void {
  for (const envelope of cell.mailbox.remove((each) => mayHoldUpChild(cell, each)))
    drop(envelope, STOPPED)
  for (let each = cell.mailbox.first; each !== undefined; each = each.next)
    keepBehindStop(cell, each)
  // Otherwise the hook `stop` can still give the deferred answers.
  if (cell.aside !== undefined && hasBusyChild(cell))
    cell.aside.endAsks((each) => mayHoldUpChild(cell, each))
}

async function stopChildren(instance: Instance): Promise<void> {
  const { cell } = instance
  const { timers } = cell.endpoint.runQueue
  const childIsLate = (): void => {
    instance.hasLateChild = true
    refuseForChildren(cell)
  }
  refuseForChildren(cell)
  // The tells of a durable handler leave only after its commit.
  if (cell.commits?.last !== undefined) await Promise.allSettled([cell.commits.last])
  for (const child of [...(cell.children ?? [])].reverse()) {
    if (instance.isOver) return
    const limit = cell.isByKey ? timers.start(LATE_CHILD_MS, childIsLate) : undefined
    // By way of its ref, and so behind the messages that this actor and the child's siblings have sent to it.
    if (!child.isRemote) cell.endpoint.refs.partsOf(child.ref).outlet.stop()
    await (child.isRemote ? child.stop() : whenGone([child]))
    if (limit !== undefined) timers.cancel(limit)
  }
}

/** Resolves with false if the hook has failed. Undefined if there is nothing to wait for. */
function callStop(instance: Instance, after?: Promise<unknown>): Promise<boolean> | undefined {
  const { cell } = instance
  instance.isStarted = false
  cell.aside?.endStreams()
  return cell.hasStopHook || cell.commits !== undefined ? runStopHook(instance, after) : undefined
}

async function runStopHook(instance: Instance, after?: Promise<unknown>): Promise<boolean> {
  const { cell } = instance
  const { table, channels, runQueue, userServices } = cell.endpoint
  const owed = cell.isOwedStopHook ? 1 : 0
  let release: PendingTimer | undefined
  table.countRunningHooks(owed)
  try {
    if (after !== undefined) await after
    const reopened = userServices.briefWait(cell.serviceUser)
    if (reopened !== undefined && cell.hasStopHook) await reopened
    table.countHooks(-owed)
    if (channels.parked.length > 0)
      release = runQueue.timers.start(PARKED_MS, () => channels.releaseParked())
    await runHook('stop', instance)
    return true
  } catch (error) {
    cell.report('stop', error)
    return false
  } finally {
    table.countRunningHooks(-owed)
    if (release !== undefined) runQueue.timers.cancel(release)
  }
}
