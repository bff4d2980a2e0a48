// Reads what an application stores outside Kafka: its tables, the output of the user's commands, and its calls.

export type {
  DatabaseDoor,
  DatabaseDoors,
  GivenDatabase,
  Query,
  Receiver,
  StoreDoors,
} from './doors.ts'
export { FoundStoreIds } from './found-store.ts'
export { queriesOf, RunDatabases } from './run-databases.ts'
export { openStores, type Stores } from './run-stores.ts'
export { storedIds, storedTotal } from './stored-ids.ts'
export { LIMITS, Surveyor } from './surveyor.ts'
