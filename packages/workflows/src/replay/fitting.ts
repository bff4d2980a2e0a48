// Decides whether code fits a run. A run's partition and the check of a release both ask here, so they agree.

import { hashOf } from '@actorlog/io-node/byte-strings'
import { invalid } from '@actorlog/runtime/actors'
import { holdError } from '@actorlog/stateful-engine/handlers'
import type { Changes } from '../decisions/changes.ts'
import { abandon } from '../decisions/lifecycle.ts'
import { handlerAbandoned, isUnanswered } from '../decisions/signals.ts'
import { DISTORTIONS, type Distortion } from '../function/chance.ts'
import type { Observer } from '../function/execution.ts'
import { DRAW_METHODS, type Draws, type Entry, type RunState } from '../store/records.ts'
import { acceptedAhead, differenceIdOf, removeOwnKeys } from './acceptance.ts'
import type { Past } from './added-calls.ts'
import {
  compareAddedCalls,
  compareLostReceives,
  type Difference,
  isOfValue,
  type Likeness,
  signatureOf,
  throwing,
} from './differences.ts'
import { unclearRemoval } from './removed-calls.ts'
import { type LiveRun, type Replayed, replay, storedRunOf, type Trial } from './replay.ts'

const CAUSES_SHOWN = 3
/** Later values are real, or a loop that draws until it gets a certain one would never end. */
const DISTORTED_MAX = 20_000
const FORMER_TIMES_MAX = 3

/** A replay, with the differences that hold its run, and those that do not. */
export interface Fit extends Replayed {
  /** Whether a person can let the run go on with its `differences`. */
  readonly isAcceptable: boolean
  /** Values and added calls that differ in each replay. */
  readonly unchecked: readonly Difference[]
  /** Draws that change no value: the run has made none, or this replay has no `randomUUID()`, as after a logger's. */
  readonly harmless: readonly Difference[]
}

/**
 * `failedAt`, if a failed run is retried: the number of outcomes with which its function has failed. `live` is given
 * if the run is to go on with this call of the function.
 */
export async function fit(
  changes: Changes,
  failedAt?: number,
  live?: Pick<Trial, 'observer'>,
): Promise<Fit> {
  const { state } = changes.run
  const isRetried = failedAt !== undefined
  const hasWaited = !isRetried && (state.entries > 0 || state.status === 'waiting')
  // A signal may have begun a new run in place of the failed one.
  const passed = state.entries > 0 ? (failedAt ?? 0) : 0
  const outcomes = hasWaited ? Number.POSITIVE_INFINITY : passed
  const isFirstCall = live !== undefined && !hasWaited && !isRetried
  const { past, replayed } = await replayPast(changes, outcomes, isRetried, {
    ...live,
    isFirstCall,
  })
  const { execution, entries, skipped, uncalled, differences: all } = replayed
  // First, since such a draw also causes differences, which do not name it.
  execution.checkDraws()
  const { end } = execution
  const mayVary = (it: Difference): boolean =>
    isOfValue(it) || (uncalled.length === 0 && it.kind === 'pastSend')
  const unchecked = await ofChance(changes, past, all.filter(mayVary))
  const drawn = new Set<unknown>(
    all.length === 0
      ? []
      : DRAW_METHODS.filter((it) => recordedDraws(state, entries).some((its) => its[it])),
  )
  if (execution.drawn?.randomUUID === undefined) drawn.delete('randomUUID')
  const harmless = all.filter(({ kind, field }) => kind === 'draws' && !drawn.has(field))
  const excused = new Set([...unchecked, ...harmless])
  const differences = all.filter((it) => !excused.has(it))
  const added = [...(past.likeness === 'number' ? skipped : []), ...execution.calls.values()]
  differences.push(...compareAddedCalls(added, entries, isRetried, all))
  if (state.rules === undefined) differences.push(...compareLostReceives(state, replayed.open))
  if (state.endedAfter !== undefined && end === undefined) {
    const cause = 'The function has ended, but this code goes on'
    differences.push({ kind: 'end', entry: undefined, cause })
  } else if (state.endedAfter === undefined && hasWaited && end !== undefined && 'error' in end)
    differences.push(throwing('end', undefined, 'This code throws where the run waits', end))
  const isAcceptable = mayBeAccepted(replayed, differences)
  const found = { ...replayed, differences, isAcceptable, unchecked, harmless }
  if (!isAcceptable || uncalled.length === 0) return found
  const unclear = unclearRemoval(replayed, unaccepted(changes, differences), () =>
    changes.readEntries(),
  )
  if (unclear === undefined) return found
  const others = differences.filter(({ entry }) => entry !== unclear.entry)
  return { ...found, differences: [unclear, ...others], isAcceptable: false }
}

/** A stored acceptance holds, also one of release 0.5.0 for a removal that is refused today. */
function unaccepted(changes: Changes, differences: readonly Difference[]): Difference[] {
  if (changes.read(changes.keys.acceptance) === fingerprintOf(changes, differences)) return []
  const acceptedBy = acceptedAhead(changes)
  return differences.filter((it) => acceptedBy(it) === undefined)
}

function fingerprintOf({ run }: Changes, differences: readonly Difference[]): number {
  const all = differences.map((it) => `${it.entry?.number} ${signatureOf(it)}`)
  return hashOf(`${run.state.token} ${all}`)
}

/** Chooses what becomes of the sends that the code adds before `outcomes`. */
async function replayPast(
  changes: Changes,
  outcomes: number,
  isRetried: boolean,
  options: Pick<Trial, 'observer' | 'isFirstCall'>,
): Promise<{ past: Past; replayed: Replayed }> {
  const entries = isRetried ? changes.readEntries() : []
  const handlerFailures = new Set(entries.flatMap(({ failedAfter }) => failedAfter ?? []))
  const replayWith = async (
    sends: Past['sends'],
    likeness: Likeness = 'number',
  ): Promise<{ past: Past; replayed: Replayed }> => {
    const past = { outcomes, handlerFailures, sends, likeness }
    const replayed = await replay(changes.run.settings, storedRunOf(changes), { ...options, past })
    return { past, replayed }
  }
  const byNumber = await replayWith('skipped')
  if (byNumber.replayed.skipped.length === 0) return byNumber
  const trial = async (likeness: Likeness): Promise<Replayed> =>
    (await replayWith('skipped', likeness)).replayed
  const likeness = await likenessFor(byNumber.replayed, trial)
  const skipping = await replayWith('skipped', likeness)
  // The code lacks a wait of the journal, so the sends may lie behind it, where the run has not been.
  if (skipping.replayed.uncalled.length > 0) return await replayWith('unclear')
  if (!isRetried) return skipping
  // One branch may have thrown before its send while another went on, and the retry is meant to make that send.
  const making = await replayWith('made')
  const { uncalled, differences } = making.replayed
  const isClear = uncalled.length === 0 && differences.every((it) => it.kind !== 'unclearSend')
  return isClear ? making : await replayWith('skipped', likeness)
}

/**
 * By their numbers, the added sends are the last of their name. If they lie among stored ones, their targets or values
 * tell them apart, provided that the code then makes each stored send.
 */
async function likenessFor(
  { skipped, entries }: Replayed,
  trial: (likeness: Likeness) => Promise<Replayed>,
): Promise<Likeness> {
  const names = new Set(skipped.map(({ name }) => name))
  if (!entries.some(({ type, name }) => type === 'send' && names.has(name))) return 'number'
  for (const likeness of ['value', 'target'] as const) {
    const { differences, uncalled } = await trial(likeness)
    const isDisplaced = ({ kind, entry }: Difference): boolean =>
      entry?.type === 'send' && (kind === 'call' || kind === 'target')
    if (uncalled.length === 0 && !differences.some(isDisplaced)) return likeness
  }
  return 'number'
}

/**
 * False if the run would repeat or lose work, or if the function throws or goes on where it had ended. Also false if it
 * is unknown what has gone out: an added child comes before a stored child of its name, or an added send comes with a
 * changed target or a removed call.
 */
function mayBeAccepted({ execution, uncalled }: Replayed, all: readonly Difference[]): boolean {
  // The code may be waiting for a new call before it makes those, and they would then be made again. So might
  // a send or a child that an added one has displaced.
  const mayRepeat =
    execution.calls.size > 0 &&
    uncalled.some(({ type, end }) => end !== undefined || type === 'child')
  // The next call of the function would lack the signals that this one has received since, and repeat its steps.
  const losesOutcomes =
    'next' in (execution.end ?? {}) && uncalled.some(({ end }) => end !== undefined)
  return (
    !mayRepeat &&
    !losesOutcomes &&
    !all.some(({ kind, entry }) => kind === 'addedCall' && entry?.child !== undefined) &&
    !all.some(({ kind, error }) => kind === 'end' || (kind === 'call' && error)) &&
    !all.some(({ kind }) => kind === 'unclearSend')
  )
}

/** Rejects with the error of a hold, unless the code fits, or a person has accepted exactly these differences. */
export async function load(
  changes: Changes,
  failedAt: number | undefined,
  observer?: Observer,
): Promise<LiveRun> {
  const replayed = await fit(changes, failedAt, { observer })
  const { differences, uncalled, skipped } = replayed
  const accepted = changes.read<number | undefined>(changes.keys.acceptance)
  if (accepted !== undefined) changes.writes.set(changes.keys.acceptance, null)
  for (const difference of replayed.harmless) accept(changes, difference)
  for (const text of new Set(replayed.unchecked.map(chanceWarningOf)))
    if (!changes.run.state.warnings?.includes(text)) changes.warn(text, 'warning')
  if (differences.length > 0) checkAccepted(changes, replayed, accepted)
  if (differences.length + replayed.harmless.length > 0) keepDrawsNew(changes, replayed)
  if (skipped.length > 0) changes.write(changes.keys.skippedSends, replayed.skippedSends)
  for (const difference of differences) accept(changes, difference)
  for (const entry of uncalled) {
    if (isUnanswered(changes, entry)) handlerAbandoned(changes, entry)
    else if (entry.end === undefined) abandon(changes, entry)
  }
  replayed.execution.isLive = true
  return replayed
}

/** Throws the error of a hold, unless a person has accepted the hold with this fingerprint, or each difference. */
function checkAccepted(changes: Changes, replayed: Fit, accepted: number | undefined): void {
  const { differences, isAcceptable } = replayed
  if (!isAcceptable) throw holdError('journal', misfitError(differences, false))
  const fingerprint = fingerprintOf(changes, differences)
  const acceptedBy = acceptedAhead(changes)
  const left = differences.filter((it) => acceptedBy(it) === undefined)
  const unseen = fingerprint === accepted ? [] : left
  if (!unseen.every((it) => changes.run.accepts?.(differenceIdOf(it))))
    throw holdError('journal', misfitError(left, true), fingerprint)
  // The command that has accepted these could not show them.
  for (const { cause, detail } of new Map(unseen.map((it) => [differenceIdOf(it), it])).values())
    changes.warn(`A person has accepted this: ${cause}${detail ? ` (${detail})` : ''}.`, 'warning')
  removeOwnKeys(changes, differences)
  // Nobody has seen these in this run.
  const later = differences.filter((it) => acceptedBy(it) === 'later')
  for (const cause of new Set(later.map((it) => it.cause)))
    changes.warn(
      `${cause}. The run goes on, as that was accepted for the whole workflow.`,
      'status',
    )
}

/** Code that has made fewer draws than the run would come to their numbers again. */
function keepDrawsNew({ run: { state } }: Changes, { execution, entries }: Replayed): void {
  const hasMore = (it: Draws): boolean =>
    DRAW_METHODS.some((method) => (it[method] ?? 0) > (execution.drawn?.[method] ?? 0))
  if (!recordedDraws(state, entries).some(hasMore)) return
  execution.redrawnAfter = [...new Set([...execution.redrawnAfter, state.outcomes])]
  state.redrawn = { token: state.token, after: execution.redrawnAfter }
}

function recordedDraws({ drawn, token }: RunState, entries: readonly Entry[]): Draws[] {
  return [drawn?.token === token && drawn, ...entries.map((it) => it.drawn)].flatMap(
    (it) => it || [],
  )
}

function chanceWarningOf({ kind, cause }: Difference): string {
  const cure = 'Use this.now, this.random() and this.uuid(), or get the value from a step.'
  if (kind !== 'pastSend')
    return `${cause} in each replay, so that cannot be checked. ${cure} Put that change behind 'this.version'.`
  return `${cause}. That depends on the clock or on chance, so the run goes on, and leaves the send out. ${cure}`
}

function accept(changes: Changes, difference: Difference): void {
  const { entry } = difference
  if (entry === undefined) return
  // The function has got the outcome of `entry` as its own, so the stored one is amended too.
  entry.accepted = [...(entry.accepted ?? []), signatureOf(difference)]
  changes.amend(entry, { accepted: entry.accepted })
}

/**
 * A value that is made of a real clock or of real chance differs in each replay, also with unchanged code. Stored runs
 * have sent such values, so they get a warning. Replays with other times and numbers tell them from changed code.
 */
async function ofChance(
  changes: Changes,
  past: Past,
  values: readonly Difference[],
): Promise<Difference[]> {
  const placeOf = ({ entry, kind, field }: Difference): string =>
    `${entry?.number} ${kind} ${field}`
  const varying = new Set<Difference>()
  // The clock as it was, for a send that depends on the weekday or the like.
  const times = values.flatMap(({ at }) => at ?? []).slice(0, FORMER_TIMES_MAX)
  const former = times.map((at): Distortion => ['date', () => at])
  for (const [source, distorted] of [...DISTORTIONS, ...former]) {
    if (varying.size === values.length) break
    let reads = 0
    const distort = (its: string, real: number): number =>
      its === source && reads < DISTORTED_MAX ? distorted(real, reads++) : real
    const again = await replay(changes.run.settings, storedRunOf(changes), { distort, past })
    const others = new Map(again.differences.map((it) => [placeOf(it), it.found]))
    // A replay that has gone another way may not have come to the value.
    const isWhole = !again.differences.some(({ kind }) => kind === 'call' || kind === 'refusal')
    for (const it of values) {
      const other = others.get(placeOf(it))
      if (other !== it.found && (other !== undefined || isWhole)) varying.add(it)
    }
    if (!again.execution.races.hasReadChance) break
  }
  return [...varying]
}

function misfitError(differences: readonly Difference[], isAcceptable: boolean): Error {
  const [first] = differences
  const { count = 1 } = first?.entry ?? {}
  const details = [count > 1 && `call ${count}`, first?.detail].filter(Boolean).join(': ')
  // An entry that is not called mostly keeps the later ones from being called.
  const causes = isAcceptable ? [...new Set(differences.map(({ cause }) => cause))].slice(1) : []
  const sentences = [
    `${first?.cause.replace(/\.$/, '')}${details && ` (${details})`}.`,
    causes.length > 0 &&
      `Further differences (${causes.length}): ${causes.slice(0, CAUSES_SHOWN).join('. ')}.`,
    "If the code has changed, run the earlier code, or keep its way behind 'this.version'.",
    isAcceptable && "If that is harmless, 'actorlog workflow accept' lets the run go on.",
    differences.every(isOfValue)
      ? 'If the code has not changed, the value comes from a variable that a step sets, or from the module or the process, such as process.pid: let a step return it.'
      : 'If the code has not changed, its way depends on something that is not stored, such as process.env: let a step return it.',
  ]
  const error = invalid(sentences.filter(Boolean).join(' '))
  return first?.error === undefined ? error : Object.assign(error, { cause: first.error })
}
