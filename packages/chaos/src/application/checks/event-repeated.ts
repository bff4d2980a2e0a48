// A second output for an event that the battery has fed at two offsets. Not every service must prevent that.
import { DUPLICATE_EVENT, owesDeduplication } from '../facts/duplicate-events.ts'
import { type Check, type Found, named } from './finding.ts'
import { ledgerOf, type RecordHop } from './ledger/ledger.ts'

const REMEDY = `if a producer may send an event again, remember the ids that were processed, and not their offsets; --step ${DUPLICATE_EVENT} makes this a violation`

export const eventRepeated: Check = {
  name: 'event-repeated',
  promise: 'an event at two offsets has one output',
  applies: () => undefined,
  find: (evidence) =>
    owesDeduplication(evidence.plan, evidence.policy)
      ? []
      : ledgerOf(evidence).records.flatMap(remark),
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
