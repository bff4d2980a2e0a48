// C10: one poll returns every record between its first and its last one, in order and without duplicates.
import type { PollOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { mayBeMisread } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf } from './ledger.ts'
import { passedOver } from './passed-over.ts'

/** Within one poll, nothing is skipped and nothing goes back. */
export const pollGap: Checker = {
  id: 'C10',
  name: 'int-poll-skip',
  promise: 'a poll returns every record from its start offset to its last one, in order',
  check(evidence: Evidence): readonly Finding[] {
    const skipped = passedOver(evidence)
      .filter(({ meaning }) => meaning === 'skipped')
      .map(({ poll, offset, value, witnesses }) =>
        finding(
          poll,
          offset,
          `skipped ${value} at offset ${offset}, which was in the log`,
          witnesses,
        ),
      )
    const back = ledgersOf(evidence)
      .flatMap(({ polls }) => polls)
      .flatMap((poll) => {
        const findings = wentBack(poll)
        return findings.length > 0 && mayBeMisread(evidence, poll) ? [] : findings
      })
    return [...skipped, ...back].slice(0, FINDINGS_MAX)
  },
}

function wentBack(poll: PollOperation): Finding[] {
  const { offsets, fromOffset } = poll
  let last = fromOffset - 1
  for (const offset of offsets) {
    if (offset <= last)
      return [finding(poll, offset, `returned offset ${offset} after offset ${last}`, [])]
    last = offset
  }
  return []
}

function finding(
  poll: PollOperation,
  offset: number,
  said: string,
  witnesses: readonly number[],
): Finding {
  const { topic, partition, client, fromOffset, index, endedAtUs } = poll
  return {
    checker: 'C10',
    sentence: `a poll of client ${client} from ${nameOf(poll)} offset ${fromOffset} on ${said}`,
    atUs: endedAtUs ?? 0,
    topic,
    partition,
    offset,
    operations: [index, ...witnesses],
  }
}
