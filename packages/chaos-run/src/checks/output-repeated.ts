// Far more repeats than crashes and retries call for. At-least-once allows them, so this is only a remark.

import { plural } from '@actorlog/io-interfaces/wording'
import { type Match, outputAttempts, type Pairing } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { type Check, type Found, named } from './finding.ts'
import { ledgerOf } from './ledger/ledger.ts'

/** One crash may repeat most of a short run. */
const REPEATS_MIN = 100
/** More than a consumer that keeps its offsets elsewhere has in hand. */
const UNCOMMITTED_MIN = 20

/** Why an output was written again. */
const REMEDIES = {
  uncommitted:
    'records are fetched again because their offsets were not committed; commit more often, and before partitions are revoked',
  committed:
    'records are fetched again although their offsets were committed; resume from the committed offset',
  resent:
    'the same records are sent again without being fetched again; send again only those that have failed',
}

const NO_COMMITS =
  'the consumer commits no offsets, so each start reads its records again; commit them, or store them with the output'

type Cause = keyof typeof REMEDIES

export const outputRepeated: Check = {
  name: 'output-repeated',
  promise: 'faults repeat little of the output',
  breach: 'much of the work is repeated',
  applies: () => undefined,
  find: (evidence) => {
    const remarks = ledgerOf(evidence)
      .records.map(({ comparison }) => comparison)
      .filter(({ expectation }) => expectation.delivery === 'at-least-once')
      .flatMap((each) => remark(evidence, each))
    return remarks.length > 0 ? remarks : rereading(evidence)
  },
}

/** An idempotent output has no repeats, although a group that never commits reads all its input at each start. */
function rereading({ history: { counts, groups, reads } }: ApplicationEvidence): Found[] {
  const records = reads.reduce((sum, { fetchedEnd }) => sum + fetchedEnd, 0)
  const count = counts.fetched - records
  if (counts.commits > 0 || groups.size === 0 || count < Math.max(REPEATS_MIN, 2 * records))
    return []
  const summary = `${plural(records, 'record')} were fetched ${plural(counts.fetched, 'time')} in all, and no offset was committed`
  return [{ severity: 'note', blame: 'application', summary, count, story: [], remedy: NO_COMMITS }]
}

/** A fault repeats the work in hand. When most of the output is repeats, far more than that is done again. */
function remark(evidence: ApplicationEvidence, comparison: Pairing): Found[] {
  const { matches, expectation, targets } = comparison
  const repeats = matches.flatMap((match) => repeatsOf(evidence, comparison, match))
  const outputs = matches.reduce((sum, match) => sum + match.outputs.length, 0)
  const [input] = matches.toSorted((a, b) => b.outputs.length - a.outputs.length)[0]?.inputs ?? []
  const { counts, groups } = evidence.history
  const isMost = repeats.length >= REPEATS_MIN && 2 * repeats.length > outputs
  // How much a start repeats then depends only on how long the application has run.
  const neverCommits = counts.commits === 0 && groups.size > 0 && repeats.length >= UNCOMMITTED_MIN
  if (input === undefined || !(isMost || neverCommits)) return []
  const why = { uncommitted: 'so most of it is repeats', other: 'far more than the faults explain' }
  const countOf = (cause: Cause): number => repeats.filter((each) => each === cause).length
  const cause = [...new Set(repeats)].reduce((a, b) => (countOf(b) > countOf(a) ? b : a))
  return [
    {
      severity: 'note',
      blame: 'application',
      summary: `${targets.join(' or ')} got ${plural(outputs, 'output')} for ${plural(matches.length, 'record')} of ${expectation.from}${isMost ? `, ${cause === 'uncommitted' ? why.uncommitted : why.other}` : ''}`,
      count: repeats.length,
      record: named(input),
      story: [],
      remedy: cause === 'uncommitted' && counts.commits === 0 ? NO_COMMITS : REMEDIES[cause],
    },
  ]
}

/** An application may make several outputs of one input; those are no repeats. */
function repeatsOf({ history }: ApplicationEvidence, comparison: Pairing, match: Match): Cause[] {
  const [input, ...others] = match.inputs
  const reads = input && history.readsOf(input)
  if (input === undefined || reads === undefined || others.length > 0 || match.outputs.length < 2)
    return []
  const { offset } = input.record
  const stored = outputAttempts(comparison, match).filter(({ send }) => isAcknowledged(send))
  const firstMs = stored[0]?.send.atMs ?? 0
  const again = reads.fetches.filter(
    (it) => it.from <= offset && offset < it.to && it.atMs > firstMs,
  )
  const committedMs = reads.commitOf(offset)?.atMs ?? Number.POSITIVE_INFINITY
  const digests = new Set<number | undefined>()
  const causes = stored.flatMap(({ send, index }): Cause[] => {
    const fetched = again.findLast(({ atMs }) => atMs <= send.atMs)
    if (fetched !== undefined) return [fetched.atMs > committedMs ? 'committed' : 'uncommitted']
    const digest = send.records[index]?.digest
    if (digests.has(digest)) return ['resent']
    digests.add(digest)
    return []
  })
  return causes.slice(0, match.outputs.length - 1)
}
