// What operations of each kind share: outages, stale metadata, settings, and the names of partitions.

export { noPartition } from './partitions/no-partition.ts'
export { partitionName } from './partitions/partition-name.ts'
export { readBack } from './read-back.ts'
export type { ResetOptions } from './reset-options.ts'
export { changesOf, settingsOf } from './settings.ts'
export { type Liveness, livenessOf, warnIfStale, withoutUnfenced } from './stale-metadata.ts'
export {
  mayBeOutage,
  outagesText,
  type PartialAnswer,
  type PartialCall,
  Unavailable,
} from './unavailable.ts'
