// Brings a new call of the function to where its run is, by giving it the stored outcomes in their order. It never
// guesses: code that does not make the stored calls has the run held. Nothing is stored or performed here.
import { holdError } from '../../handlers/holds.ts'
import type { Changes } from '../decisions/changes.ts'
import { type Call, describeCall, type Origin } from '../function/calls.ts'
import { Execution } from '../function/execution.ts'
import type { Races } from '../function/waits.ts'
import type { WorkflowSettings } from '../settings.ts'
import type { Entry } from '../store/records.ts'
import { OpenEntries } from './open-entries.ts'

/** A run whose function is in memory. */
export interface LiveRun {
  readonly execution: Execution
  readonly open: OpenEntries
}

/** What is stored of a run. The outcomes become the function's own. */
export interface StoredRun extends Origin {
  readonly entries: readonly Entry[]
}

/** For a replay that only finds out what the function would do. */
export interface Trial {
  readonly distort?: Races['distort']
  /** A condition that the journal has as met must be. */
  readonly testsConditions?: boolean
}

const FOREIGN =
  "awaiting something other than a method of 'this', such as fetch() or setTimeout(). Move that into a step of its own."

/** Rejects with the error of a hold. The calls that are new stay in `execution.calls`. */
export async function replay(
  settings: WorkflowSettings,
  stored: StoredRun,
  { distort, testsConditions }: Trial = {},
): Promise<LiveRun> {
  const { version, entries } = stored
  if (version > settings.version) {
    const text = `The run was started with version ${version}, and this code has version ${settings.version}. Run the newer code.`
    throw holdError('journal', text)
  }
  const execution = new Execution(settings)
  execution.races.distort = distort
  const callsOf = (entry: Entry): Call[] => {
    const calls = execution.take(entry, entry.isRefused)
    const isHandled = entry.type === 'handler' && execution.handlers.has(entry.name)
    if (calls.length === 0 && !isHandled) throw mismatchError(execution, entry)
    return calls
  }
  await execution.begin(stored)
  const ended = entries.flatMap((entry) => (entry.end === undefined ? [] : { entry, ...entry.end }))
  for (const { entry, outcome, at } of ended.sort((a, b) => a.position - b.position)) {
    const calls = callsOf(entry)
    const [call] = calls
    if (testsConditions && call?.type === 'condition' && 'value' in outcome && !call.isMet?.())
      throw mismatchError(execution, entry)
    await execution.deliver({ entry, calls, outcome, at })
  }
  const open = new OpenEntries()
  for (const entry of entries)
    if (entry.end === undefined) for (const call of callsOf(entry)) open.add({ entry, call })
  if (entries.length > 0) execution.forgetPast()
  return { execution, open }
}

export function storedRunOf(changes: Changes): StoredRun {
  const { id, state } = changes.run
  const { token, version, continuedAt, startedAt } = state
  const input = changes.read<StoredRun['input']>(changes.keys.input)
  const entries = changes.readEntries()
  return { id, token, version, startedAt: continuedAt ?? startedAt ?? 0, input, entries }
}

/** Throws the error of a hold if the function depends on anything but its outcomes. */
export function checkReplayable({ execution, open }: LiveRun): void {
  const { strayed, end, calls, handlers } = execution
  if (strayed !== undefined) throw holdError('journal', `The function ${strayed} after ${FOREIGN}`)
  if (end === undefined && open.all.size + calls.size + handlers.size === 0)
    throw holdError('journal', `The function is ${FOREIGN}`)
}

function mismatchError({ calls, end }: Execution, entry: Entry): Error {
  const last = [...calls.values()].at(-1)
  const waits = last === undefined ? 'does not get there' : `calls ${describeCall(last)}`
  const text = `The journal has ${describeCall(entry)}, but this code ${end === undefined ? waits : 'ends before that'}. If the code has changed, run the earlier code, or keep its way behind 'this.version'. If not, its way depends on something that is not stored, such as Date.now(): use this.now, or a step.`
  return holdError('journal', text)
}
