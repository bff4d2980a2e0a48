// C27: a group's committed offset never goes back to an older commit by itself.
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { registersOf, staleReads } from './offset-register.ts'

/** A read that begins after a commit has ended returns that commit, or a later one. */
export const offsetBack: Checker = {
  id: 'C27',
  name: 'committed-back',
  promise: 'a committed offset never reverts to an older commit',
  check(evidence: Evidence): readonly Finding[] {
    return registersOf(evidence)
      .flatMap((register) =>
        staleReads(register).map(({ read, write, newer }) => ({
          checker: 'C27',
          sentence:
            `${register.name}: offset ${read.offset} (commit ${write.mark || 'none'}) was read ` +
            'after a later commit had been acknowledged',
          atUs: read.endedAtUs ?? 0,
          topic: register.topic,
          partition: register.partition,
          offset: read.offset,
          operations: [...(write.commit ? [write.commit.index] : []), newer.operation, read.index],
        })),
      )
      .slice(0, FINDINGS_MAX)
  },
}
