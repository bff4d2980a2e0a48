// What a run knows about the members of groups, from three sources that do not depend on each other: the network's
// connections, the requests on them, and the coordinators' lists of members.

/** One connection of a client, as the network knows it. */
export interface ConnectionSpan {
  readonly connection: number
  /** `client-3`. */
  readonly client: string
  /** Who has ended it first; undefined while it is open. A process that dies ends its connections. */
  readonly end: ConnectionEnd | undefined
  /** When a fault first changed, delayed or dropped something on it. */
  readonly disturbedAtUs: number | undefined
}

/** A client that only closes its own direction has ended the connection too. */
export interface ConnectionEnd {
  readonly by: 'client' | 'broker' | 'network'
  readonly atUs: number
}

/** A request that names a member of a group, as it reached a broker. */
export interface MemberRequest {
  readonly broker: number
  readonly connection: ConnectionSpan
  /** A heartbeat of the newer groups is a `join` or a `leave` by its epoch. */
  readonly kind: 'join' | 'sync' | 'heartbeat' | 'commit' | 'leave'
  readonly group: string
  /** Empty for a first join, until its answer names the member. */
  readonly member: string
  readonly instance: string | null
  readonly arrivedAtUs: number
  /** As the broker gave it, before any fault. Undefined if the connection ended first. */
  readonly answer: { readonly atUs: number; readonly errorCode: number } | undefined
}

/** The time during which one coordinator had a member. */
export interface Membership {
  readonly broker: number
  readonly group: string
  readonly groupType: string
  readonly member: string
  readonly instance: string | null
  readonly sessionTimeoutMs: number
  readonly fromUs: number
  /** Undefined if it lasted to the end of the run. */
  readonly end: MembershipEnd | undefined
}

/** `unloaded`: the coordinator has stopped. `reverted`: a write has failed. `removed`: anything else. */
export interface MembershipEnd {
  readonly how: 'removed' | 'reverted' | 'unloaded'
  readonly atUs: number
  /** The same moment by the broker's clock, which is ahead while slow disk calls block its thread. */
  readonly brokerUs: number
  /** If the group was waiting for the member: the earliest end of its rebalance timeout. */
  readonly rebalanceDueUs: number | undefined
}

/** A time in which a broker did not run, or its coordinator was loading or could not write. */
export interface Outage {
  readonly broker: number
  readonly kind: 'paused' | 'loading' | 'failed-write'
  readonly fromUs: number
  readonly untilUs: number
}

/** All of it, each list in the order of time. */
export interface MembershipEvidence {
  readonly memberships: readonly Membership[]
  readonly requests: readonly MemberRequest[]
  readonly outages: readonly Outage[]
}
