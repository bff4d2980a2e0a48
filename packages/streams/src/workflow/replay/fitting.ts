// Decides whether code fits a run. A run's partition and the check of a release both ask here, so they agree.
import { invalid } from '@actorlog/runtime/actors'
import { holdError } from '../../handlers/holds.ts'
import { hashOf } from '../../state/byte-strings.ts'
import type { Changes } from '../decisions/changes.ts'
import { abandon } from '../decisions/lifecycle.ts'
import { handlerAbandoned, isUnanswered } from '../decisions/signals.ts'
import { SHIFT_MS, watchChance } from '../function/chance.ts'
import type { Observer } from '../function/execution.ts'
import type { Entry } from '../store/records.ts'
import { compareAddedCalls, type Difference, signatureOf, throwing } from './differences.ts'
import { type LiveRun, type Replayed, replay, storedRunOf } from './replay.ts'

const CAUSES_SHOWN = 3

/** A replay, with all the differences that hold its run. */
export async function fit(
  changes: Changes,
  isRetried = false,
  observer?: Observer,
): Promise<Replayed> {
  const { settings, state } = changes.run
  const replayed = await replay(settings, storedRunOf(changes), { observer })
  const { end } = replayed.execution
  const differences = await withoutChance(changes, replayed.differences)
  differences.push(...compareAddedCalls(replayed.execution, replayed.entries, isRetried))
  const hasWaited = !isRetried && (state.entries > 0 || state.status === 'waiting')
  if (state.endedAfter !== undefined && end === undefined) {
    const cause = 'The function has ended, but this code goes on'
    differences.push({ kind: 'end', entry: undefined, cause })
  } else if (state.endedAfter === undefined && hasWaited && end !== undefined && 'error' in end)
    differences.push(throwing('end', undefined, 'This code throws where the run waits', end))
  return { ...replayed, differences }
}

/** Rejects with the error of a hold, unless the code fits, or a person has accepted exactly these differences. */
export async function load(
  changes: Changes,
  isRetried: boolean,
  observer?: Observer,
): Promise<LiveRun> {
  const replayed = await fit(changes, isRetried, observer)
  const { differences, uncalled, execution } = replayed
  const accepted = changes.read<number | undefined>(changes.keys.acceptance)
  if (accepted !== undefined) changes.writes.set(changes.keys.acceptance, null)
  if (differences.length === 0) return replayed
  // The code may be waiting for a new call before it makes those, and they would then be made again.
  const mayRepeat =
    execution.calls.size > 0 &&
    uncalled.some(({ type, end }) => end !== undefined || type === 'child')
  const isAcceptable =
    !mayRepeat &&
    !differences.some(({ kind, error }) => kind === 'end' || (kind === 'call' && error))
  const all = differences.map((it) => `${it.entry?.number} ${signatureOf(it)}`)
  const fingerprint = isAcceptable ? hashOf(`${changes.run.state.token} ${all}`) : undefined
  if (fingerprint === undefined || fingerprint !== accepted)
    throw holdError('journal', misfitError(differences, isAcceptable), fingerprint)
  for (const difference of differences) accept(changes, difference)
  for (const entry of uncalled) {
    if (isUnanswered(changes, entry)) handlerAbandoned(changes, entry)
    else if (entry.end === undefined) abandon(changes, entry)
  }
  return replayed
}

function accept(changes: Changes, difference: Difference): void {
  const { entry } = difference
  if (entry === undefined) return
  // The function has got the outcome of `entry` as its own, so the stored one is amended too.
  entry.accepted = [...(entry.accepted ?? []), signatureOf(difference)]
  changes.amend(entry, { accepted: entry.accepted })
}

/**
 * A value that is made of the clock or of chance differs in each replay, also with unchanged code. Released programs
 * send such values, so they get a warning. A second replay tells them from values that other code has changed.
 */
async function withoutChance(changes: Changes, all: readonly Difference[]): Promise<Difference[]> {
  const isValue = ({ kind }: Difference): boolean => kind === 'value' || kind === 'target'
  if (!all.some(isValue)) return [...all]
  const { settings, state } = changes.run
  const distort = (source: string, real: number): number =>
    source === 'clock' ? real + SHIFT_MS : real
  const restore = watchChance()
  const again = await replay(settings, storedRunOf(changes), { distort }).finally(restore)
  const placeOf = (entry: Entry | undefined, kind: string): string => `${entry?.number} ${kind}`
  const others = new Map(again.differences.map((it) => [placeOf(it.entry, it.kind), it.found]))
  return all.filter((it) => {
    const other = others.get(placeOf(it.entry, it.kind)) ?? it.found
    if (!isValue(it) || other === it.found) return true
    const text = `${it.cause} in each replay, so that cannot be checked. Use this.now, this.random() and this.uuid(), or get the value from a step.`
    if (!state.warnings?.includes(text)) changes.warn(text, 'warning')
    return false
  })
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
    'If the code has not changed, its way depends on something that is not stored, such as Date.now(): use this.now, or a step.',
  ]
  const error = invalid(sentences.filter(Boolean).join(' '))
  return first?.error === undefined ? error : Object.assign(error, { cause: first.error })
}
