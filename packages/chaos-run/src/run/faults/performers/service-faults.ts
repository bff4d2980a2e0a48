// The faults of services: when each begins, and how long it lasts.

import type { PlannedFault } from '@actorlog/chaos/plan'
import type { Removal } from '@actorlog/chaos/world'
import { seconds } from '@actorlog/io-interfaces/wording'
import { type Outage, outageText } from '../../../facts/trials.ts'
import { isWork } from '../../inputs/polls.ts'
import { atNextInput } from '../../inputs/single-inputs.ts'
import type { ApplicationRunner } from '../../runner/runner.ts'
import { ServiceDelays } from '../../services/service-delays.ts'
import { serviceRule } from '../../services/services.ts'
import { DOWN_MS } from '../../steps/moments.ts'
import { AIM_WAIT_MS, TRIES } from '../aim.ts'
import { actOf } from './crash-and-pause.ts'
import type { Fired, Performer } from './performer.ts'

/** An application that has finished its input, and has made no call for so long, is not retrying in the background. */
const GIVEN_UP_MS = 1_500
/** A fault waits for a call for twice the application's longest silence, and at most so long. */
const CALL_MS_MAX = 40_000

export function serviceFault(kind: string): Performer {
  return {
    suits: ({ services }) => services.hasCalls,
    hitsAll: () => true,
    async perform(runner, fault, fired) {
      const { faults } = runner
      const disturb = async (): Promise<Outage | undefined> =>
        (await faults.awaitWork()) && !faults.closed.aborted
          ? await disturbService(runner, kind, fault, fired)
          : undefined
      for (let tries = 0; tries < TRIES && !faults.outages.has(fault); tries++) {
        const outage = await faults.inTurn(disturb)
        if (outage !== undefined) faults.outages.set(fault, outage)
      }
      return true
    },
  }
}

/** One try of a fault of this kind. Resolves to how long it has lasted; undefined if it met no call. */
async function disturbService(
  runner: ApplicationRunner,
  kind: string,
  fault: PlannedFault,
  fired: Fired,
): Promise<Outage | undefined> {
  const { context, services, policy, windows, faults } = runner
  const { world, waits, history } = context
  const { forMs = 0, params, input } = fault
  const how = params['status'] === undefined ? '' : ` answers with ${params['status']}`
  const what = `${kind}: ${params['service'] ?? 'every service'}${how}`
  const planned = input?.isLasting ? `for up to ${seconds(forMs)}` : `for ${seconds(forMs)}`
  const note = (): void => context.note({ type: 'fault', kind, forMs, text: `${what}, ${planned}` })
  // It is meant for a certain call of a record, so the count begins with a record, and the time at that call.
  const isAimed = policy.hasTrials && (params['skip'] ?? params['connections']) !== undefined
  let acted: { readonly firstMs: number; lastMs: number } | undefined
  let hasExited = false
  let held: HeldSend | undefined
  const delays = new ServiceDelays(world)
  const ruleOf = (): ReturnType<typeof serviceRule> =>
    delays.of(
      serviceRule(
        kind,
        fault,
        (where) => {
          if (isAimed && acted === undefined) note()
          if (input?.heldTopic !== undefined) held ??= crashAtSend(runner, fault)
          acted = { firstMs: acted?.firstMs ?? world.nowMs, lastMs: world.nowMs }
          fired(where)
        },
        (event) => isWork(services.poll, event),
      ),
    )
  const hasActed = (): boolean => acted !== undefined
  const atOnce = (): Removal => {
    note()
    const remove = services.rules.add(ruleOf())
    windows.widen()
    return remove
  }
  if (runner.arranged.isWanted) await runner.arranged.arrange(faults.closed)
  const unlisten = runner.instances.onExit(() => {
    hasExited = acted !== undefined
  })
  // Further input would hide that the application has given up the first.
  const resume = input?.isLasting || input?.heldTopic ? runner.applications.pauseInput() : undefined
  const remove = isAimed
    ? await atNextInput(runner, ruleOf, hasActed, faults.closed, input?.kind)
    : atOnce()
  // One slow connection shows something only if other inputs pass it.
  if (isAimed && params['connections'] !== undefined) runner.applications.giveInput('window')
  const beginMs = world.nowMs
  // Its planned time may lie between two calls of a slow application or a batch. It then counts from the next one.
  const limitMs = Math.min(CALL_MS_MAX, 2 * services.silenceMs)
  const isLengthened =
    !isAimed && policy.followsApplication && !(await waits.until(hasActed, forMs, faults.closed))
  if (isLengthened) await waits.until(hasActed, limitMs, faults.closed)
  const sinceMs = isAimed || isLengthened ? (acted?.firstMs ?? beginMs) : beginMs
  const hasFinished = finishedTest(runner)
  const hasGivenUp = (): boolean =>
    acted !== undefined &&
    world.nowMs - acted.lastMs >= runner.applications.times.quietMs(GIVEN_UP_MS) &&
    hasFinished()
  const leftMs = sinceMs + forMs - world.nowMs
  const isOver = (): boolean =>
    input?.isLasting === true && (hasExited || held?.hasCome() === true || hasGivenUp())
  const isCutShort = await waits.until(isOver, leftMs, faults.closed)
  for (const end of [remove, unlisten]) end()
  delays.release()
  const endMs = world.nowMs
  if (held) await held.finish()
  resume?.()
  if (acted === undefined) return undefined
  const outage: Outage = {
    ms: endMs - sinceMs,
    ...(isCutShort && { until: hasExited ? 'exited' : 'gave up its input' }),
  }
  const subject = runner.name === undefined ? '' : `${runner.name}: `
  if (input?.isLasting)
    history.faultEnded(kind, outage.ms, `${subject}${what}, for ${outageText(outage)}`)
  else if (isLengthened)
    history.faultEnded(
      kind,
      world.nowMs - beginMs,
      `${subject}${what}, for ${seconds(world.nowMs - beginMs)}`,
    )
  return outage
}

/** A crash that waits for a send. */
interface HeldSend {
  hasCome(): boolean
  /** Waits for the crash, or calls it off if no send comes soon. */
  finish(): Promise<void>
}

/**
 * Holds the next send to the fault's `heldTopic`. An application that does not await it commits, and so loses its
 * input.
 */
function crashAtSend(runner: ApplicationRunner, fault: PlannedFault): HeldSend {
  const { windows, faults, context, applications } = runner
  const calledOff = new AbortController()
  let isOver = false
  const crash = windows
    .open({
      action: 'crash',
      aim: 'held-send',
      input: fault.input,
      act: actOf(runner, { ...fault, params: { downMs: DOWN_MS } }, 'crash', () => {}),
      signal: AbortSignal.any([faults.closed, calledOff.signal]),
    })
    .finally(() => {
      isOver = true
    })
  const hasCome = (): boolean => isOver || windows.heldSinceMs !== undefined
  return {
    hasCome,
    async finish() {
      if (!(await context.waits.until(hasCome, applications.times.workMs(AIM_WAIT_MS))))
        calledOff.abort()
      await crash
    },
  }
}

/** Whether the application has answered each request and committed each record that it has got. */
function finishedTest({ context: { history }, requests }: ApplicationRunner): () => boolean {
  const { unanswered } = history.http.counts
  return () =>
    requests.inFlight === 0 &&
    history.http.counts.unanswered === unanswered &&
    (requests.isUsed || history.counts.commits > 0) &&
    history.reads.every(
      (each) =>
        each.fetchedEnd <= Math.max(0, ...each.committedOffsets().values()) ||
        (each.isShared && each.isAcknowledged(each.fetchedEnd - 1)),
    )
}
