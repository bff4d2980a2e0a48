// Finds a removal that the journal cannot place. Calls of one name are told apart by their order, so the last entry is
// left over whichever call was removed, and each call behind the removed one takes the entry of another. Pure.

import { isDeepStrictEqual } from 'node:util'
import { areEqualValues } from '@actorlog/io-node/inspect-values'
import type { Entry } from '../store/records.ts'
import { type Difference, isOfValue, nameOf } from './differences.ts'
import type { Replayed } from './replay.ts'

/**
 * The first of `differences` for which a step or a child may get the key, the checkpoint or the result of a removed
 * one. `readEntries` gives the journal anew, as the function may have changed the outcomes that it has got.
 */
export function unclearRemoval(
  replayed: Replayed,
  differences: readonly Difference[],
  readEntries: () => readonly Entry[],
): Difference | undefined {
  const uncalled = new Set(replayed.uncalled)
  const clear = new Set<string>()
  let stored: Map<number, Entry> | undefined
  const outcomeOf = ({ number }: Entry): unknown => {
    stored ??= new Map(readEntries().map((it) => [it.number, it]))
    return stored.get(number)?.end?.outcome
  }
  for (const difference of differences) {
    const { entry } = difference
    if (entry === undefined || !uncalled.has(entry) || clear.has(nameOf(entry))) continue
    if (mayBeConfused(replayed, entry, outcomeOf)) {
      const cause = `This code calls ${nameOf(entry)} less often than the journal has it, and the run cannot tell which call was removed`
      const detail =
        "another call could get its key or its result, so keep it behind 'this.version'"
      return { ...difference, cause, detail }
    }
    clear.add(nameOf(entry))
  }
  return undefined
}

function mayBeConfused(
  { taken, uncalled, differences }: Replayed,
  { type, name }: Entry,
  outcomeOf: (entry: Entry) => unknown,
): boolean {
  if (type !== 'step' && type !== 'child') return false
  const isAlike = (it: Entry | undefined): boolean => it?.type === type && it.name === name
  const [kept, left] = [[...taken].filter(isAlike), uncalled.filter(isAlike)]
  const [first] = kept
  if (first === undefined) return false
  // The inputs of children show which ones are left, if the code still gives each of the others its own.
  const hasOwnInput = ({ sent }: Entry): boolean =>
    sent !== undefined && kept.every((it) => !isDeepStrictEqual(it.sent, sent))
  if (left.every(hasOwnInput) && !differences.some((it) => isOfValue(it) && isAlike(it.entry)))
    return false
  // Calls that have all ended in the same way can stand for each other.
  return [...kept, ...left].some(
    (it) => it.end === undefined || !areEqualValues(outcomeOf(it), outcomeOf(first)),
  )
}
