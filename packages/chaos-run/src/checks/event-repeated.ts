// A second output for an event, or a consumer that is stuck at an event, that the battery has fed at two offsets.
// Not every service must prevent that.
import {
  blockingDuplicates,
  DUPLICATE_EVENT,
  differsByDuplicates,
  owesDeduplication,
} from '../facts/duplicate-events.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { type CheckedColumn, oddText } from '../facts/tables.ts'
import { numberText, type TotalHop } from '../facts/totals.ts'
import { type Check, type Found, named } from './finding.ts'
import { ledgerOf, type RecordHop } from './ledger/ledger.ts'

const REMEDY = `if a producer may send an event again, remember the ids that were processed, and not their offsets; --step ${DUPLICATE_EVENT} does not pass with this`

export const eventRepeated: Check = {
  name: 'event-repeated',
  promise: 'an event at two offsets has one output',
  breach: 'an event at two offsets is not handled just once',
  applies: () => undefined,
  find: (evidence, _, { tables }) =>
    owesDeduplication(evidence.plan, evidence.policy)
      ? []
      : [
          ...remarkOnStall(evidence),
          ...ledgerOf(evidence).records.flatMap(remark),
          ...ledgerOf(evidence).totals.flatMap(remarkOnTotal),
          ...(tables?.columns ?? [])
            .filter((each) => differsByDuplicates(evidence, each))
            .map(remarkOnColumn),
        ],
}

function remarkOnStall(evidence: ApplicationEvidence): Found[] {
  const [first] = blockingDuplicates(evidence)
  if (first === undefined) return []
  return [
    {
      severity: 'note',
      blame: 'application',
      summary: `the consumer did not get past an event that ${first.topic} had at two offsets`,
      count: 0,
      record: named(first),
      story: [],
      cause: 'fed-twice',
      remedy: `if a producer may send an event again, skip an id that was processed; --step ${DUPLICATE_EVENT} does not pass with this`,
    },
  ]
}

function remarkOnTotal({ name, title = name, rows }: TotalHop): Found[] {
  const amounts = rows.flatMap((row) => (row.fate === 'delivered' && row.byDuplicates) || [])
  return amounts.map((amount) => ({
    severity: 'note',
    blame: 'application',
    summary: `${title} is off by ${numberText(amount)}, since an event at two offsets was added twice`,
    count: 0,
    to: [name],
    story: [],
    cause: 'fed-twice',
    remedy: REMEDY,
  }))
}

function remarkOnColumn({ column, rows, store, expected }: CheckedColumn): Found {
  const odd = rows.filter((each) => each.odd)
  return {
    severity: 'note',
    blame: 'application',
    summary: (some) =>
      `${column} ended at ${oddText(odd)} for ${some('event')} at two offsets, and otherwise at ${expected}`,
    count: odd.length,
    to: [store],
    story: [],
    cause: 'fed-twice',
    remedy: REMEDY,
  }
}

function remark({ comparison: { matches, expectation, targets } }: RecordHop): Found[] {
  const repeated = matches.filter(
    ({ inputs, extras, outputs }) =>
      outputs.length > inputs.length && extras.some(({ kind }) => kind === 'duplicate'),
  )
  const input = repeated[0]?.inputs[0]
  if (input === undefined || expectation.delivery === 'at-least-once') return []
  return [
    {
      severity: 'note',
      blame: 'application',
      summary: (some) =>
        `${some('event')} that ${input.topic} had at two offsets reached ${targets.join(' or ')} twice`,
      count: repeated.length,
      record: named(input),
      to: targets,
      story: [],
      cause: 'fed-twice',
      remedy: REMEDY,
    },
  ]
}
