// Restores the store of one partition from its changelog, or from a disk and the changelog's tail.
import { invalid } from '@actorlog/runtime/actors'
import type { RecoveredPartition } from '../../cluster/recovery.ts'
import { warn } from '../../cluster/thread-client.ts'
import { type Disk, PartitionStore } from './partition-store.ts'
import { changelogDecoder, PROGRESS, type Progress, progressIn } from './read-changelog.ts'

/** A partition as it was committed. */
export interface Restored {
  readonly store: PartitionStore
  readonly progress: Progress | undefined
  /** The offset of the progress. A disk's tail begins there, so that it includes one. */
  readonly offset: bigint
}

/** `owner` names the program in errors. */
export async function restore(
  changelog: RecoveredPartition,
  disk: Disk | undefined,
  owner: string,
): Promise<Restored> {
  const place = `${changelog.topic.name}-${changelog.partition}`
  const checkpoint = disk?.checkpoint
  if (disk !== undefined && checkpoint !== undefined) {
    const isOfTopic = checkpoint.changelogId === changelog.topic.id
    const restored = isOfTopic ? await read(changelog, disk, BigInt(checkpoint.offset)) : undefined
    // Compaction may have removed deletions that the disk lacks, or the cluster's data was replaced by an older copy.
    if (restored !== undefined && isWhole(restored)) return restored
    warn(`The state directory does not match ${place}, so the state is read again from there.`)
    disk.clear()
  }
  const restored = await read(changelog, disk, 0n)
  const missing = (restored.progress?.slots ?? 0) - restored.store.totals.count
  if (missing <= 0) return restored
  throw invalid(
    `${place} lacks ${missing} of the states of ${owner}: its records were deleted, or the topic was. To start again without them, use a new name.`,
  )
}

function isWhole({ store: { totals }, progress }: Restored): boolean {
  return progress?.slots === totals.count && progress.checksum === totals.checksum
}

async function read(
  changelog: RecoveredPartition,
  disk: Disk | undefined,
  from: bigint,
): Promise<Restored> {
  const store = new PartitionStore(disk)
  const decode = changelogDecoder()
  let progress: string | undefined
  let offset = from
  await changelog.read(from, (record) => {
    decode(record, (key, stored) => {
      if (key !== PROGRESS) return store.restore(key, stored)
      progress = stored?.value
      offset = record.offset
    })
    if (store.mustSave) store.save(changelog.topic.id, record.offset)
  })
  return { store, progress: progress === undefined ? undefined : progressIn(progress), offset }
}
