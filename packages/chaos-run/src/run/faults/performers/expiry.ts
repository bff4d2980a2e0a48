// The fault `expiry`: hours or days pass within a second. The brokers' clocks move and their own rules decide what
// expires, so that only what the application has asked for, or what Kafka's defaults imply, can happen.
import type { Aim, PlannedFault } from '@actorlog/chaos/plan'
import type { ApplicationRunner } from '../../runner/runner.ts'
import { AIM_WAIT_MS } from '../aim.ts'
import type { Action } from '../windows.ts'
import { actOf } from './crash-and-pause.ts'
import type { Fired, Performer } from './performer.ts'

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS

/** The brokers look for what has expired this often, instead of every 10 s to 1 h. */
const CHECK_MS = 200
/** The clocks are ahead for a few checks. */
const PASSING_MS = 4 * CHECK_MS
/** The application is down until its members have been removed, and the time has passed. */
const EXPIRY_DOWN_MS = 1_500
/** For the application to finish what it has been fed. */
const QUIET_MS = { since: 500, max: 10_000 }

/** Broker properties for a run with this fault. The logs themselves must stay, since they are judged. */
export const EXPIRY_PROPERTIES: Readonly<Record<string, string>> = {
  'offsets.retention.check.interval.ms': String(CHECK_MS),
  'producer.id.expiration.check.interval.ms': String(CHECK_MS),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': String(CHECK_MS),
  'transaction.remove.expired.transaction.cleanup.interval.ms': String(CHECK_MS),
  'log.retention.ms': '-1',
}

export const expiry: Performer = {
  endsWork: true,
  signal: ({ params }) => (params['of'] === 'transactions' ? 'SIGSTOP' : undefined),
  suits: ({ context }, { params }) =>
    params['of'] !== 'transactions' || context.history.transactionalIds.size > 0,
  perform: (runner, fault, fired) => runner.faults.inTurn(() => expire(runner, fault, fired)),
}

async function expire(
  runner: ApplicationRunner,
  fault: PlannedFault,
  fired: Fired,
): Promise<boolean> {
  if (!(await runner.faults.awaitWork())) return false
  const { of } = fault.params
  const params = { ms: EXPIRY_DOWN_MS, downMs: EXPIRY_DOWN_MS }
  const inWindow = async (action: Action, aim: Aim): Promise<boolean> => {
    const act = actOf(runner, { ...fault, params }, action, () => {})
    const attempt = { action, aim, act, signal: runner.faults.closed, waitMs: AIM_WAIT_MS }
    return await runner.faults.despiteRestarts(
      async () => (await runner.windows.open(attempt)) || act(undefined),
    )
  }
  if (of === 'producers') {
    if (!(await expireProducers(runner))) {
      if (!runner.faults.closed.aborted)
        runner.faults.impossible.set(fault, 'sends go on without input')
      return false
    }
  } else if (of === 'transactions') {
    if (!(await inWindow('pause', 'send'))) return false
    await expireTransactions(runner)
  } else {
    if (!(await inWindow('crash', 'backlog'))) return false
    // Offsets expire only in a group without members.
    for (const each of runner.instances.running) runner.instances.crash(each, {}, EXPIRY_DOWN_MS)
    await expireOffsets(runner)
  }
  fired(String(of))
  return true
}

/** For an application that has just crashed. Kafka keeps offsets for 7 days, unless their commits ask for less. */
async function expireOffsets(runner: ApplicationRunner): Promise<void> {
  await runner.context.waits.sleep(EXPIRY_DOWN_MS - PASSING_MS - CHECK_MS)
  await runner.instances.beforeRestart(() =>
    pass(runner, DAY_MS, 'a day passes while the application is down'),
  )
}

/**
 * Kafka forgets an idle producer after a day, and its transactional id after 7 days. Nothing of an application that
 * goes on sending would expire, so then no time passes; resolves to whether it has.
 */
async function expireProducers(runner: ApplicationRunner): Promise<boolean> {
  const { waits, world } = runner.context
  const { runners } = runner.applications
  const startMs = world.nowMs
  const isQuiet = ({ context: { history } }: ApplicationRunner): boolean => {
    const sentMs = [history.sends.all.at(-1)?.atMs ?? 0, history.transactionCommits.at(-1) ?? 0]
    return world.nowMs - Math.max(startMs, ...sentMs) >= QUIET_MS.since
  }
  const resume = runner.applications.pauseInput()
  try {
    const isIdle = await waits.until(
      () => runners.every(isQuiet),
      QUIET_MS.max,
      runner.faults.closed,
    )
    // A consumer without a group keeps its offsets only by committing them again and again.
    const isKept = runners.every(
      ({ context: { history } }) => history.groups.size > 0 || history.counts.commits === 0,
    )
    const days = isKept ? 8 : 2
    if (isIdle) await pass(runner, days * DAY_MS, `${days} days pass without input`)
    return isIdle
  } finally {
    resume()
  }
}

/** For an application that has just been paused in a transaction, which Kafka lets last 15 minutes at most. */
async function expireTransactions(runner: ApplicationRunner): Promise<void> {
  await pass(runner, HOUR_MS, 'an hour passes while the application is paused in a transaction')
}

async function pass(runner: ApplicationRunner, ms: number, text: string): Promise<void> {
  const { world, waits } = runner.context
  if (world.advanceClocks === undefined) throw new Error('the clocks of these brokers cannot move')
  const restore = await world.advanceClocks(ms)
  // The open transactions of every application time out.
  runner.applications.note({
    type: 'fault',
    kind: 'expiry',
    forMs: PASSING_MS,
    text: `expiry: ${text}`,
  })
  await waits.sleep(PASSING_MS)
  await restore()
}
