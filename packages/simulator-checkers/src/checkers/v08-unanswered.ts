// V08: every request is answered: once the cluster is healthy, no client runs into its timeout.
import { joinGroupApi, syncGroupApi } from '@actorlog/protocol/client'
import type { Operation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { isCut } from './healed-time.ts'

/** The longest timeout of any client in the catalogue, and a margin. */
const ANSWERED_AFTER_US = 35_000_000
/** A coordinator holds these requests until the other members of the group have done their part. */
const HELD_APIS: readonly number[] = [joinGroupApi.key, syncGroupApi.key]

/** No request is forgotten. */
export const unanswered: Checker = {
  id: 'V08',
  name: 'unanswered',
  promise: 'in a healthy cluster, every request is answered before its timeout',
  check(evidence: Evidence): readonly Finding[] {
    if (evidence.plan.healing.mode !== 'all') return []
    const fromUs = evidence.wellAtUs
    return evidence.operations
      .filter((one) => one.f !== 'fault' && one.calledAtUs >= fromUs && one.outcome !== 'ok')
      .filter((one) => one.error === 'timedOut' || isOpenForLong(evidence, one))
      .filter((one) => !isBehindHeldCopy(evidence, one))
      .slice(0, FINDINGS_MAX)
      .map(({ f, client, calledAtUs, endedAtUs, index }) => ({
        checker: 'V08',
        sentence:
          `a ${f} of client ${client} got no response in ` +
          `${Math.round(((endedAtUs as number) - calledAtUs) / 1_000)} ms, after the cluster had to be healthy`,
        atUs: endedAtUs ?? 0,
        operations: [index],
      }))
  },
}

function isOpenForLong(evidence: Evidence, one: Operation): boolean {
  return isCut(evidence, one) && evidence.closedAtUs - one.calledAtUs > ANSWERED_AFTER_US
}

/**
 * Whether the request timed out behind a fault's copy of a JoinGroup or SyncGroup. Apache Kafka too answers the
 * requests of a connection in order. The timeout closes the connection, so a copy excuses only the client's first.
 */
function isBehindHeldCopy({ repeatedRequests, operations }: Evidence, one: Operation): boolean {
  const endedAtUs = one.endedAtUs ?? 0
  const hasTimedOutSince = (atUs: number): boolean =>
    operations.some(({ client, error, endedAtUs: otherEndUs = 0 }) => {
      const isBetween = atUs < otherEndUs && otherEndUs < one.calledAtUs
      return client === one.client && error === 'timedOut' && isBetween
    })
  return repeatedRequests.some(
    ({ from, apiKey, atUs }) =>
      from === `client-${one.client}` &&
      HELD_APIS.includes(apiKey) &&
      one.error === 'timedOut' &&
      atUs < endedAtUs &&
      one.calledAtUs - atUs < ANSWERED_AFTER_US &&
      !hasTimedOutSince(atUs),
  )
}
