// After an error many clients join their group anew without leaving it. The group would then wait a session for the old
// member, which shows nothing and takes up to 45 s each time.
import type { GroupMember, Origin } from '../../tap/events.ts'
import type { RunnerContext } from '../runner/context.ts'
import { leave } from '../runner/group-members.ts'
import { withClient } from '../runner/harness-client.ts'

/** Two consumers that were taken for one would remove each other for ever. */
const REMOVALS_MAX = 100

/** Removes members of classic groups. In the newer protocols a member joins again under its own id. */
export class AbandonedMembers {
  readonly #context: RunnerContext
  /** Only where each instance has one member is it known which one a new member replaces. */
  readonly #single: ReadonlySet<string>
  readonly #instances: number
  readonly #removed = new Set<string>()

  /** For an application whose members have all joined, and that has so many instances. */
  constructor(context: RunnerContext, instances: number) {
    this.#context = context
    this.#instances = instances
    const members = [...context.history.members.values()]
    const hasTwin = (member: (typeof members)[number]): boolean =>
      members.some(
        (it) => it !== member && it.group === member.group && this.#isOf(it, member.instance),
      )
    const shared = members.filter(hasTwin).map(({ group }) => group)
    this.#single = new Set(members.map(({ group }) => group).filter((it) => !shared.includes(it)))
  }

  /** A new member of this instance asks to join this group. */
  replaced(group: string, instance?: number): void {
    if (!this.#single.has(group) || this.#removed.size >= REMOVALS_MAX) return
    for (const member of this.#context.history.members.values())
      if (member.group === group && member.instanceId === null && this.#isOf(member, instance))
        this.#remove(member)
  }

  /** The member has been told that its coordinator has forgotten it. */
  forgotten(memberId: string): void {
    const member = this.#context.history.members.get(memberId)
    if (member !== undefined) this.#remove(member)
  }

  #isOf(member: Origin, instance: number | undefined): boolean {
    return this.#instances === 1 || (instance !== undefined && member.instance === instance)
  }

  #remove(member: GroupMember): void {
    if (member.groupType !== 'classic' || this.#removed.has(member.memberId)) return
    this.#removed.add(member.memberId)
    void withClient(this.#context, (client) => leave(client, member))
  }
}
