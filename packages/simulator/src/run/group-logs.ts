// The contents of the groups' logs at the end of a run: every offset that was ever committed and replicated, by its
// mark.
import { GroupLogReader } from '@actorlog/actors'
import { partitionOfId } from '@actorlog/bytes'
import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import type { GroupLog } from '@actorlog/simulator-checkers/checkers'
import type { SimWorld } from '../world/sim-world.ts'
import { groupSegments, isLoaded } from './unreadable-groups.ts'

/** Reads what the coordinators of these groups would load; without groups whose log is damaged, or has no leader. */
export function groupLogs(world: SimWorld, groups: readonly string[]): readonly GroupLog[] {
  const { cluster, disks } = world
  const shards = cluster.partitions().filter(({ topic }) => topic === OFFSETS_TOPIC)
  return groups.flatMap((group) => {
    const partition = partitionOfId(group, shards.length)
    const leader = cluster.partition(OFFSETS_TOPIC, partition)?.leader ?? -1
    if (leader < 0) return []
    const marks = new Set<string>()
    const reader = new GroupLogReader({
      replay(record) {
        if (record.type !== 'offsetCommit' || record.key.group !== group) return
        if (record.value !== null) marks.add(record.value.metadata)
      },
      endTransaction() {},
    })
    const isWhole = groupSegments(world, leader, partition).every((path) =>
      isLoaded(reader, disks.read(leader, path)),
    )
    return isWhole ? [{ group, marks }] : []
  })
}
