// Reads and repairs stored entities, for the commands and the console.
export { askEntities, deleteEntity, type ToolAskOptions } from './asking.ts'
export { entityFailures } from './failures.ts'
export { type EntityIdOptions, type EntityIdPage, listEntityIds } from './ids.ts'
export {
  describeEntityKind,
  type EntityDescription,
  type EntityKindDescription,
  type EntityPartitionDescription,
  type EntityTotals,
  listEntityKinds,
  partitionCount,
  readEntity,
} from './reading.ts'
