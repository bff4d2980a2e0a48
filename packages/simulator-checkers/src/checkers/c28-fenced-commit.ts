// C28: members of an older generation of a group can neither commit nor remain in it.
import type { ClaimOperation, CommitOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { haveGroupsMoved, mayBeOfPast } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { generationFacts } from './generations.ts'
import { byKey, highestBefore } from './timeline.ts'

/** Requests for a generation are refused once a later one is complete; those without a generation are allowed. */
export const fencedCommit: Checker = {
  id: 'C28',
  name: 'fenced-commit',
  promise: 'requests of an old group generation are rejected once a later generation is complete',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    const words = evidence.operations.filter((one) => one.f === 'commit' || one.f === 'claim')
    const facts = generationFacts(evidence)
    for (const [group, ofGroup] of byKey(words, (one) => one.group)) {
      const newest = highestBefore(facts.get(group) ?? [])
      for (const word of ofGroup) {
        if (word.outcome !== 'ok' || word.generation < 0) continue
        const later = newest(word.calledAtUs)
        if (later === undefined || later.floor <= word.generation) continue
        if (word.f === 'claim' && isBlind(evidence, word)) continue
        findings.push({
          checker: 'C28',
          sentence:
            `member ${word.member} of group ${group} ${deedOf(word)} in generation ${word.generation}, ` +
            `although generation ${later.floor} was already complete`,
          atUs: word.endedAtUs ?? 0,
          ...(word.f === 'commit' ? placeOf(word) : {}),
          operations: [later.operation, word.index],
        })
      }
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}

/**
 * True when the coordinator that answered may have known less of the group. As in Apache Kafka, heartbeats are accepted
 * while groups are loading, and a deposed coordinator answers from memory. Neither can write a commit.
 */
function isBlind(evidence: Evidence, claim: ClaimOperation): boolean {
  return haveGroupsMoved(evidence, claim) || mayBeOfPast(evidence, claim)
}

function deedOf(word: CommitOperation | ClaimOperation): string {
  return word.f === 'commit' ? 'committed an offset' : `succeeded with a ${word.api}`
}

function placeOf({ topic, partition, offset }: CommitOperation) {
  return { topic, partition, offset }
}
