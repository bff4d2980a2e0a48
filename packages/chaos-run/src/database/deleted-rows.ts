// Judges the rows that a checked table has had and no longer has. Each needs its own evidence: a row may go once its
// output exists, and one that goes at a restart is lost if no other output has its input.

import { plural } from '@actorlog/io-interfaces/wording'
import { type Span, startsOf } from '../checks/ledger/silence.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, failsCalls, isEnd } from '../facts/exposure.ts'
import type { GoneRow } from '../facts/tables.ts'
import { fieldOf, idFinder, type RecordText } from '../tap/record-fields.ts'
import type { FoundStore } from './followed-tables.ts'
import { type Inputs, idFieldsOf } from './id-places.ts'
import { tableName } from './survey.ts'

/** What the deletions from one store come to. */
export interface Deletions {
  /** The application deletes rows of its own accord, and each of them has its output. */
  readonly isCleanup: boolean
  readonly lost: readonly GoneRow[]
  /** What has happened, as a clause. */
  readonly reason: string
}

/** `inputs` are those of the whole run. */
export function deletionsOf(
  store: FoundStore,
  gone: readonly GoneRow[],
  inputs: readonly Inputs[],
  wholes: readonly ApplicationEvidence[],
): Deletions {
  const restarts = wholes.flatMap(restartsOf)
  // An application may also set up its tables again when it gets its connection back.
  const outages = wholes
    .flatMap(({ history }) => disturbancesOf(history).filter(failsCalls))
    .map(({ fromMs, toMs }): Span => [fromMs, toMs])
  const isMeant = gone.some((row) => !wentIn([...restarts, ...outages], row))
  const outputOf = outputFinder(store, gone, inputs, wholes)
  const bare = gone.filter((row) => outputOf(row) !== 'later')
  const cause = isMeant ? '' : ', each time at a restart or a fault'
  const lack = bare[0] ? `, and no further output followed ${bare.length} of them` : ''
  return {
    isCleanup: isMeant && bare.length === 0,
    // A cache comes after its result as a result comes after its inbox, so only the user can tell which this is.
    lost: isMeant ? [] : bare.filter((row) => wentIn(restarts, row) && !outputOf(row)),
    reason: `the rows of ${plural(gone.length, 'input')} were deleted from it${cause}${lack}`,
  }
}

function wentIn(spans: readonly Span[], { keptMs, goneMs }: GoneRow): boolean {
  return spans.some(([fromMs, toMs]) => fromMs <= goneMs && keptMs <= toMs)
}

/** The ends of an application's processes, their starts, and their joins of a group. */
function restartsOf(evidence: ApplicationEvidence): Span[] {
  const { history } = evidence
  const ends = [
    ...disturbancesOf(history)
      .filter(isEnd)
      .map(({ event }) => event),
    ...history.events.filter(({ type }) => type === 'stopped'),
  ]
  const moments = [...ends.map(({ atMs }) => atMs), ...history.joinEnds]
  return [...moments.map((atMs): Span => [atMs, atMs]), ...startsOf(history, evidence)]
}

/** Whether a record or another row has an id of the same input. An earlier one counts only where it is a result. */
function outputFinder(
  { name, sources }: FoundStore,
  gone: readonly GoneRow[],
  inputs: readonly Inputs[],
  wholes: readonly ApplicationEvidence[],
): (row: GoneRow) => 'earlier' | 'later' | undefined {
  const aliases = new Map(gone.map(({ id }) => [id, [id]]))
  for (const each of inputs) {
    const fields = idFieldsOf(each)
    for (const text of each.texts) {
      const ids = fields.flatMap((by) => fieldOf(text, by) ?? [])
      for (const id of ids) aliases.get(id)?.push(...ids)
    }
  }
  const idsIn = idFinder(new Set([...aliases.values()].flat()))
  const lastMs = new Map<string, number>()
  const results = new Set<string>()
  const note = (text: RecordText | undefined, atMs: number, isResult: boolean): void => {
    for (const id of idsIn(text)) {
      lastMs.set(id, Math.max(atMs, lastMs.get(id) ?? 0))
      if (isResult) results.add(id)
    }
  }
  const read = new Set(wholes.flatMap(({ history }) => history.reads.map(({ topic }) => topic)))
  for (const { topic, records, atMs } of wholes.flatMap(({ history }) => history.sends.all))
    for (const { text } of records) note(text, atMs, !read.has(topic))
  const { plan, logs } = wholes[0] ?? {}
  for (const other of (plan?.stores ?? []).filter((it) => it.name !== name))
    for (const { records } of logs?.ofTopic(other.name) ?? [])
      for (const { text, timestamp } of records) note(text, timestamp, true)
  const own = sources.map(({ table }) => tableName(table))
  for (const { rows } of (logs?.tables ?? []).filter((it) => !own.includes(it.name)))
    for (const { text, atMs } of rows) note(text, atMs, false)
  return ({ id, absentMs }) => {
    const ids = aliases.get(id) ?? []
    if (ids.some((each) => (lastMs.get(each) ?? -1) > absentMs)) return 'later'
    return ids.some((each) => results.has(each)) ? 'earlier' : undefined
  }
}
