// Brings a new call of the function to where its run is, by giving it the stored outcomes in their order, and notes
// where it differs from the journal. Nothing is stored or performed here.
import { unpackThrown } from '@actorlog/runtime/actors'
import { holdError } from '@actorlog/stateful-engine/handlers'
import type { Changes } from '../decisions/changes.ts'
import { type Call, callId, isMet, type Origin } from '../function/calls.ts'
import { Execution, type Observer } from '../function/execution.ts'
import type { Races } from '../function/waits.ts'
import type { WorkflowSettings } from '../settings.ts'
import type { Entry, Handled, Outcome, Request, RunState, SkippedSends } from '../store/records.ts'
import { AddedSends, comparePastCalls, type Past } from './added-calls.ts'
import {
  compareCall,
  compareDraws,
  compareHandler,
  type Difference,
  handledOf,
  missingCall,
  signatureOf,
} from './differences.ts'
import { OpenEntries } from './open-entries.ts'

/** A run whose function is in memory. */
export interface LiveRun {
  readonly execution: Execution
  readonly open: OpenEntries
}

/** What a replay has come to. The calls that are new stay in `execution.calls`. */
export interface Replayed extends LiveRun {
  readonly entries: readonly Entry[]
  /** Those that a call of the code has got. */
  readonly taken: ReadonlySet<Entry>
  /** In the order of the journal, without those that a person has accepted. */
  readonly differences: readonly Difference[]
  /** The entries among them that the code has not called at all. */
  readonly uncalled: readonly Entry[]
  /** The sends among them, which the code has added to the run's past. They were left out. */
  readonly skipped: readonly Call[]
  /** What is to be stored if the run goes on without those. */
  readonly skippedSends: SkippedSends
}

/** What is stored of a run. The outcomes become the function's own. */
export interface StoredRun extends Origin {
  readonly entries: readonly Entry[]
  readonly state: Pick<RunState, 'drawn' | 'redrawn' | 'warnings'>
  requestOf(id: string): Request | undefined
  skippedSends(): SkippedSends | undefined
}

/** For a replay that only finds out what the function would do. */
export interface Trial {
  readonly distort?: Races['distort']
  /** A condition that the journal has as met must be. */
  readonly testsConditions?: boolean
  /** It sees only what the journal does not have. */
  readonly observer?: Observer | undefined
  /** Without it, no new call is a difference. */
  readonly past?: Past
  /** It is no trial and repeats nothing, as the function has not run before. */
  readonly isFirstCall?: boolean
}

const FOREIGN =
  "awaiting something other than a method of 'this', such as fetch() or setTimeout(). Move that into a step of its own."
/** Each outcome searches the entries that were not called, so a replay ends with so many. */
const UNCALLED_MAX = 1000
const NOT_CALLED = signatureOf({ kind: 'call' })

export async function replay(
  settings: WorkflowSettings,
  stored: StoredRun,
  { distort, testsConditions, observer, past, isFirstCall = false }: Trial = {},
): Promise<Replayed> {
  if (stored.version > settings.version) {
    const text = `The run was started with version ${stored.version}, and this code has version ${settings.version}. Run the newer code.`
    throw holdError('journal', text)
  }
  const entries = withoutReplaced(stored.entries)
  const execution = new Execution(settings)
  execution.races.distort = distort
  execution.isLive = isFirstCall
  const { redrawn } = stored.state
  if (redrawn?.token === stored.token) execution.redrawnAfter = redrawn.after
  const found: Difference[] = []
  const taken = new Set<Entry>()
  const answers = new Map<Entry, Outcome>()
  const ended = entries.flatMap((entry) => (entry.end === undefined ? [] : { entry, ...entry.end }))
  const positions = new Set(ended.map(({ position }) => position))
  /** What a handler has thrown, where the journal cannot tell whether it did so before. */
  let thrown: Outcome | undefined
  const take = (entry: Entry): Call[] => {
    taken.add(entry)
    const calls = execution.take(entry, entry.isRefused)
    if (calls[0] !== undefined) found.push(...compareCall(stored, entry, calls[0]))
    else found.push(...compareDraws(entry, entry.drawn, execution.drawn))
    return calls
  }
  const isCalled = (entry: Entry): boolean =>
    entry.type === 'handler' ? execution.handlers.has(entry.name) : execution.has(entry)
  const advanced = (position: number): void => {
    const { drawn } = stored.state
    for (const [entry, outcome] of execution.takeAnswers()) {
      const handled = handledIn(stored, entry, positions)
      answers.set(entry, outcome)
      if (handled !== undefined) found.push(...compareHandler(entry, handled, outcome))
      else if ('error' in outcome) thrown = outcome
    }
    if (drawn?.after === position && drawn.token === stored.token)
      found.push(...compareDraws(undefined, drawn, execution.drawn))
  }
  const added = new AddedSends(stored, past)
  const skipAdded = async (first: Promise<void>): Promise<void> => {
    let skipping: Promise<void> | undefined = first
    for (; skipping !== undefined; skipping = added.skip(execution, entries)) await skipping
  }
  if (entries.length === 0) execution.observer = observer
  await execution.begin(stored)
  const atFirst = added.skip(execution, entries)
  if (atFirst !== undefined) await skipAdded(atFirst)
  advanced(0)
  // An entry waits here if the code calls it later than the journal has it, or never.
  const due: typeof ended = []
  const nextReady = (): (typeof due)[number] | undefined => due.find((it) => isCalled(it.entry))
  for (const next of ended.sort((a, b) => a.position - b.position)) {
    if (!isCalled(next.entry)) found.push(missingCall(execution, next.entry, thrown))
    if (due.push(next) > UNCALLED_MAX) break
    for (let ready = nextReady(); ready !== undefined; ready = nextReady()) {
      const { entry, outcome, at, position } = ready
      due.splice(due.indexOf(ready), 1)
      const calls = take(entry)
      const [call] = calls
      if (testsConditions && call?.type === 'condition' && 'value' in outcome && !isMet(call))
        found.push(missingCall(execution, entry))
      await execution.deliver({ entry, calls, outcome, at })
      const skipping = added.skip(execution, entries)
      if (skipping !== undefined) await skipAdded(skipping)
      advanced(position)
    }
  }
  execution.observer = observer
  const open = new OpenEntries()
  const uncalled = due.map(({ entry }) => entry)
  for (const entry of entries) {
    if (entry.end !== undefined) continue
    if (isCalled(entry)) for (const call of take(entry)) open.add({ entry, call })
    else if (uncalled.push(entry)) found.push(missingCall(execution, entry, thrown))
  }
  for (const id of stored.entries.filter((it) => !taken.has(it)).map(callId))
    open.leftOut.set(id, (open.leftOut.get(id) ?? 0) + 1)
  for (const entry of execution.unendedHandlers) {
    const handled = handledIn(stored, entry, positions)
    if (handled?.after !== undefined) found.push(...compareHandler(entry, handled))
  }
  // This code may end a handler sooner, whose caller still waits.
  if (entries.length > 0) execution.forgetPast([...answers].filter(([it]) => isAsking(stored, it)))
  const differences = found.filter((it) => !it.entry?.accepted?.includes(signatureOf(it)))
  const calls = {
    skipped: added.found,
    uncalled: uncalled.filter((it) => !it.accepted?.includes(NOT_CALLED)),
  }
  for (const it of past ? comparePastCalls(stored, execution, past, calls, open) : [])
    differences.push(it)
  return { execution, open, entries, taken, differences, ...calls, skippedSends: added.record }
}

/** For a trial: undefined if the function has not made the calls of the journal. */
export async function replayCalls(
  ...args: Parameters<typeof replay>
): Promise<Replayed | undefined> {
  const replayed = await replay(...args)
  return replayed.differences.some(({ kind }) => kind === 'call') ? undefined : replayed
}

export function storedRunOf(changes: Changes): StoredRun {
  const { id, state } = changes.run
  const { token, version, rules, hasStrictRules, continuedAt, startedAt } = state
  return {
    ...{
      id,
      token,
      version,
      rules,
      hasStrictRules,
      state,
      startedAt: continuedAt ?? startedAt ?? 0,
    },
    input: changes.read(changes.keys.input),
    entries: changes.readEntries(),
    requestOf: (request) => changes.read(changes.keys.request(request)),
    skippedSends: () => changes.read(changes.keys.skippedSends),
  }
}

/** Throws the error of a hold if the function depends on anything but its outcomes. */
export function checkReplayable({ execution, open }: LiveRun): void {
  const { strayed, end, calls, handlers } = execution
  execution.checkDraws()
  if (strayed !== undefined) throw holdError('journal', `The function ${strayed} after ${FOREIGN}`)
  if (end === undefined && open.all.size + calls.size + handlers.size === 0)
    throw holdError('journal', `The function is ${FOREIGN}`)
}

/**
 * How the handler has ended, as far as that is known. Without `after`, it is only known not to have thrown so far.
 * Before 0.4.0, only the answers to asks with a key were stored, and a warning if the handler of a signal had thrown.
 */
function handledIn(stored: StoredRun, entry: Entry, positions: Set<number>): Handled | undefined {
  const { handled, request } = entry
  // A retry may have taken back the outcome that has ended it.
  if (handled !== undefined) return positions.has(handled.after ?? 0) ? handled : undefined
  if (request === undefined) return stored.state.warnings === undefined ? {} : undefined
  const known = stored.requestOf(request)
  if (known?.answer === undefined) return known && {}
  const { answer } = known
  const isAbandoned = 'error' in answer && Object(unpackThrown(answer.error)).outcome === 'unknown'
  if (isAbandoned) return undefined
  // The caller's error is ours, and not the handler's.
  return 'error' in answer ? { after: 0, isRefused: true } : handledOf(entry, answer, 0)
}

function isAsking({ requestOf }: StoredRun, { request, handled }: Entry): boolean {
  const known = request === undefined || handled !== undefined ? undefined : requestOf(request)
  return known !== undefined && known.answer === undefined
}

/** A person has accepted that the code lacks these calls. They were open, or the function has made them since. */
function withoutReplaced(entries: readonly Entry[]): readonly Entry[] {
  if (!entries.some(({ accepted }) => accepted !== undefined)) return entries
  const last = new Map(entries.map((it) => [callId(it), it]))
  return entries.filter(
    (it) => !it.accepted?.includes(NOT_CALLED) || (it.end && last.get(callId(it)) === it),
  )
}
