// What became of each input at each hop. The early stop, the findings, the advice and the report all read these rows.

import type { DeliveryExpectation } from '@actorlog/chaos/plan'
import type { Accepted, HttpPairing } from '../../facts/accepted.ts'
import type { Match, Pairing } from '../../facts/compare.ts'
import type { Located } from '../../facts/evidence.ts'
import { type ApplicationEvidence, onceForEach } from '../../facts/evidence.ts'
import type { TotalHop } from '../../facts/totals.ts'
import type { OutputRole } from '../../roles/roles.ts'
import type { Places } from '../../roles/set-aside.ts'
import type { TopicPartition } from '../../tap/events.ts'
import { partitionName } from '../../tap/events.ts'
import type { Explanation } from '../explain-output.ts'
import type { Allowance, Pending } from './fate.ts'
import { compareAccepted, compareAll } from './pairs.ts'
import { recordHop } from './record-fates.ts'
import { type RequestLoss, requestHop } from './request-fates.ts'

/** What became of one input. `Loss` tells how it was lost. */
export type Fate<Loss> =
  /** `set-aside`: it is among the dead letters in `place`, or the scenario allows its loss. */
  | { readonly fate: 'delivered' | 'doubled' | 'set-aside'; readonly place?: OutputRole }
  | Pending
  /**
   * Its time is over, and the application may have meant to drop it. `unfit`: it drops others without any fault.
   * `role`: it has turned up in `place`, whose role the user must declare, or a table could not be read.
   */
  | {
      readonly fate: 'undecided'
      readonly cause: 'unfit' | 'unexplained' | 'role'
      readonly place?: OutputRole
      readonly waited?: Allowance | undefined
      /** It was committed without any send, and a filter would hardly have chosen it. */
      readonly isUnhandled: boolean
    }
  /**
   * `requests`: a check of the requests has its story. Only the first inputs that the application has lost have a
   * `loss`, and stand for the rest.
   */
  | {
      readonly fate: 'lost'
      readonly cause: 'application' | 'requests'
      readonly waited?: Allowance | undefined
      readonly loss?: Loss
    }

/** The records of a topic, or the rows of a store, on their way to the output of one expectation. */
export interface RecordHop {
  readonly comparison: Pairing
  readonly rows: readonly (Fate<Explanation> & { readonly input: Match })[]
  /** The ids that only aborted records have, and that have output all the same. */
  readonly abortedWithOutput: readonly Match[]
  /** How many inputs that met no fault were dropped. */
  readonly droppedWithoutFault: number
  /** How the application departs from the expectation without any fault, and the one that would fit. */
  readonly unfit?: { readonly reason: string; readonly suggested: DeliveryExpectation } | undefined
}

/** The accepted requests of one workload on their way to its output. */
export interface RequestHop {
  readonly comparison: HttpPairing
  readonly rows: readonly (Fate<RequestLoss> & { readonly input: Accepted })[]
}

/** The hops of one application. */
export interface Ledger {
  readonly records: readonly RecordHop[]
  readonly requests: readonly RequestHop[]
  readonly totals: readonly TotalHop[]
  /** Those of the records and the requests. */
  readonly rows: readonly Fate<unknown>[]
}

/** The ledger as it stands at the end of this evidence. */
export const ledgerOf: (evidence: ApplicationEvidence) => Ledger = onceForEach((evidence) => {
  // A run without faults does not wait for any output, so its records have no fate.
  const records = evidence.policy.isQuick
    ? []
    : compareAll(evidence).map((each) => placed(evidence, recordHop(evidence, each), each))
  const requests = compareAccepted(evidence).map((each) =>
    placed(evidence, requestHop(evidence, each), each),
  )
  return {
    records,
    requests,
    totals: evidence.totals ?? [],
    rows: [...records, ...requests].flatMap((hop): readonly Fate<unknown>[] => hop.rows),
  }
})

/** The same hop, with the fates of the inputs that have turned up in another output. */
function placed<Hop extends RecordHop | RequestHop>(
  { logs }: ApplicationEvidence,
  hop: Hop,
  places: Places<unknown>,
): Hop {
  const rows = hop.rows.map((row): Fate<unknown> & { readonly input: unknown } => {
    const { input } = row
    const [aside, place] = [places.letters.get(input), places.unsure.get(input)]
    if (aside) return { input, fate: 'set-aside', place: aside }
    const mayBeAside = place !== undefined || logs.whyTablesUnread !== undefined
    const isOver = row.fate === 'lost' || row.fate === 'undecided'
    if (!mayBeAside || !isOver || row.cause === 'requests') return row
    const cause = row.cause === 'unfit' ? 'unfit' : 'role'
    return { input, fate: 'undecided', cause, ...(place && { place }), isUnhandled: false }
  })
  return { ...hop, rows }
}

/** The inputs of a hop that lack their output, whether it may yet come or not. */
export function inputsWithoutOutput<Input>({
  rows,
}: {
  readonly rows: readonly (Fate<unknown> & { readonly input: Input })[]
}): Input[] {
  return rows.filter((row) => 'cause' in row).map(({ input }) => input)
}

/** The hops that begin at a topic or a store. The others only count what the application sends. */
export function tracedHops(evidence: ApplicationEvidence): readonly RecordHop[] {
  return ledgerOf(evidence).records.filter((it) => it.comparison.expectation.from !== undefined)
}

/** Whether an input between two offsets has its output twice, and the user has forbidden that. */
export function duplicatesBetween(
  evidence: ApplicationEvidence,
  place: TopicPartition,
  from: number,
  to: number,
): boolean {
  const isBetween = (input: Located): boolean =>
    partitionName(input) === partitionName(place) &&
    from <= input.record.offset &&
    input.record.offset < to
  return (
    !evidence.isInferred &&
    ledgerOf(evidence).records.some((hop) =>
      inputsWith(hop, 'doubled').some(({ inputs }) => inputs.some(isBetween)),
    )
  )
}

/** The inputs of a hop with this fate, and with one of these causes if any are given. */
export function inputsWith<Input>(
  { rows }: { readonly rows: readonly (Fate<unknown> & { readonly input: Input })[] },
  fate: Fate<unknown>['fate'],
  ...causes: readonly Extract<Fate<unknown>, { cause: string }>['cause'][]
): Input[] {
  return rows
    .filter(
      (row) => row.fate === fate && (!causes[0] || ('cause' in row && causes.includes(row.cause))),
    )
    .map(({ input }) => input)
}
