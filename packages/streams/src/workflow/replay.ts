// Brings a new call of the function to where its run is, by giving it the stored outcomes in their order. It never
// guesses: code that does not make the stored calls has the run held. Nothing is stored or performed here.
import { holdError } from '../handlers/holds.ts'
import { type Call, callId, describeCall, Execution } from './execution.ts'
import type { Entry, Outcome, RunState } from './records.ts'
import type { WorkflowSettings } from './settings.ts'

/** An entry that has not ended, and the call that waits for it. */
export interface OpenEntry {
  readonly entry: Entry
  readonly call: Call
}

/** A run whose function is in memory. */
export interface LiveRun {
  readonly execution: Execution
  /** By number. */
  readonly open: Map<number, OpenEntry>
}

/** What is stored of a run. The outcomes become the function's own. */
export interface StoredRun extends Pick<RunState, 'version'> {
  readonly id: string
  readonly input: Outcome
  readonly entries: readonly Entry[]
}

const FOREIGN =
  'awaiting something other than a step, sleep, receive or child. Move that into a step of its own.'

/** Rejects with the error of a hold. The calls that are new stay in `execution.calls`. */
export async function replay(settings: WorkflowSettings, stored: StoredRun): Promise<LiveRun> {
  const { id, version, input, entries } = stored
  if (version > settings.version) {
    const text = `The run was started with version ${version}, and this code has version ${settings.version}. Run the newer code.`
    throw holdError('journal', text)
  }
  const execution = new Execution(settings)
  const callOf = (entry: Entry): Call => {
    const call = entry.isRefused ? execution.takeFrom(callId(entry)) : execution.take(callId(entry))
    if (call === undefined) throw mismatchError(execution, entry)
    return call
  }
  await execution.begin(id, version, input)
  const ended = entries.flatMap((entry) => (entry.end === undefined ? [] : { entry, ...entry.end }))
  for (const { entry, outcome } of ended.sort((a, b) => a.position - b.position))
    await execution.deliver(callOf(entry), outcome)
  const open = new Map<number, OpenEntry>()
  for (const entry of entries)
    if (entry.end === undefined) open.set(entry.number, { entry, call: callOf(entry) })
  return { execution, open }
}

/** Throws the error of a hold if the function depends on anything but its outcomes. */
export function checkReplayable({ execution, open }: LiveRun): void {
  const { strayed, end, calls } = execution
  if (strayed !== undefined) throw holdError('journal', `The function ${strayed} after ${FOREIGN}`)
  if (end === undefined && open.size + calls.size === 0)
    throw holdError('journal', `The function is ${FOREIGN}`)
}

function mismatchError({ calls, end }: Execution, entry: Entry): Error {
  const last = [...calls.values()].at(-1)
  const waits = last === undefined ? 'does not get there' : `calls ${describeCall(last)}`
  const text = `The journal has ${describeCall(entry)}, but this code ${end === undefined ? waits : 'ends before that'}. Run the code that the run began with, or keep its way behind 'this.version'.`
  return holdError('journal', text)
}
