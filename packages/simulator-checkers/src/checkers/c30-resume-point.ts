// C30: a member that is assigned a partition continues at the committed offset that it was told.
import type { Operation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'

/** After an assignment, polls begin at the committed offset; without one, or below the log start, anywhere. */
export const resumePoint: Checker = {
  id: 'C30',
  name: 'resume-point',
  promise: 'a member starts polling at the committed offset that it has fetched',
  check({ operations }: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    /** The committed offset that was returned after the assignment, by client and partition; undefined until then. */
    const told = new Map<string, (Operation & { readonly f: 'committed' }) | undefined>()
    for (const one of operations) {
      if (one.f === 'assigned')
        for (const place of one.partitions) told.set(`${one.client} ${nameOf(place)}`, undefined)
      if (one.f !== 'committed' && one.f !== 'poll') continue
      const key = `${one.client} ${nameOf(one)}`
      if (!told.has(key)) continue
      if (one.f === 'committed') {
        if (one.outcome === 'ok') told.set(key, one)
        continue
      }
      const committed = told.get(key)
      told.delete(key)
      if (one.via !== 'group' || committed === undefined || committed.offset < 0) continue
      if (committed.offset === one.fromOffset || committed.offset < one.logStartOffset) continue
      findings.push({
        checker: 'C30',
        sentence:
          `client ${one.client} fetched committed offset ${committed.offset} of group ${committed.group} ` +
          `for ${nameOf(one)}, but started polling at ${one.fromOffset}`,
        atUs: one.calledAtUs,
        topic: one.topic,
        partition: one.partition,
        offset: one.fromOffset,
        operations: [committed.index, one.index],
      })
      if (findings.length === FINDINGS_MAX) break
    }
    return findings
  },
}
