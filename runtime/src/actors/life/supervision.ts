// What follows a failure: a restart, also of siblings, a stop, or the failure of the parent. The count of failures and
// the back-off are those of the core.
import type { Millis } from '@actorlog/io-interfaces'
import { ActorError } from '../../errors.ts'
import type { FailureHistory } from '../../supervision.ts'
import { labelOf } from '../api/address.ts'
import {
  type Directive,
  deciderOf,
  directiveOf,
  type Settings,
  supervisionOf,
} from '../api/options.ts'
import type { PendingTimer } from '../scheduling/timers.ts'
import type { ActorParts, Cell, Child } from './cell.ts'
import type { Instance } from './instance.ts'
import { endInstance, finish } from './stopping.ts'

/** What an actor keeps from its first failure or restart on. */
export interface Restarts {
  failures: FailureHistory
  failedStarts: number
  failureCount: number
  restartCount: number
  backoff?: PendingTimer
}

/** What the decision uses of an actor, which may be on another thread. */
interface Supervised extends Pick<Cell, 'behavior'> {
  readonly parts: Pick<ActorParts, 'settings' | 'decide'>
  report(handler: string, error: unknown): void
}

export function directiveFor(cell: Supervised, error: unknown): Directive {
  const { settings, decide } = cell.parts
  const own = settings.isDefaultSupervise ? deciderOf(cell.behavior ?? {}) : decide
  try {
    return directiveOf(settings.supervise, own, error)
  } catch (cause) {
    cell.report('decide', cause)
    return 'restart'
  }
}

/** How many states in memory end with an actor's instance: its own, and those of its children. */
export function statesOf(cell: Child): number {
  if (cell.isRemote) return Number(cell.hasStateInMemory)
  let count = hasStateInMemory(cell) ? 1 : 0
  for (const child of cell.children ?? []) count += statesOf(child)
  return count
}

/** Ends an instance that cannot go on, so 'resume' restarts too. */
export function fail(
  instance: Instance,
  error: unknown,
  directive: Directive = directiveFor(instance.cell, error),
): void {
  const { cell } = instance
  instance.reason = { type: 'failed', error }
  if (cell.isStopRequested || directive === 'stop') return finish(cell)
  if (directive === 'escalate') return escalate(cell, error)
  const { settings } = cell.parts
  const backoffMs = backoffAfter(cell, settings, cell.openRestarts().failures, instance.beganAt)
  if (backoffMs === undefined && stopsAlone(settings)) return finish(cell)
  const siblings = cell.parent === undefined ? [] : siblingsOf(cell.parent, cell)
  if (cell.order === undefined && siblings.every((it) => !it.isRemote))
    return failAmong(siblings, instance, error, backoffMs)
  if (backoffMs === undefined) return escalate(cell, error)
  restart(instance, backoffMs)
  const { host, order, parent } = cell
  // Whoever gets an answer from the next instance then knows that the siblings have restarted too.
  if (order !== undefined) cell.holdNextStart(host.remoteParents?.failed(cell, order, error))
  if (parent !== undefined)
    cell.holdNextStart(host.remoteChildren?.restartSiblings(parent, cell, error))
}

/** With all siblings on this thread. Without a back-off, the actor has used up its restarts. */
function failAmong(
  all: readonly Cell[],
  instance: Instance,
  error: unknown,
  backoffMs: Millis | undefined,
): void {
  const { cell } = instance
  const siblings = all
    .toReversed()
    .flatMap((sibling) => endForSibling(sibling, error) ?? [])
    .reverse()
  if (backoffMs === undefined) escalate(cell, error)
  else restart(instance, backoffMs)
  for (const sibling of siblings) sibling.cell.start(sibling.definition)
}

function hasStateInMemory({ definition, commits, isStarted }: Cell): boolean {
  const isStored = commits !== undefined || definition?.isPartition === true
  return isStarted && definition?.behavior.state !== undefined && !isStored
}

export function stopsAlone(settings: Settings): boolean {
  return typeof settings.supervise === 'object' && settings.supervise.afterMaxRestarts === 'stop'
}

/** Counts a failure of an instance from `beganAt`. Returns the back-off, or undefined if no restart is left. */
export function backoffAfter(
  { host }: Cell,
  { supervise }: Settings,
  failures: FailureHistory,
  beganAt: Millis,
): Millis | undefined {
  const supervision = supervisionOf(supervise)
  failures.started(beganAt)
  failures.failed(supervision, host.endpoint.clock.now())
  return failures.isEnough(supervision) ? undefined : failures.backoffMs(supervision, host.random)
}

function restart({ cell, definition }: Instance, backoffMs: Millis): void {
  endInstance(cell)
  cell.openRestarts().backoff = cell.endpoint.runQueue.timers.start(backoffMs, () =>
    cell.start(definition),
  )
}

function escalate(child: Cell, error: unknown): void {
  const { parent, order, host } = child
  if (parent !== undefined) escalateTo(parent, error)
  if (order !== undefined) host.remoteParents?.escalated(order, error)
  finish(child)
}

/** A child has escalated its failure. A parent that stops anyway keeps the order of that stop. */
export function escalateTo(parent: Cell, error: unknown): void {
  if (parent.instance === undefined || parent.phase === 'stopping') return
  const hadState = hasStateInMemory(parent)
  fail(parent.instance, error)
  if (!hadState || parent.phase === 'gone') return
  const text = `${labelOf(parent.parts.address)} restarts, because a child has escalated its failure.`
  parent.report('child', new ActorError('ACTOR_FAILED', text), false, 1)
}

/** The children that restart with a failed child, by the parent's `strategy`, in the order of their spawns. */
export function siblingsOf({ behavior, children }: Cell, failed: Child): Child[] {
  const strategy = behavior?.strategy ?? 'one-for-one'
  if (strategy === 'one-for-one') return []
  const all = [...(children ?? [])]
  const chosen = strategy === 'rest-for-one' ? all.slice(all.indexOf(failed)) : all
  return chosen.filter((child) => child !== failed)
}

/** Ends and returns the instance of a sibling, if it runs. Its mailbox stays, and its restart is not counted. */
export function endForSibling(sibling: Cell, error: unknown): Instance | undefined {
  const { instance } = sibling
  if (instance?.isStarted !== true || instance.reason !== undefined) return undefined
  instance.reason = { type: 'sibling-failed', error }
  endInstance(sibling)
  return instance
}
