// C53: a consumer group (KIP-848) gives a partition to a member only after its previous owner has given it up, or was
// removed. So does a streams group (KIP-1071) with an active task.
import type { ClaimOperation, CommitOperation, Operation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { haveGroupsMoved, isDuringFault, isForgotten, mayBeOfPast } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'

/** A partition in the hands of a member, since the response to one of its heartbeats. */
interface Holding {
  readonly heartbeat: ClaimOperation
  /** The heartbeat by which another member got the partition meanwhile. */
  takenBy: ClaimOperation | undefined
}

/**
 * A removed member does not know it, so two clients may well read one partition. It is a finding only if the
 * coordinator accepts a later heartbeat in which the first member still owns it.
 */
export const oneOwner: Checker = {
  id: 'C53',
  name: 'one-owner',
  promise: 'a consumer or streams group never has two members that own the same partition',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    const lastHeartbeats = new Map<number, ClaimOperation>()
    /** By group and partition, then by client. */
    const holdings = new Map<string, Map<number, Holding>>()
    // A client records `assigned` when its heartbeat ends, and the history is in the order of the calls.
    for (const one of evidence.operations) {
      if (!isOfConsumerGroup(one)) continue
      if (one.f === 'claim') lastHeartbeats.set(one.client, one)
      const heartbeat = lastHeartbeats.get(one.client)
      for (const place of one.partitions ?? []) {
        const key = `${one.group} ${nameOf(place)}`
        const holders = holdings.get(key) ?? new Map<number, Holding>()
        holdings.set(key, holders)
        const own = holders.get(one.client)
        if (one.f === 'revoked') {
          holders.delete(one.client)
        } else if (one.f === 'assigned' && heartbeat !== undefined) {
          for (const other of holders.values()) {
            if ((other.heartbeat.endedAtUs ?? 0) < heartbeat.calledAtUs) other.takenBy ??= heartbeat
          }
          holders.set(one.client, { heartbeat, takenBy: undefined })
        } else if (one.f === 'claim' && one.outcome === 'ok' && own?.takenBy !== undefined) {
          if (isHeartbeatExcused(evidence, own.takenBy, one)) continue
          findings.push({
            checker: 'C53',
            sentence: `group ${one.group} gave ${nameOf(place)} to ${own.takenBy.member}, although its member ${one.member} still owned it`,
            atUs: one.endedAtUs ?? 0,
            ...place,
            operations: [own.heartbeat.index, own.takenBy.index, one.index],
          })
          own.takenBy = undefined
        }
      }
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}

function isOfConsumerGroup(
  one: Operation,
): one is Operation & { readonly f: 'claim' | 'assigned' | 'revoked' } {
  if (one.f === 'claim') return one.partitions !== undefined
  return (one.f === 'assigned' || one.f === 'revoked') && one.isIncremental === true
}

/**
 * As in Apache Kafka, a deposed coordinator answers from memory a heartbeat that changes nothing. A request that a
 * fault repeats may report an old state.
 */
export function isHeartbeatExcused(
  evidence: Evidence,
  ...heartbeats: readonly (ClaimOperation | CommitOperation)[]
): boolean {
  return heartbeats.some(
    (one) =>
      isForgotten(evidence, one.group) ||
      haveGroupsMoved(evidence, one) ||
      mayBeOfPast(evidence, one) ||
      isDuringFault(evidence, one, 'K'),
  )
}
