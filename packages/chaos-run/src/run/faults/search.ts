// Repeats the crashes and pauses of a plan in one window after another, for as long as there is time. It adds no kind
// of fault that the plan does not name: an application need not survive those.
import type { PlannedFault } from '@actorlog/chaos/plan'
import type { ApplicationRunner } from '../runner/runner.ts'
import { actionOf } from './application-faults.ts'
import type { Fired } from './performers/performer.ts'

/** Undisturbed work between two tries: the judge compares with it. */
export const CALM_MS = 1_000
/** Besides the time of a start: the application is at work again when another fault begins. */
const MARGIN_MS = 2_000
/** What a crash shows does not depend on how long it lasts. */
const DOWN_MS_MAX = 500
/** Starts that take longer use up the time, so it is stretched until each window has been tried. */
const SLOW_START_MS = 4_000
/** Six windows, at a start of 10 s. */
const STRETCH_MS_MAX = 60_000
/** A partition is not kept empty for longer, if no crash comes. */
const HOLD_BACK_MS = 15_000

/** One occurrence of each crash and pause that leaves its moment open; one `at` with `after`, and `on`, do not. */
export function searchedFaults(faults: readonly PlannedFault[]): readonly PlannedFault[] {
  const open = faults.filter(
    (fault) =>
      actionOf(fault) !== undefined &&
      'atMs' in fault.when &&
      (fault.after === undefined || fault.id.includes('.')),
  )
  return [...new Map(open.map((fault) => [fault.id.split('.')[0], fault])).values()]
}

/** Searches for `ms` from now, when the times of `faults` begin to count. */
export async function search(
  runner: ApplicationRunner,
  faults: readonly PlannedFault[],
  ms: number,
  firedOf: (fault: PlannedFault) => Fired,
): Promise<void> {
  const { context, instances, feeds } = runner
  const { world, waits } = context
  const startMs = world.nowMs
  const searched = searchedFaults(faults)
  const takesTurns = searched.some((each) => actionOf(each) === 'crash' && each.after === undefined)
  const isCutShort = (): boolean =>
    takesTurns && instances.startMs > SLOW_START_MS && !runner.windows.hasTriedAll
  const leftMs = (): number =>
    startMs + ms + (isCutShort() ? Math.min(ms, STRETCH_MS_MAX) : 0) - world.nowMs
  if (searched.length === 0) return
  const cancelRelease = world.later(HOLD_BACK_MS, () => feeds.release())
  // A pause shows something new only where another process can take over.
  const isUseful = (fault: PlannedFault): boolean => actionOf(fault) === 'crash' || hasPeers(runner)
  const restartMs = (fault: PlannedFault): number =>
    actionOf(fault) === 'crash' ? instances.startMs : 0
  const roomMs = (fault: PlannedFault): number =>
    Math.min(leftMs(), untilOtherMs(faults, world.nowMs - startMs) - restartMs(fault) - MARGIN_MS) -
    Number(fault.params['ms'] ?? 0)
  const possible = (): readonly PlannedFault[] =>
    instances.isAtWork && !feeds.isBehind && !runner.isRecovering && runner.recovery.isComplete
      ? searched.filter((fault) => isUseful(fault) && roomMs(fault) > CALM_MS)
      : []
  const { closed } = runner.faults
  for (let turn = 0; ; turn++) {
    if (!(await waits.until(() => possible().length > 0, leftMs(), closed))) break
    if (turn > 0 && !(await waits.sleep(CALM_MS, closed))) break
    const fault = possible()[turn % possible().length]
    const action = fault && actionOf(fault)
    if (fault === undefined || action === undefined) continue
    const late = new AbortController()
    const giveUp = (): void => late.abort()
    const cancel = world.later(roomMs(fault), giveUp)
    closed.addEventListener('abort', giveUp)
    const downMs = Math.min(DOWN_MS_MAX, Number(fault.params['downMs'] ?? 0))
    const brief = { ...fault, params: { ...fault.params, downMs } }
    const repeat = (): Promise<void> =>
      runner.faults.repeat(brief, action, firedOf(fault), late.signal)
    await runner.applications.inTurn(runner, repeat, late.signal)
    closed.removeEventListener('abort', giveUp)
    cancel()
  }
  cancelRelease()
  feeds.release()
}

function hasPeers({ instances, context }: ApplicationRunner): boolean {
  const groups = [...context.history.members.values()].map(({ group }) => group)
  return instances.slots > 1 || new Set(groups).size < groups.length
}

/** The time until the next planned fault that a try would get in the way of; 0 during one. */
function untilOtherMs(faults: readonly PlannedFault[], nowMs: number): number {
  const times = faults.flatMap((fault) => {
    const { when, after, forMs, params } = fault
    // These wait for their turn.
    if (!('atMs' in when) || (actionOf(fault) === 'crash' && after === undefined)) return []
    const endMs = when.atMs + Number(forMs ?? params['ms'] ?? params['downMs'] ?? 0) + MARGIN_MS
    return endMs > nowMs ? [Math.max(0, when.atMs - nowMs)] : []
  })
  return times.reduce((least, each) => Math.min(least, each), Number.POSITIVE_INFINITY)
}
