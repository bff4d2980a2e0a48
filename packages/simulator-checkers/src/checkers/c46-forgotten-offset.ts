// C46: a deleted offset is gone, and does not return with another coordinator.
import type { AdminOperation, CommitOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isForgotten, mayBeOfPast } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { commitsRepeatedFromUs, WIPING } from './offset-register.ts'

/** The target of a DeleteGroups or OffsetDelete request; without a topic it is the whole group. */
interface Deleted {
  readonly group: string
  readonly topic?: string
  readonly partition?: number
}

/** A read that begins after a deletion has ended returns nothing that was committed before the deletion began. */
export const forgottenOffset: Checker = {
  id: 'C46',
  name: 'forgotten-offset',
  promise: 'a committed offset that was deleted does not come back',
  check(evidence: Evidence): readonly Finding[] {
    const { operations } = evidence
    const deletions = operations.filter(
      (one): one is AdminOperation =>
        one.f === 'admin' && one.outcome === 'ok' && WIPING.includes(one.api),
    )
    if (deletions.length === 0) return []
    const repeatedFromUs = commitsRepeatedFromUs(evidence)
    const commits = new Map<string, CommitOperation>()
    for (const one of operations)
      if (one.f === 'commit' && one.outcome === 'ok') commits.set(one.mark, one)
    const findings: Finding[] = []
    for (const read of operations) {
      if (read.f !== 'committed' || read.outcome !== 'ok') continue
      if ((read.endedAtUs as number) >= repeatedFromUs) continue
      const commit = commits.get(read.mark)
      if (commit === undefined) continue
      const deletion = deletions.find((one) => {
        const {
          group,
          topic = read.topic,
          partition = read.partition,
        } = one.request as unknown as Deleted
        return (
          group === read.group &&
          topic === read.topic &&
          partition === read.partition &&
          (commit.endedAtUs as number) < one.calledAtUs &&
          (one.endedAtUs as number) < read.calledAtUs
        )
      })
      if (deletion === undefined || mayBeOfPast(evidence, read)) continue
      if (isForgotten(evidence, read.group)) continue
      const { group, topic, partition, offset } = read
      findings.push({
        checker: 'C46',
        sentence: `group ${group}, ${topic}-${partition}: offset ${offset} (commit ${read.mark}) was read after ${deletion.api} had deleted it`,
        atUs: read.endedAtUs as number,
        ...{ topic, partition, offset },
        operations: [commit.index, deletion.index, read.index],
      })
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}
