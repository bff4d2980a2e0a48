// The faults `crash-client` and `pause-client`, each inside a window of the application.

import type { Aim, PlannedFault } from '@actorlog/chaos/plan'
import type { Origin } from '../../../tap/events.ts'
import type { ApplicationRunner } from '../../runner/runner.ts'
import { AIM_WAIT_MS, aimOf } from '../aim.ts'
import type { Action, Attempt } from '../windows.ts'
import type { Fired, Performer } from './performer.ts'
import { awaitTakeover } from './takeover.ts'

/** How long the battery waits for the moment of a crash: Kafka Streams commits every 30 s. */
const MOMENT_MS = 40_000

export const crashClient: Performer = {
  endsWork: true,
  suits,
  perform: (runner, fault, fired, origin) => crashOrPause(runner, fault, 'crash', fired, origin),
}

export const pauseClient: Performer = {
  ...crashClient,
  signal: () => 'SIGSTOP',
  perform: (runner, fault, fired, origin) => crashOrPause(runner, fault, 'pause', fired, origin),
}

function suits({ context, services }: ApplicationRunner, { after }: PlannedFault): boolean {
  const { sends, counts, transactionalIds, groups } = context.history
  if (after === 'call' || after === 'held-call') return services.hasCalls
  if (after === 'send' || after === 'held-send') return sends.counts.sent > 0
  if (after === 'transaction') return transactionalIds.size > 0
  if (after === 'commit' || after === 'processing') return groups.size + counts.commits > 0
  return after === undefined || counts.fetched > 0
}

async function crashOrPause(
  runner: ApplicationRunner,
  fault: PlannedFault,
  action: Action,
  fired: Fired,
  origin: Origin | undefined,
): Promise<boolean> {
  const { windows, policy, applications } = runner
  const { after, when } = fault
  const act = actOf(runner, fault, action, fired)
  const attempt = { action, act, signal: runner.faults.closed }
  const lasting = async (hasActed: boolean): Promise<boolean> => {
    if (hasActed) await outlast(runner, fault)
    return hasActed
  }
  if (after !== undefined) {
    const waitMs = policy.hasTrials ? momentMs(runner, after) : undefined
    if (waitMs === 0) return false
    const { input } = fault
    const openFor = (ms: number | undefined): Promise<boolean> =>
      windows.open({ ...attempt, aim: after, waitMs: ms, input })
    // The moment may still come while input is unfinished, as after a lease. A crash at a call awaits that by itself.
    const mayCome = (): boolean =>
      policy.hasTrials && after !== 'call' && !applications.hasFinishedInput && !applications.exit
    const open = async (): Promise<boolean> =>
      (await openFor(waitMs)) || (mayCome() && (await openFor(applications.times.patienceMs)))
    return await lasting(await runner.faults.despiteRestarts(open))
  }
  if (!('atMs' in when)) return await lasting(act(aimOf(fault), origin))
  const open = async (): Promise<boolean> => {
    const aim = windows.next(action)
    const hasActed = aim && (await windows.open({ ...attempt, aim, waitMs: AIM_WAIT_MS }))
    return hasActed || act(undefined)
  }
  return await runner.faults.inTurn(
    async () =>
      (await runner.faults.awaitWork()) &&
      (await lasting(await runner.faults.despiteRestarts(open))),
  )
}

/** A first commit is not awaited if a process has worked that long without one, or has even shut down without one. */
function momentMs(runner: ApplicationRunner, aim: Aim): number {
  const { history, world } = runner.context
  const { events, counts } = history
  if ((aim !== 'commit' && aim !== 'processing') || counts.commits > 0)
    return runner.applications.times.workMs(MOMENT_MS)
  const starts = events.flatMap(({ type, atMs }) => (type === 'started' ? atMs : []))
  const longestMs = Math.max(...starts.map((atMs, at) => (starts[at + 1] ?? world.nowMs) - atMs))
  const isShown = longestMs >= MOMENT_MS || events.some(({ type }) => type === 'terminated')
  return isShown ? 0 : MOMENT_MS - (world.nowMs - (starts.at(-1) ?? 0))
}

/** Waits until a pause is over. */
export async function outlast(
  runner: ApplicationRunner,
  { params: { ms }, input }: PlannedFault,
): Promise<void> {
  if (input?.isLasting) await awaitTakeover(runner)
  else if (ms !== undefined) await runner.context.waits.sleep(Number(ms), runner.faults.closed)
}

/** What a window calls at its moment. */
export function actOf(
  runner: ApplicationRunner,
  fault: PlannedFault,
  action: Action,
  fired: Fired,
): Attempt['act'] {
  const { id, params } = fault
  const { context, instances, windows } = runner
  return (aim, origin = {}) => {
    // An instance that was launched while the fault waited may not take its signal.
    if (runner.faults.whyImpossible(fault) !== undefined) return false
    const running = instances.running.filter(({ number }) => (origin.instance ?? number) === number)
    const random = context.world.random(`fault/${id}/${runner.faults.acts++}`)
    const instance = running[random.below(Math.max(1, running.length))]
    if (instance === undefined) return false
    if (action === 'pause') instances.pause(instance, aim, Number(params['ms']), origin.peer)
    else
      instances.crash(
        instance,
        { window: aim, heldSinceMs: windows.heldSinceMs },
        Number(params['downMs']),
      )
    if (action === 'crash' && aim === 'processing') context.history.withholdCommit()
    windows.count(action, aim)
    fired(`instance ${instance.slot + 1}`)
    return true
  }
}
