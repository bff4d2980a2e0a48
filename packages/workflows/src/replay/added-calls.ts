// Finds the calls that new code adds to a part which the run has passed. A call is stored in the same commit as the
// outcome that has led to it, so after the replay of unchanged code every call has its entry.
//
// An added send has no result. The replay skips it, and so sees how the function goes on without it. A skipped
// send takes no number, so the stored sends of its name keep theirs.
import { hashOf, utf8Of } from '@actorlog/io-node/byte-strings'
import { type Call, callId, targetOf } from '../function/calls.ts'
import type { Execution } from '../function/execution.ts'
import { CALLS_MAX } from '../store/limits.ts'
import type { Entry, SkippedSends } from '../store/records.ts'
import { type Difference, type Likeness, likenessOf, messageNameOf, nameOf } from './differences.ts'
import type { OpenEntries } from './open-entries.ts'
import type { StoredRun } from './replay.ts'

/** How far a run has come, and what the replay does with the sends that are added before that. */
export interface Past {
  /** A call is in the past if the function makes it with fewer outcomes than this. */
  readonly outcomes: number
  /** In a retry: the numbers of outcomes at which handlers have failed. The run has not passed what they call there. */
  readonly handlerFailures: ReadonlySet<number>
  /** 'unclear': the replay does not skip them, and cannot tell whether they should go out. */
  readonly sends: 'skipped' | 'made' | 'unclear'
  /** What a send must have in common with the next entry of its name. Otherwise it is an added one. */
  readonly likeness: Likeness
}

/** The added calls of one name at one place. `after` is that of the last. */
interface Group {
  readonly kind: Difference['kind']
  readonly first: Call
  readonly place: string
  /** The calls that they follow, if `place` does not name those. */
  readonly follows: Set<string>
  count: number
  after: number
}

const FOLLOWS_SHOWN = 3
const LIKENESSES: readonly Likeness[] = ['number', 'target', 'value']

/** Of one replay. */
export class AddedSends {
  /** Those that it has skipped, and that no person has accepted yet. */
  readonly found: Call[] = []
  readonly #foundKeys: number[] = []
  readonly #stored: StoredRun
  readonly #past: Past | undefined
  /** Made at the first send. `unused` counts the accepted keys that this replay has not come to. */
  #journal:
    | {
        sends: Map<string, Entry>
        refused: Entry[]
        keys: readonly number[]
        unused: Map<number, number>
      }
    | undefined

  constructor(stored: StoredRun, past: Past | undefined) {
    this.#stored = stored
    this.#past = past
  }

  /** The record that lets later replays skip the found sends too. */
  get record(): SkippedSends {
    return { token: this.#stored.token, keys: [...(this.#journal?.keys ?? []), ...this.#foundKeys] }
  }

  /** Skips the added ones among the sends that the function has just made. Undefined if there are none. */
  skip(execution: Execution, entries: readonly Entry[]): Promise<void> | undefined {
    const taken = execution.takeSends()
    if (taken.length === 0) return undefined
    this.#journal ??= journalOf(this.#stored, entries)
    const { sends, refused, keys, unused } = this.#journal
    // That one entry stands for all the calls that were made with it.
    if (refused.some((it) => execution.has(it))) return undefined
    const least = LIKENESSES.indexOf(this.#past?.likeness ?? 'number')
    const skipped = new Set<Call>()
    const gaps = new Map<string, number>()
    for (const call of taken) {
      const gap = gaps.get(call.name) ?? 0
      const count = call.count - gap
      const entry = sends.get(callId({ type: call.type, name: call.name, count }))
      if (entry !== undefined && least === 0 && keys.length === 0) continue
      const likeness = entry && likenessOf(this.#stored, entry, call)
      if (likeness === 'value') continue
      // After a rollback, the stored send is at the place of the skipped one. Its likeness tells the two apart.
      const place = [sendNameOf(call), count, call.after, likeness === 'target']
      const key = hashOf(utf8Of(JSON.stringify(place)))
      const left = unused.get(key) ?? 0
      const isStored = likeness !== undefined && LIKENESSES.indexOf(likeness) >= least
      if (left > 0) unused.set(key, left - 1)
      else if (isStored || !this.#note(call, key, keys.length)) continue
      skipped.add(call)
      gaps.set(call.name, gap + 1)
    }
    return skipped.size === 0 ? undefined : execution.skip(skipped, taken)
  }

  /** Returns whether the send is skipped. The bound ends a loop of awaited sends, and fits the keys in a record. */
  #note(call: Call, key: number, accepted: number): boolean {
    if (this.#past?.sends !== 'skipped' || !isPassed(this.#past, call.after)) return false
    if (this.found.length + accepted >= CALLS_MAX) return false
    this.found.push(call)
    this.#foundKeys.push(key)
    return true
  }
}

function isPassed({ outcomes, handlerFailures }: Past, after: number): boolean {
  return after < outcomes && !handlerFailures.has(after)
}

function journalOf({ token, skippedSends }: StoredRun, entries: readonly Entry[]) {
  const record = skippedSends()
  const keys = record?.token === token ? record.keys : []
  const unused = new Map<number, number>()
  for (const key of keys) unused.set(key, (unused.get(key) ?? 0) + 1)
  const sends = new Map(entries.filter((it) => it.type === 'send').map((it) => [callId(it), it]))
  return { sends, refused: entries.filter(({ isRefused }) => isRefused), keys, unused }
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
    if (!isPassed(past, after)) return undefined
    const isMade = forks.has(after) || (past.sends === 'made' && !ofHandlers.has(after))
    if (type === 'send') return isMade ? 'pastCall' : 'unclearSend'
    // A wait has no effect of its own, but the code behind it may have. That is so for the past, unless the wait has
    // lost its race already, or joins the present wait.
    const isOfPast = ofHandlers.has(after) || !(hasLost || waitsSince.has(after))
    const hasEffect = type === 'step' || type === 'child' || isOfPast
    return hasEffect && !forks.has(after) ? 'pastCall' : undefined
  }
  const handlers = handlersOf(stored.entries)
  const groups = new Map<string, Group>()
  const add = (first: Call, kind: Difference['kind'] | undefined): void => {
    if (kind === undefined) return
    const last = byPosition.get(first.after)
    const shared = kind === 'pastSend' ? sharedPlaceOf(last, handlers.get(first.after)) : undefined
    const place = shared ?? placeOf(last)
    const field = [kind, first.type, sendNameOf(first), place].join('\0')
    const group = groups.get(field) ?? {
      kind,
      first,
      place,
      follows: new Set(),
      count: 0,
      after: 0,
    }
    groups.set(field, group)
    if (shared && last) group.follows.add(`'${last.name}'`)
    group.after = Math.max(group.after, first.after)
    group.count++
  }
  for (const call of skipped) add(call, 'pastSend')
  for (const call of execution.calls.values()) add(call, kindOf(call))
  return [...groups].map(([field, { kind, first, place, follows, count, after }]): Difference => {
    const cause = `This code adds ${nameOf(first)} ${place}, which the run has passed`
    const to = 'args' in first && `to ${first.definition.workflow}/${targetOf(stored, first)}`
    const calls = count === 1 ? ['1 call', to] : [`${count} calls`, to && `the first ${to}`]
    const detail = `${[followsText([...follows]), ...calls].filter(Boolean).join(', ')}; ${effectOf(kind, count)}`
    const at = byPosition.get(after)?.end?.at
    return { kind, entry: undefined, field, found: `${field} ${count}`, at, cause, detail }
  })
}

/** By position: the call of a handler that has led to that outcome. */
function handlersOf(entries: readonly Entry[]): Map<number, Entry | undefined> {
  const handlers = new Map<number, Entry | undefined>()
  for (const entry of entries)
    if (entry.end !== undefined)
      handlers.set(entry.end.position, entry.type === 'handler' ? entry : handlers.get(entry.after))
  return handlers
}

/**
 * One place for the sends behind steps that are named after their items, such as 'book 1' and 'book 2'. Outside a
 * handler the first word still counts: a send that is only moved above a wait must not pass for one added elsewhere.
 */
function sharedPlaceOf(last: Entry | undefined, handler: Entry | undefined): string | undefined {
  if (last === undefined || last === handler) return undefined
  if (handler !== undefined) return `after a ${last.type} ${placeOf(handler)}`
  const [word] = /^\p{L}*/u.exec(last.name) ?? []
  return word === last.name ? undefined : `after a ${last.type} '${word}…'`
}

/** With the last name, since a send there may only have been moved above the present wait. */
function followsText(names: readonly string[]): string {
  if (names.length <= FOLLOWS_SHOWN) return names.length === 0 ? '' : `after ${names.join(', ')}`
  return `after ${names[0]}, ${names.length - 2} others and ${names.at(-1)}`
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
