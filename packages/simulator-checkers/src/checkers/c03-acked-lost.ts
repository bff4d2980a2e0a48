// C03: records acknowledged with acks=all are there after healing, at the offset that was returned.
import type { SendOperation } from '../history/operation.ts'
import type { Checker, Evidence, FinalRead } from './checker.ts'
import { coveredTo, isCompacted, isExcused } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf } from './ledger.ts'

/** Acknowledged records are never lost. */
export const ackedLost: Checker = {
  id: 'C03',
  name: 'acked-lost',
  promise: 'a record acknowledged with acks=all stays in the log, at the offset that was returned',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    for (const { topic, batches, final } of ledgersOf(evidence)) {
      if (final === undefined) continue
      const log = valuesOf(final)
      const isThinned = isCompacted(evidence, topic)
      for (const { send } of batches) {
        if (send.outcome !== 'ok' || send.acks !== -1) continue
        for (const [at, value] of send.values.entries()) {
          const offset = send.baseOffset + at
          const found = log.get(offset)
          if (found === value || (found === undefined && isThinned)) continue
          if (offset < final.logStartOffset || offset >= coveredTo(final)) continue
          if (isExcused(evidence, send, offset)) continue
          findings.push(lost(send, offset, value, found))
          if (findings.length === FINDINGS_MAX) return findings
        }
      }
    }
    return findings
  },
}

function valuesOf({ offsets, values }: FinalRead): ReadonlyMap<number, string> {
  const log = new Map<number, string>()
  for (let i = 0; i < offsets.length; i++) log.set(offsets[i] as number, values[i] as string)
  return log
}

function lost(send: SendOperation, offset: number, value: string, found?: string): Finding {
  const { topic, partition, client, index } = send
  const instead = found === undefined ? 'nothing is there' : `${found} is there`
  return {
    checker: 'C03',
    sentence:
      `${value} of client ${client} was acknowledged at ${nameOf(send)} offset ${offset}, ` +
      `but after healing ${instead}`,
    atUs: send.endedAtUs ?? 0,
    topic,
    partition,
    offset,
    operations: [index],
  }
}
