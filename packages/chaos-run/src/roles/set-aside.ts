// What the roles mean for inputs that lack their result. The ledger asks this for records, requests and totals.

import { type DeliveryExpectation, isStore } from '@actorlog/chaos/plan'
import type { Accepted } from '../facts/accepted.ts'
import type { Match } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import type { Addend } from '../facts/totals.ts'
import { type OutputRole, rolesOf } from './roles.ts'
import { originFinder } from './row-origins.ts'
import type { Entry, Input } from './traffic.ts'

/** `letters`: among dead letters. `unsure`: in an output of which only the user can say that. */
type Standing = 'letters' | 'unsure'

/** Where the inputs without a result have turned up. `missing` are those that are not among dead letters. */
export type Places<Item> = Readonly<Record<Standing, ReadonlyMap<Item, OutputRole>>> & {
  readonly missing: readonly Item[]
}

export function placesOfRecords(
  evidence: ApplicationEvidence,
  expectation: DeliveryExpectation,
  missing: readonly Match[],
): Places<Match> {
  if (isStore(expectation.from)) return placesOfRows(evidence, missing)
  // A file that names the topics of a path has declared them all, so only another declaration adds a topic.
  const isOpen = evidence.isInferred || evidence.plan.stores !== undefined
  return placesOf(
    [evidence],
    missing.flatMap((it) => it.inputs.map(({ record }) => [record, it] as const)),
    missing,
    (_, { role, isDeclared }) => isOpen || isDeclared || role !== 'dead-letters',
  )
}

/** A write whose response is lost leaves a row, while its input goes to the dead letters. */
function placesOfRows(evidence: ApplicationEvidence, missing: readonly Match[]): Places<Match> {
  const origins = missing.flatMap((match) =>
    match.inputs.flatMap(originFinder(evidence)).map((input) => ({ match, input })),
  )
  const ids = origins.map(({ input }) => [input.id, input] as const)
  const places = placesOf([evidence], ids, [], () => true)
  const found = (standing: Standing): Map<Match, OutputRole> =>
    new Map(
      origins.flatMap(({ match, input }) => {
        const place = places[standing].get(input)
        return place ? [[match, place] as const] : []
      }),
    )
  const letters = found('letters')
  return { letters, unsure: found('unsure'), missing: missing.filter((each) => !letters.has(each)) }
}

export function placesOfRequests(
  evidence: ApplicationEvidence,
  missing: readonly Accepted[],
): Places<Accepted> {
  return placesOf(
    [evidence],
    missing.map((each) => [each.request.id, each]),
    missing,
    () => true,
  )
}

/** For the inputs of a total, by what the applications have written since a time. */
export function placesOfAddends(
  wholes: readonly ApplicationEvidence[],
  addends: readonly Addend[],
  sinceMs: number,
): Places<Addend> {
  const ids = addends.map((each) => [each.located?.record ?? each.name, each] as const)
  // Of several equal inputs, an earlier letter has been given its own.
  return placesOf(wholes, ids, addends, ({ atMs, inputs }) => atMs >= sinceMs || !inputs[1])
}

/** The same inputs. A total may or may not have those among the dead letters, so their fate is unknown. */
export function withSetAside(
  wholes: readonly ApplicationEvidence[],
  addends: readonly Addend[],
  sinceMs = 0,
): Addend[] {
  const aside = placesOfAddends(wholes, addends, sinceMs).letters
  return addends.map((each) => (aside.has(each) ? { ...each, state: 'unknown' } : each))
}

function placesOf<Item>(
  wholes: readonly ApplicationEvidence[],
  ids: readonly (readonly [Input['id'], Item])[],
  items: readonly Item[],
  counts: (entry: Entry, output: OutputRole) => boolean,
): Places<Item> {
  const byId = new Map(ids)
  const outputs = byId.size > 0 ? wholes.flatMap((each) => rolesOf(each)) : []
  const found = (standing: Standing): Map<Item, OutputRole> => {
    const places = new Map<Item, OutputRole>()
    // Entries share their lists, so each list is read once, from where the entry before has stopped.
    const positions = new Map<Entry['inputs'], number>()
    for (const output of outputs)
      for (const { inputs, holds } of output[standing].filter((each) => counts(each, output)))
        for (let at = positions.get(inputs) ?? 0; at < inputs.length; at++) {
          positions.set(inputs, at + 1)
          const item = byId.get(inputs[at]?.id ?? '')
          if (item === undefined || places.has(item)) continue
          places.set(item, output)
          // A copy stands for one of several equal inputs. A mere key may stand for any input with that key.
          if (holds === 'whole') break
        }
    return places
  }
  const letters = found('letters')
  return { letters, unsure: found('unsure'), missing: items.filter((each) => !letters.has(each)) }
}
