// Removes the members of an ended program from their groups, as a live run does. Otherwise its next instance would wait
// for their session timeouts, and the following faults would meet an application that does nothing.
import type { GroupMember } from '@actorlog/chaos/application'
import { type ClientParts, Coordinator } from '@actorlog/chaos/clients'
import { leaveGroupApi } from '@actorlog/protocol/client/13-leave-group'

const REQUEST_MS = 2_000

/** Asks once for each member; if a fault prevents that, its timeout remains. */
export function removeMembers(parts: ClientParts, members: readonly GroupMember[]): void {
  let pending = members.length
  for (const { group, memberId, instanceId } of members) {
    const coordinator = new Coordinator(parts, { group, requestMs: REQUEST_MS, found: () => {} })
    const body = { groupId: group, members: [{ memberId, groupInstanceId: instanceId }] }
    coordinator.call(
      leaveGroupApi,
      () => body,
      REQUEST_MS,
      () => {
        if (--pending === 0) parts.caller.close()
      },
    )
  }
}
