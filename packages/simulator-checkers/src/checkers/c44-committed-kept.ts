// C44: an offset that a coordinator reports as committed stays committed: it may only be reported once other brokers
// have it. Offsets that later commits have replaced are checked too, so that no read has to happen at the right moment.

import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import type { CommitOperation, CommittedOperation, Operation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isCompacted, isForgotten } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'

/** Every commit that was acknowledged, or returned to a reader, is in its group's log. */
export const committedKept: Checker = {
  id: 'C44',
  name: 'committed-kept',
  promise: 'a committed offset that a coordinator has acknowledged or returned survives a failover',
  check(evidence: Evidence): readonly Finding[] {
    if (isCompacted(evidence, OFFSETS_TOPIC)) return []
    const logs = evidence.groupLogs.filter(({ group }) => !isForgotten(evidence, group))
    const kept = new Map(logs.map(({ group, marks }) => [group, marks]))
    const lost = evidence.operations.filter(
      (one): one is CommitOperation | CommittedOperation =>
        isTold(one) && one.mark !== '' && kept.get(one.group)?.has(one.mark) === false,
    )
    return lost.slice(0, FINDINGS_MAX).map((one) => ({
      checker: 'C44',
      sentence:
        `group ${one.group}, ${one.topic}-${one.partition}: offset ${one.offset} (commit ${one.mark}) ` +
        `was ${one.f === 'commit' ? 'acknowledged' : 'read'}, but is not in the group's log`,
      atUs: one.endedAtUs as number,
      topic: one.topic,
      partition: one.partition,
      offset: one.offset,
      operations: [one.index],
    }))
  },
}

function isTold(one: Operation): one is CommitOperation | CommittedOperation {
  return (one.f === 'commit' || one.f === 'committed') && one.outcome === 'ok'
}
