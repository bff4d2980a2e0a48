// Groups without a possible coordinator, because a fault has damaged the log that it would load, or replaced the disk
// of the last replica in sync. Like Apache Kafka, brokers answer NOT_COORDINATOR until another broker leads that
// partition.
import { GroupLogReader } from '@actorlog/actors'
import { MalformedError, partitionOfId } from '@actorlog/bytes'
import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import { CommittedState } from '@actorlog/groups'
import { forEachBatch } from '@actorlog/records'
import { groupOf, type Operation } from '@actorlog/simulator-checkers/history'
import type { SimWorld } from '../world/sim-world.ts'

/** The default of `offsets.topic.replication.factor`. */
const REPLICAS_USUAL = 3

/** The state of a partition's log on its leader, and the result of reading it. */
interface Look {
  readonly content: string
  readonly isUnreadable: boolean
}

/** Used after the faults: from then on, a log with the same size and modification time is unchanged. */
export class UnreadableGroups {
  readonly #world: SimWorld
  /** The last result for each partition. */
  readonly #looks = new Map<number, Look>()

  constructor(world: SimWorld) {
    this.#world = world
  }

  /** Whether the leader of this group's partition cannot read it, or no replica may lead. */
  has(group: string): boolean {
    const { cluster, disks } = this.#world
    const shards = cluster.partitions().filter(({ topic }) => topic === OFFSETS_TOPIC)
    // The first request creates the topic, which fails with too few brokers.
    if (shards.length === 0)
      return cluster.living.size < Math.min(REPLICAS_USUAL, cluster.brokers.length)
    const partition = partitionOfId(group, shards.length)
    const { leader, isr } = cluster.partition(OFFSETS_TOPIC, partition) ?? { leader: -1, isr: [-1] }
    if (leader < 0) return isr.length === 0
    if (disks.harm(leader) !== 'synced') return false
    const paths = groupSegments(this.#world, leader, partition)
    const content = [leader, ...paths.map((path) => this.#stateOf(leader, path))].join()
    const before = this.#looks.get(partition)
    if (before?.content === content) return before.isUnreadable
    const reader = new GroupLogReader(new CommittedState())
    const isUnreadable = paths.some((path) => !isLoaded(reader, disks.read(leader, path)))
    this.#looks.set(partition, { content, isUnreadable })
    return isUnreadable
  }

  /** Those that operations name. Clients may never have found their coordinator. */
  namedBy(operations: readonly Operation[]): readonly string[] {
    const groups = new Set(operations.flatMap((one) => groupOf(one) ?? []))
    return [...groups].filter((group) => this.has(group))
  }

  #stateOf(leader: number, path: string): string {
    const files = this.#world.disks.look(leader)
    const file = files.open(path, 'read')
    const sizeBytes = file.size()
    file.close()
    return `${path} ${sizeBytes} ${files.modifiedAt(path)}`
  }
}

/** The paths of a broker's segments for one partition of __consumer_offsets. */
export function groupSegments(
  { disks }: Pick<SimWorld, 'disks'>,
  broker: number,
  partition: number,
): readonly string[] {
  const segments = new RegExp(`/${OFFSETS_TOPIC}-${partition}/\\d{20}\\.log$`)
  return disks.files(broker).flatMap(({ path }) => (segments.test(path) ? [path] : []))
}

/** Reads one segment of that partition; false when no coordinator could. */
export function isLoaded(reader: GroupLogReader, bytes: Uint8Array | undefined): boolean {
  if (bytes === undefined) return true
  // A batch with a size beyond the file's end looks like the end of the log.
  if (forEachBatch(bytes, 0, bytes.length, () => {}) !== bytes.length) return false
  try {
    return reader.read(bytes) === undefined
  } catch (error) {
    if (error instanceof MalformedError) return false
    throw error
  }
}
