// Finds the calls that new code adds to a part which the run has passed. A call is stored in the same commit as the
// outcome that has led to it, so after the replay of unchanged code every call has its entry.
//
// An added send has no result. The replay skips it, and so sees how the function goes on without it.
import { type Call, callId, targetOf } from '../function/calls.ts'
import type { Execution } from '../function/execution.ts'
import { CALLS_MAX } from '../store/limits.ts'
import type { Entry, SkippedSends } from '../store/records.ts'
import { type Difference, messageNameOf, nameOf } from './differences.ts'
import type { OpenEntries } from './open-entries.ts'
import type { StoredRun } from './replay.ts'

/** How far a run has come, and what the replay does with the sends that are added before that. */
export interface Past {
  /** A call is in the past if the function makes it with fewer outcomes than this. */
  readonly outcomes: number
  /** 'unclear': the replay does not skip them, and cannot tell whether they should go out. */
  readonly sends: 'skipped' | 'made' | 'unclear'
}

/** The added calls of one name at one place. `after` is that of the last. */
interface Group {
  readonly kind: Difference['kind']
  readonly first: Call
  count: number
  after: number
}

/** The names of skipped sends share one record. */
const NAMES_MAX = 1000
const NO_CALLS: readonly Call[] = []

/** Of one replay. */
export class AddedSends {
  /** Those that it has skipped, and that no person has accepted yet. */
  readonly found: Call[] = []
  readonly #stored: StoredRun
  readonly #past: Past | undefined
  readonly #names = new Set<string>()
  /** Made at the first send. */
  #journal: { ids: Set<string>; refused: Entry[] } | undefined
  #accepted: Map<string, readonly [count: number, after: number]> | undefined

  constructor(stored: StoredRun, past: Past | undefined) {
    this.#stored = stored
    this.#past = past
  }

  /** The sends to skip among those that the function has just made. */
  next(execution: Execution, entries: readonly Entry[]): readonly Call[] {
    const sends = execution.takeSends()
    if (sends.length === 0) return NO_CALLS
    this.#journal ??= {
      ids: new Set(entries.flatMap((it) => (it.type === 'send' ? callId(it) : []))),
      refused: entries.filter(({ isRefused }) => isRefused),
    }
    const { ids, refused } = this.#journal
    // That one entry stands for all the calls that were made with it.
    if (refused.some((it) => execution.has(it))) return NO_CALLS
    const added = sends.filter((it) => !ids.has(callId(it)) && execution.calls.has(callId(it)))
    return added.filter((it) => this.#isAccepted(it) || this.#note(it))
  }

  #isAccepted(call: Call): boolean {
    this.#accepted ??= acceptedSendsOf(this.#stored)
    const [count = 0, after = 0] = this.#accepted.get(sendNameOf(call)) ?? []
    return call.count <= count && call.after <= after
  }

  /** Returns whether the send is skipped. The bounds end a loop that awaits only sends. */
  #note(call: Call): boolean {
    if (this.#past?.sends !== 'skipped' || call.after >= this.#past.outcomes) return false
    const names = this.#names.add(sendNameOf(call)).size + (this.#accepted?.size ?? 0)
    if (this.found.length === CALLS_MAX || names > NAMES_MAX) return false
    this.found.push(call)
    return true
  }
}

/** The record that lets later replays skip these sends too. */
export function withSkipped(stored: StoredRun, sends: readonly Call[]): SkippedSends {
  const all = acceptedSendsOf(stored)
  for (const call of sends) {
    const [count = 0, after = 0] = all.get(sendNameOf(call)) ?? []
    all.set(sendNameOf(call), [Math.max(count, call.count), Math.max(after, call.after)])
  }
  return { token: stored.token, sends: [...all] }
}

/** One difference for the calls of each name at each place. `uncalled` has the entries that the code lacks. */
export function comparePastCalls(
  stored: StoredRun,
  execution: Execution,
  past: Past,
  { skipped, uncalled }: { skipped: readonly Call[]; uncalled: readonly Entry[] },
  open: OpenEntries,
): Difference[] {
  if (skipped.length + execution.calls.size === 0 || past.outcomes === 0) return []
  const byPosition = new Map(stored.entries.map((it) => [it.end?.position, it]))
  const ofHandlers = new Set(
    stored.entries
      .filter((it) => it.type === 'handler')
      .flatMap(({ end, handled }) => [end?.position, handled?.after]),
  )
  /** At these positions, the run has begun what it still waits for. */
  const waitsSince = new Set(
    [...open.all.values()].flatMap(({ entry, call }) => (call.hasLost ? [] : entry.after)),
  )
  /** From these positions on, the code takes a way that the run has not passed. */
  const forks = new Set(uncalled.map(({ after }) => after))
  const kindOf = ({ type, after, hasLost }: Call): Difference['kind'] | undefined => {
    if (after >= past.outcomes) return undefined
    const isMade = forks.has(after) || (past.sends === 'made' && !ofHandlers.has(after))
    if (type === 'send') return isMade ? 'pastCall' : 'unclearSend'
    // A wait has no effect of its own, but the code behind it may have. That is so for the past, unless the wait has
    // lost its race already, or joins the present wait.
    const isOfPast = ofHandlers.has(after) || !(hasLost || waitsSince.has(after))
    const hasEffect = type === 'step' || type === 'child' || isOfPast
    return hasEffect && !forks.has(after) ? 'pastCall' : undefined
  }
  const groups = new Map<string, Group>()
  const add = (first: Call, kind: Difference['kind'] | undefined): void => {
    if (kind === undefined) return
    const { type = '', name = '' } = byPosition.get(first.after) ?? {}
    const field = [kind, first.type, sendNameOf(first), type, name].join('\0')
    const group = groups.get(field) ?? { kind, first, count: 0, after: 0 }
    groups.set(field, group)
    group.after = Math.max(group.after, first.after)
    group.count++
  }
  for (const call of skipped) add(call, 'pastSend')
  for (const call of execution.calls.values()) add(call, kindOf(call))
  return [...groups].map(([field, { kind, first, count, after }]): Difference => {
    const place = placeOf(byPosition.get(first.after))
    const cause = `This code adds ${nameOf(first)} ${place}, which the run has passed`
    const to = 'args' in first && `to ${first.definition.workflow}/${targetOf(stored, first)}`
    const calls = count === 1 ? ['1 call', to] : [`${count} calls`, to && `the first ${to}`]
    const detail = `${calls.filter(Boolean).join(', ')}; ${effectOf(kind, count)}`
    const at = byPosition.get(after)?.end?.at
    return { kind, entry: undefined, field, found: `${field} ${count}`, at, cause, detail }
  })
}

function effectOf(kind: Difference['kind'], count: number): string {
  if (kind === 'unclearSend')
    return 'beside the other differences, it is not known what should go out'
  const them = count === 1 ? 'it' : 'them'
  return `if the run goes on, it ${kind === 'pastSend' ? `leaves ${them} out` : `makes ${them} now`}`
}

function placeOf(last: Entry | undefined): string {
  if (last === undefined) return 'at the beginning'
  return last.type === 'handler'
    ? `in the handler of ${messageNameOf(last)}`
    : `after ${nameOf(last)}`
}

function sendNameOf(call: Call): string {
  return 'args' in call ? `${call.definition.workflow} ${call.name}` : call.name
}

function acceptedSendsOf({
  token,
  skippedSends,
}: StoredRun): Map<string, readonly [number, number]> {
  const record = skippedSends()
  return new Map(record?.token === token ? record.sends : [])
}
