// The current roles in the cluster, from the newest metadata of any live broker: used to resolve targets.

/** One partition. */
export interface PartitionView {
  readonly topic: string
  readonly partition: number
  /** -1 when there is none. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

/** An overview of the cluster. */
export interface ClusterView {
  /** Ids of all brokers, alive or not. */
  readonly brokers: readonly number[]
  readonly clients: readonly number[]
  /** -1 when there is none. */
  controller(): number
  partition(topic: string, partition: number): PartitionView | undefined
  partitions(): readonly PartitionView[]
  /** The id by which newer requests name a topic. */
  topicId?(topic: string): string | undefined
  /** The settings that a topic of the plan was created with. */
  madeWith(topic: string): Readonly<Record<string, string>> | undefined
  /** Groups that clients have used. */
  groups(): readonly string[]
  /** The coordinator of a group; -1 when unknown. */
  coordinatorOf(group: string): number
}
