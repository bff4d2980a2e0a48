// What follows a failure: a restart, also of siblings, a stop, or the failure of the parent. The count of failures and
// the back-off are those of the core.
import type { Millis } from '@actorlog/io-interfaces'
import { ActorError } from '../../errors.ts'
import type { FailureHistory } from '../../supervision.ts'
import { labelOf } from '../api/address.ts'
import { type Directive, deciderOf, directiveOf, supervisionOf } from '../api/options.ts'
import type { PendingTimer } from '../scheduling/timers.ts'
import type { Cell } from './cell.ts'
import type { Instance } from './instance.ts'
import { endInstance, finish } from './stopping.ts'

/** What an actor keeps from its first failure or restart on. */
export interface Restarts {
  readonly failures: FailureHistory
  failedStarts: number
  failureCount: number
  restartCount: number
  backoff?: PendingTimer
}

export function directiveFor(cell: Cell, error: unknown): Directive {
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
export function statesOf(cell: Cell): number {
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
  const backoffMs = countFailure(instance)
  if (backoffMs === undefined && stopsAlone(cell)) return finish(cell)
  const siblings = endSiblings(cell, error)
  if (backoffMs === undefined) escalate(cell, error)
  else restart(instance, backoffMs)
  for (const sibling of siblings) sibling.cell.start(sibling.definition)
}

function hasStateInMemory({ definition, commits, isStarted }: Cell): boolean {
  const isStored = commits !== undefined || definition?.isPartition === true
  return isStarted && definition?.behavior.state !== undefined && !isStored
}

function stopsAlone({ parts: { settings } }: Cell): boolean {
  return typeof settings.supervise === 'object' && settings.supervise.afterMaxRestarts === 'stop'
}

/** Returns the back-off, or undefined if the actor has used up its restarts. */
function countFailure({ cell, beganAt }: Instance): Millis | undefined {
  const supervision = supervisionOf(cell.parts.settings.supervise)
  const { failures } = cell.openRestarts()
  failures.started(beganAt)
  failures.failed(supervision, cell.endpoint.clock.now())
  return failures.isEnough(supervision)
    ? undefined
    : failures.backoffMs(supervision, cell.host.random)
}

function restart({ cell, definition }: Instance, backoffMs: Millis): void {
  endInstance(cell)
  cell.openRestarts().backoff = cell.endpoint.runQueue.timers.start(backoffMs, () =>
    cell.start(definition),
  )
}

function escalate(child: Cell, error: unknown): void {
  const { parent } = child
  // A parent that stops anyway keeps the order of that stop.
  if (parent?.instance === undefined || parent.phase === 'stopping') return finish(child)
  const hadState = hasStateInMemory(parent)
  fail(parent.instance, error)
  if (!hadState || parent.phase === 'gone') return
  const text = `${labelOf(parent.parts.address)} restarts, because a child has escalated its failure.`
  parent.report('child', new ActorError('ACTOR_FAILED', text), false, 1)
}

/**
 * Ends the instances that restart with a failed child, by the parent's `strategy`, the latest spawn first. Their
 * mailboxes stay, and their restarts are not counted. Returns them in the order of their spawns.
 */
function endSiblings(failed: Cell, error: unknown): Instance[] {
  const strategy = failed.parent?.behavior?.strategy ?? 'one-for-one'
  if (strategy === 'one-for-one') return []
  const all = [...(failed.parent?.children ?? [])]
  const running = all
    .slice(strategy === 'rest-for-one' ? all.indexOf(failed) : 0)
    .flatMap(({ instance }) =>
      instance?.isStarted && instance.reason === undefined ? instance : [],
    )
  for (const instance of running.toReversed()) {
    instance.reason = { type: 'sibling-failed', error }
    endInstance(instance.cell)
  }
  return running
}
