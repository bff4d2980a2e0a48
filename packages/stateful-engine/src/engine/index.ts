// Runs programs: the member of their group, their stores, and their commits.
export { receiveReplies } from './commit/local-replies.ts'
export { checkNotRefused, hasRefusals } from './commit/refusals.ts'
export { Member, type RunningProcessor } from './group/member.ts'
export { partitionActor, type RunnableDefinition } from './group/partition-actor.ts'
export type { ProgramPartitionView, ProgramView } from './group/program-view.ts'
export { loadLmdb } from './store/disk.ts'
export { PartitionStore } from './store/partition-store.ts'
export {
  type InputProgress,
  PROGRESS,
  type Progress,
  progressIn,
  readChangelog,
  readProgress,
} from './store/read-changelog.ts'
export { KeptEntries, type PartitionRead, readPartitions } from './store/read-partitions.ts'
