// Finds the calls that only an async function waits for which has lost a race. Nothing links the promise of such a
// function to what it awaits. So a trial replay cancels the call, and looks which promises settle (decision 0013).
import { traceHandler } from '@actorlog/runtime/actors'
import type { Changes } from '../decisions/changes.ts'
import { cancelledOutcome } from '../decisions/children.ts'
import { type Call, callId, isWaitedFor, signalsOf } from '../function/calls.ts'
import type { Execution } from '../function/execution.ts'
import type { Outcome } from '../store/records.ts'
import { type LiveRun, replayCalls, storedRunOf } from './replay.ts'

/** A branch that makes so many calls in a row after the error is taken to catch it for ever. */
const ROUNDS_MAX = 20

/** 'joined': a `Promise.allSettled` or `any` has got the error, and waits for further calls. */
type Verdict = 'lost' | 'joined' | 'awaited'

/** What the last trial of a function has found, with its numbers of calls and of races by then. */
const lastTrials = new WeakMap<Execution, { lost: Set<Call>; calls: number; races: number }>()

/** The steps, sends and children that must finish before the run ends, although the function has ended. */
export function unawaitedWork({ run }: Changes, live: LiveRun): Call[] {
  const { end } = live.execution
  if (end === undefined || 'error' in end) return []
  return openCalls(live).filter((call) => isWaitedFor(call, run.state))
}

/** Marks them where that matters now: calls that would delay the run's end, and receives that would take a signal. */
export async function markLosers(changes: Changes, live: LiveRun): Promise<void> {
  const { execution } = live
  const calls =
    execution.end === undefined
      ? takers(changes, live)
      : unawaitedWork(changes, live).filter(isWork)
  const clear = calls.findIndex((call) => !execution.mayHaveLost(call))
  const suspects = clear === -1 ? calls : calls.slice(0, clear)
  if (suspects.length === 0) return
  if (!haveStillLost(live, suspects)) {
    const { settings, id } = changes.run
    const origin = { name: settings.name, id, handler: 'trial', input: '' }
    // The rejections that the trial leaves unhandled are not the run's.
    const count = await traceHandler({ report() {} }, origin, () => countLosers(changes, suspects))
    suspects.length = Number(count)
    const { stepCount, races } = execution
    lastTrials.set(execution, { lost: new Set(suspects), calls: stepCount, races: races.count })
  }
  for (const call of suspects) execution.markLost(call)
}

/**
 * A trial after each step would take quadratic time. While a step runs, a receive that is awaited again only gets its
 * signal later. That changes no result unless it is in a race, and the wait ends when the journal has doubled.
 */
function haveStillLost(live: LiveRun, suspects: readonly Call[]): boolean {
  const { end, races, stepCount } = live.execution
  const last = lastTrials.get(live.execution)
  if (end !== undefined || last?.races !== races.count || stepCount > 2 * last.calls) return false
  return suspects.every((it) => last.lost.has(it)) && awaitedCalls(live).some(isStep)
}

function isStep({ type }: Call): boolean {
  return type === 'step'
}

function isWork({ type }: Call): boolean {
  return type === 'step' || type === 'child'
}

function openCalls({ open, execution }: LiveRun): Call[] {
  return [...[...open.all.values()].map(({ call }) => call), ...execution.calls.values()]
}

function awaitedCalls(live: LiveRun): Call[] {
  return openCalls(live).filter(({ hasLost }) => !hasLost)
}

/** The receives that would get the stored signals, in that order. In a run without `rules`, a loser goes on. */
function takers({ run: { state } }: Changes, live: LiveRun): Call[] {
  if (state.rules === undefined || state.signals.length === 0) return []
  const calls = awaitedCalls(live).sort((a, b) => b.after - a.after)
  const names = [...new Set(state.signals.flatMap(({ name, request }) => (request ? [] : name)))]
  return [...new Set(names.flatMap((name) => calls.filter((it) => signalsOf(it).includes(name))))]
}

/** How many of the first suspects have lost. After one that has not, the trial shows nothing more. */
async function countLosers(changes: Changes, suspects: readonly Call[]): Promise<number> {
  const trial = await replayCalls(changes.run.settings, storedRunOf(changes))
  if (trial === undefined) return 0
  const calls = new Map(openCalls(trial).map((call) => [callId(call), call]))
  let count = 0
  for (const [at, suspect] of suspects.entries()) {
    const call = calls.get(callId(suspect))
    const verdict = call && (await verdictOf(trial.execution, call, cancelledOutcome(changes)))
    if (verdict === 'lost') count = at + 1
    else if (verdict !== 'joined' || !isWork(suspect)) break
  }
  return count
}

async function verdictOf(execution: Execution, call: Call, error: Outcome): Promise<Verdict> {
  if (call.hasLost) return 'lost'
  const { end, races } = execution
  races.settled.length = 0
  let calls = [call]
  for (let round = 0; round < ROUNDS_MAX && calls.length > 0; round++)
    calls = await execution.reject(calls, error)
  if (execution.end !== end) return 'awaited'
  // A loop that never ends may still need its signals, but it must not keep the run from ending.
  if (calls.length > 0) return isWork(call) ? 'lost' : 'awaited'
  if (races.settled.some(({ wasLoser }) => wasLoser)) return 'lost'
  return races.settled.some(({ hasLost }) => !hasLost) ? 'joined' : 'awaited'
}
