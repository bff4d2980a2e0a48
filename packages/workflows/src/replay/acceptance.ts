// The differences that a person accepts before they hold a run. Each is stored as a key, and a replay goes on only if
// all its differences have such a key. Pure.
//
// A run's own key stands for one difference of one entry, with the value that the new code has. The old code goes on
// until the deployment, so a partition also has later keys: each stands for the same difference in any of its runs.
import { hashOf, utf8Of } from '@actorlog/io-node/byte-strings'
import type { Changes } from '../decisions/changes.ts'
import { keyOf as hexKeyOf } from '../function/calls.ts'
import { LATER_KEYS, type LaterKeys } from '../store/records.ts'
import { type Difference, signatureOf } from './differences.ts'

/** A later key covers what runs do for so long after the acceptance. */
const LATER_MS = 24 * 3_600_000
export const LATER_KEYS_MAX = 1000
/** Of one run: they fit into a record, and hold the differences of two releases. */
const OWN_KEYS_MAX = 40_000
const ID_LENGTH = 8

/** What a person names a difference by. It is the same in all runs that the check shows with this cause and pattern. */
export function differenceIdOf({ cause, field, pattern }: Difference): string {
  const hex = hexKeyOf('difference', JSON.stringify([cause, pattern ?? field]))
  return BigInt(`0x${hex}`).toString(36).slice(-ID_LENGTH)
}

export function ownKeyOf({ run }: Changes, difference: Difference): number {
  return keyOf([run.state.token, difference.entry?.number, signatureOf(difference)])
}

/**
 * Undefined if the difference is particular to its run, or if the next release could give the same key to a difference
 * that is not harmless. That is so for a handler that refuses more and more, and for each call that is made or skipped:
 * a release may skip an approval for small orders, and the next one for all.
 */
export function laterKeyOf({
  kind,
  entry,
  field,
  pattern,
  pairs = [],
}: Difference): number | undefined {
  if (kind !== 'value' && kind !== 'pastSend') return undefined
  const place = [kind, entry?.type, entry?.name, entry?.handled?.isRefused, pattern ?? field]
  return keyOf([...place, ...[...new Set(pairs)].sort()])
}

/** Tells by which kind of key each difference of the run is accepted, if it is. */
export function acceptedAhead(changes: Changes): (it: Difference) => 'own' | 'later' | undefined {
  const { continuedAt, startedAt } = changes.run.state
  const own = new Set(changes.read<number[] | undefined>(changes.keys.acceptedAhead))
  const later = new Map<number | undefined, number>(changes.read<LaterKeys | undefined>(LATER_KEYS))
  return (difference) => {
    if (own.has(ownKeyOf(changes, difference))) return 'own'
    const until = later.get(laterKeyOf(difference))
    const at = difference.entry?.startedAt ?? difference.at ?? continuedAt ?? startedAt ?? 0
    return until !== undefined && at <= until ? 'later' : undefined
  }
}

/** The running release may still need the keys that it was given. The oldest make room. */
export function withOwnKeys(before: readonly number[], keys: readonly number[]): number[] {
  const added = new Set(keys)
  return [...before.filter((key) => !added.has(key)), ...added].slice(-OWN_KEYS_MAX)
}

/** These differences are now accepted in the journal itself. The other keys may be those of the next release. */
export function removeOwnKeys(changes: Changes, used: readonly Difference[]): void {
  const keys = new Set(used.map((it) => ownKeyOf(changes, it)))
  const before = changes.read<number[] | undefined>(changes.keys.acceptedAhead) ?? []
  const left = before.filter((key) => !keys.has(key))
  if (left.length === before.length) return
  if (left.length === 0) changes.writes.set(changes.keys.acceptedAhead, null)
  else changes.write(changes.keys.acceptedAhead, left)
}

/** A key does not expire, since a run may wake long afterwards. The oldest make room. */
export function withLaterKeys(before: LaterKeys, keys: readonly number[], now: number): LaterKeys {
  const added = new Set(keys)
  const all = [...added].map((key) => [key, now + LATER_MS] as const)
  return [...before.filter(([key]) => !added.has(key)), ...all].slice(-LATER_KEYS_MAX)
}

export function keyOf(parts: readonly unknown[]): number {
  return hashOf(utf8Of(JSON.stringify(parts)))
}
