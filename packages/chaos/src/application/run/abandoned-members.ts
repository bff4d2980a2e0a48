// After an error many clients join their group anew without leaving it. The group would then wait a session for the old
// member, which shows nothing and takes up to 45 s each time.
import type { GroupMember } from '../tap/events.ts'
import type { RunnerContext } from './context.ts'
import { leave } from './group-members.ts'
import { withClient } from './harness-client.ts'

/** Two consumers that were taken for one would remove each other for ever. */
const REMOVALS_MAX = 50

/** Removes members of classic groups. In the newer protocols a member joins again under its own id. */
export class AbandonedMembers {
  readonly #context: RunnerContext
  /** Only where there is one member is it known which one a new member replaces. */
  readonly #single: ReadonlySet<string>
  readonly #removed = new Set<string>()

  /** For an application whose members have all joined, and that has so many instances. */
  constructor(context: RunnerContext, instances: number) {
    this.#context = context
    const members = instances === 1 ? [...context.history.members.values()] : []
    const groups = members.map(({ group }) => group)
    this.#single = new Set(groups.filter((it) => groups.indexOf(it) === groups.lastIndexOf(it)))
  }

  /** A new member asks to join this group. */
  replaced(group: string): void {
    if (!this.#single.has(group) || this.#removed.size >= REMOVALS_MAX) return
    for (const member of this.#context.history.members.values())
      if (member.group === group && member.instanceId === null) this.#remove(member)
  }

  /** The member has been told that its coordinator has forgotten it. */
  forgotten(memberId: string): void {
    const member = this.#context.history.members.get(memberId)
    if (member !== undefined) this.#remove(member)
  }

  #remove(member: GroupMember): void {
    if (member.groupType !== 'classic' || this.#removed.has(member.memberId)) return
    this.#removed.add(member.memberId)
    void withClient(this.#context, (client) => leave(client, member))
  }
}
