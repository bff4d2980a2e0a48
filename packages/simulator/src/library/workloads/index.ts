// The workloads that run the library: one file per kind.
import type { LibraryKind } from '../library-workload.ts'
import { consumer } from './consumer.ts'
import { durableActors } from './durable-actors.ts'
import { entities } from './entities.ts'
import { processors } from './processor.ts'
import { producer } from './producer.ts'
import { shareConsumer } from './share-consumer.ts'
import { transactionalProducer } from './transactional-producer.ts'
import { workflowReleases } from './workflow-releases.ts'
import { workflows } from './workflows.ts'

/** All kinds. */
export const libraryKinds: readonly LibraryKind[] = [
  producer,
  transactionalProducer,
  consumer,
  shareConsumer,
  durableActors,
  processors,
  entities,
  workflows,
  workflowReleases,
]

/** The kind with this name; undefined for any other workload. */
export function libraryKind(name: string): LibraryKind | undefined {
  return libraryKinds.find((kind) => kind.name === name)
}
