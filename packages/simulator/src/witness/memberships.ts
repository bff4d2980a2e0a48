// Notes when each member of a group comes and goes, by comparing a coordinator's members after each of its messages.
import type { MemberReport } from '@actorlog/groups'
import type { Membership, MembershipEnd, Outage } from '@actorlog/simulator-checkers/checkers'

const US_PER_MS = 1000

/** A shard of group coordination. */
export interface MemberLister {
  inspect(depth: 'members'): {
    readonly isActive: boolean
    readonly failedWrites: number
    readonly reloads: number
    readonly members: readonly MemberReport[]
  }
}

/** The world's time, and by how much a broker's clock is ahead of it. */
export interface MembershipClock {
  nowUs(): number
  blockedMs(broker: number): number
}

type Writable<Fields> = { -readonly [Name in keyof Fields]: Fields[Name] }

interface Watched {
  readonly membership: Writable<Membership>
  rebalanceDueUs: number | undefined
}

interface SeenShard {
  readonly broker: number
  members: ReadonlyMap<string, Watched>
  failedWrites: number
  readonly reloads: number
  seenAtUs: number
}

/** Those of one run. */
export class Memberships {
  readonly outages: Outage[] = []
  readonly #all: Membership[] = []
  readonly #clock: MembershipClock
  readonly #shards = new Map<MemberLister, SeenShard>()
  readonly #pausedAtUs = new Map<number, number>()

  constructor(clock: MembershipClock) {
    this.#clock = clock
  }

  /** All so far. A shard is not seen when it stops, so the memberships of those that have stopped are ended here. */
  all(): readonly Membership[] {
    for (const [actor, { reloads }] of this.#shards) {
      const report = actor.inspect('members')
      if (!report.isActive || report.reloads !== reloads) this.#forget(actor)
    }
    return this.#all
  }

  /** A shard has received a message. */
  seen(broker: number, actor: MemberLister): void {
    const { isActive, failedWrites, reloads, members } = actor.inspect('members')
    if (!isActive || this.#shards.get(actor)?.reloads !== reloads) this.#forget(actor)
    if (!isActive) return
    if (!this.#shards.has(actor)) this.#noteOutage(broker, 'loading')
    const shard = this.#shards.get(actor) ?? {
      broker,
      members: new Map<string, Watched>(),
      failedWrites,
      reloads,
      seenAtUs: 0,
    }
    this.#shards.set(actor, shard)
    const hasFailed = failedWrites > shard.failedWrites
    if (hasFailed) this.#noteOutage(broker, 'failed-write')
    const present = new Map<string, Watched>()
    for (const report of members) {
      const key = `${report.groupId.length} ${report.groupId} ${report.memberId}`
      present.set(key, this.#updated(shard.members.get(key) ?? this.#begin(broker, report), report))
    }
    shard.seenAtUs = this.#clock.nowUs()
    for (const [key, watched] of shard.members)
      if (!present.has(key)) this.#end(watched, hasFailed ? 'reverted' : 'removed', shard.seenAtUs)
    shard.members = present
    shard.failedWrites = failedWrites
  }

  paused(broker: number): void {
    this.#pausedAtUs.set(broker, this.#clock.nowUs())
  }

  resumed(broker: number): void {
    const fromUs = this.#pausedAtUs.get(broker)
    if (fromUs !== undefined) this.#noteOutage(broker, 'paused', fromUs)
    this.#pausedAtUs.delete(broker)
  }

  brokerGone(broker: number): void {
    for (const [actor, shard] of this.#shards) if (shard.broker === broker) this.#forget(actor)
  }

  /** Its memberships end when it was last known to have them. */
  #forget(actor: MemberLister): void {
    const shard = this.#shards.get(actor)
    if (shard === undefined) return
    for (const watched of shard.members.values()) this.#end(watched, 'unloaded', shard.seenAtUs)
    this.#shards.delete(actor)
  }

  #begin(broker: number, report: MemberReport): Watched {
    const membership = {
      broker,
      group: report.groupId,
      groupType: report.groupType,
      member: report.memberId,
      instance: report.instanceId,
      sessionTimeoutMs: report.sessionTimeoutMs,
      fromUs: this.#clock.nowUs(),
      end: undefined,
    }
    this.#all.push(membership)
    return { membership, rebalanceDueUs: undefined }
  }

  #updated(watched: Watched, report: MemberReport): Watched {
    const { sessionTimeoutMs, rebalanceTimeoutMs, instanceId } = report
    watched.membership.sessionTimeoutMs = sessionTimeoutMs
    watched.membership.instance = instanceId
    if (rebalanceTimeoutMs === undefined) watched.rebalanceDueUs = undefined
    else watched.rebalanceDueUs ??= this.#clock.nowUs() + rebalanceTimeoutMs * US_PER_MS
    return watched
  }

  #end({ membership, rebalanceDueUs }: Watched, how: MembershipEnd['how'], atUs: number): void {
    const brokerUs = atUs + this.#clock.blockedMs(membership.broker) * US_PER_MS
    membership.end = { how, atUs, brokerUs, rebalanceDueUs }
  }

  #noteOutage(broker: number, kind: Outage['kind'], fromUs = this.#clock.nowUs()): void {
    this.outages.push({ broker, kind, fromUs, untilUs: this.#clock.nowUs() })
  }
}
