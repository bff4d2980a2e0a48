// A dead letter that a broker has refused need not be sent again if the application takes its input up anew.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import type { RecordSummary } from '../tap/record-summary.ts'
import type { Send } from '../tap/sends.ts'
import { rolesOf } from './roles.ts'
import { finderOf, type Input } from './traffic.ts'

/** Whether the record of a failed send is such a letter. The ledger then decides whether its input is lost. */
export function isNeedlessLetter(
  evidence: ApplicationEvidence,
  { topic, atMs }: Send,
  { text }: RecordSummary,
): boolean {
  const output = rolesOf(evidence).find(({ kind, name }) => kind === 'topic' && name === topic)
  if (output?.role !== 'dead-letters' || !text) return false
  const isFetchedAgain = ({ located }: Input): boolean =>
    located !== undefined &&
    (evidence.history.readsOf(located)?.fetches ?? []).some(
      (it) => it.atMs > atMs && it.from <= located.record.offset && located.record.offset < it.to,
    )
  const isTakenUp = (input: Input): boolean =>
    input.results.length > 0 ||
    isFetchedAgain(input) ||
    output.letters.some(({ inputs }) => inputs.includes(input))
  const mentions = finderOf(evidence)(text)
  return mentions.length > 0 && mentions.every(({ inputs }) => inputs.some(isTakenUp))
}
