// C42: a client with a stale leader epoch is fenced before it reads further (KIP-320): the log may have been truncated
// below its position.
import type { ListOffsetsOperation, Operation, PollOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { haveDisksCorrupted, isDuringFault } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf } from './ledger.ts'

/** No response has records of a newer leader epoch than the request, or the log end offset of a newer leader. */
export const unfencedRead: Checker = {
  id: 'C42',
  name: 'unfenced-read',
  promise: 'a fetch with an old leader epoch is fenced, and returns no records',
  check: (evidence: Evidence): readonly Finding[] =>
    [...unfencedPolls(evidence), ...evidence.operations.filter(isUnfenced)]
      .filter((one) => !isDuringFault(evidence, one, 'K'))
      .map(found)
      .slice(0, FINDINGS_MAX),
}

function unfencedPolls(evidence: Evidence): readonly PollOperation[] {
  return (
    ledgersOf(evidence)
      .flatMap(({ polls }) => polls)
      .filter(({ askedEpoch, readEpoch }) => askedEpoch >= 0 && readEpoch > askedEpoch)
      // No checksum covers the leader epoch of a batch.
      .filter((poll) => !haveDisksCorrupted(evidence, poll.endedAtUs ?? 0))
  )
}

function isUnfenced(one: Operation): one is ListOffsetsOperation {
  return one.f === 'listOffsets' && one.askedEpoch >= 0 && one.saidEpoch > one.askedEpoch
}

function found(one: PollOperation | ListOffsetsOperation): Finding {
  const { askedEpoch, client, endedAtUs, index, partition, topic } = one
  const given =
    one.f === 'poll'
      ? `given records of epoch ${one.readEpoch}`
      : `answered in epoch ${one.saidEpoch}`
  const sentence = `client ${client} asked for ${nameOf(one)} in leader epoch ${askedEpoch}, and was ${given}`
  return { checker: 'C42', sentence, atUs: endedAtUs ?? 0, topic, partition, operations: [index] }
}
