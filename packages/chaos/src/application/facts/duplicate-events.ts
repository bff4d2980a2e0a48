// The same event at two offsets: where it can be judged, and whether the application owes it a single output.
import type { Plan } from '../../plan/plan.ts'
import type { ApplicationEvidence } from './evidence.ts'
import { extrasOf, feedsOf, hasDistinctRecords } from './feed.ts'
import type { Policy } from './policy.ts'
import type { CheckedColumn } from './tables.ts'
import type { Addend } from './totals.ts'

/** The name of the step, and of its fault. */
export const DUPLICATE_EVENT = 'duplicate-event'

/** The user has asked for duplicates: with the step alone, with a file's own faults, or with `every` of a feed. */
export function owesDeduplication(plan: Plan, policy: Policy): boolean {
  return (
    !policy.hasTrials ||
    policy.onlyStep !== undefined ||
    feedsOf(plan).some(({ every }) => every?.duplicate !== undefined)
  )
}

/** Those of the inputs that the battery has fed twice without being asked. */
export function fedTwice(
  { plan, policy, logs }: ApplicationEvidence,
  inputs: readonly Addend[],
): Addend[] {
  if (owesDeduplication(plan, policy)) return []
  const digests = feedsOf(plan)
    .flatMap(({ topic }) => logs.ofTopic(topic))
    .flatMap((log) => [...extrasOf(plan, log)])
    .flatMap(([{ digest }, kind]) => (kind === 'duplicate' ? digest : []))
  return inputs.filter(({ located }) => located && digests.includes(located.record.digest))
}

/** Whether a column differs only for such inputs. */
export function differsByDuplicates(
  evidence: ApplicationEvidence,
  { rows }: CheckedColumn,
): boolean {
  const odd = rows.flatMap((each) => (each.odd ? each.input : []))
  return odd.length > 0 && fedTwice(evidence, odd).length === odd.length
}

/** Why the battery feeds no duplicate to these topics. Unasked, a second output must be able to stay a note. */
export function whyNoDuplicates(
  plan: Plan,
  policy: Policy,
  topics: readonly string[],
): { readonly reason: string } | undefined {
  const { stores = [], totals = [], expect = [], applications = [] } = plan
  const feeds = feedsOf(plan).filter(({ topic }) => topics.includes(topic))
  if (
    !feeds[0] ||
    !feeds.every(({ topic, count }) => count === undefined && hasDistinctRecords(feeds, topic))
  )
    return { reason: 'it needs endless feeds with a key for each record' }
  const hasCommand = expect.some((each) => 'command' in each)
  const isCounted =
    stores.length + totals.length > 0 ||
    expect.some((each) => 'to' in each && each.delivery !== 'at-least-once')
  if (!hasCommand && !isCounted) return { reason: 'no output is expected only once' }
  if (owesDeduplication(plan, policy) || (!hasCommand && applications.length <= 1)) return undefined
  return {
    reason: `with a command or several applications, it needs --step ${DUPLICATE_EVENT}`,
  }
}
