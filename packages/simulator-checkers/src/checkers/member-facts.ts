// The requests of one membership, and what they prove about its connections.
import { errorCodes } from '@actorlog/protocol'
import type {
  ConnectionSpan,
  MemberRequest,
  Membership,
  MembershipEvidence,
} from './membership-evidence.ts'
import { byKey } from './timeline.ts'

/** Only a current member gets these answers. */
const ACCEPTED: readonly number[] = [errorCodes.NONE, errorCodes.REBALANCE_IN_PROGRESS]

/** One membership, with the requests that reached its broker before its end. */
export interface MemberFacts {
  readonly membership: Membership
  /** All that name its group. */
  readonly ofGroup: readonly MemberRequest[]
  /** Those that may be the member's, including each first join that no answer has named. */
  readonly possible: readonly MemberRequest[]
  /** Those that the coordinator has certainly taken as the member's, during this membership. */
  readonly accepted: readonly MemberRequest[]
}

/** The facts of the memberships for which `isMeant` holds. */
export function memberFacts(
  { memberships, requests }: MembershipEvidence,
  isMeant: (membership: Membership) => boolean,
): MemberFacts[] {
  const groups = byKey(requests, ({ broker, group }) => `${broker} ${group}`)
  return memberships.filter(isMeant).map((membership) => {
    const { broker, group, member, fromUs } = membership
    const untilUs = membership.end?.atUs ?? Number.POSITIVE_INFINITY
    const ofGroup = (groups.get(`${broker} ${group}`) ?? []).filter(
      ({ arrivedAtUs }) => arrivedAtUs <= untilUs,
    )
    const possible = ofGroup.filter((one) => one.member === member || mayHaveAdded(one, fromUs))
    const accepted = possible.filter(({ kind, member: named, arrivedAtUs, answer }) => {
      if (named !== member || answer === undefined || !ACCEPTED.includes(answer.errorCode))
        return false
      // A join that is answered after the end may have begun another membership with the same id.
      if (kind === 'join') return answer.atUs >= fromUs && answer.atUs < untilUs
      return kind !== 'leave' && arrivedAtUs >= fromUs
    })
    return { membership, ofGroup, possible, accepted }
  })
}

/** The connections of these requests, each once. */
export function connectionsOf(requests: readonly MemberRequest[]): ConnectionSpan[] {
  return [...new Set(requests.map(({ connection }) => connection))]
}

/** When its client has closed the connection by its own choice: it was the first to end it, and had met no fault. */
export function freelyClosedAtUs({ end, disturbedAtUs }: ConnectionSpan): number | undefined {
  if (end?.by !== 'client') return undefined
  return disturbedAtUs !== undefined && disturbedAtUs < end.atUs ? undefined : end.atUs
}

/** The member, for a finding. */
export function memberName({ member, groupType, group }: Membership): string {
  return `member ${member} of the ${groupType} group ${group}`
}

function mayHaveAdded({ kind, member, arrivedAtUs, answer }: MemberRequest, atUs: number): boolean {
  return kind === 'join' && member === '' && arrivedAtUs <= atUs && (answer?.atUs ?? atUs) >= atUs
}
