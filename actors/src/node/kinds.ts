// All kinds of actors of a broker. Every thread has the same table, in the same order.

import type { AnyKind } from '@actorlog/runtime'
import { logCleanerKind } from '../cleaner/log-cleaner.ts'
import { logCompactorKind } from '../cleaner/log-compactor.ts'
import { controllerKind } from '../controller/controller.ts'
import { coordinatorKinds } from '../coordinators/coordinator-kinds.ts'
import { producerIdsKind } from '../coordinators/producer-ids.ts'
import { shareFetchKind } from '../coordinators/share-fetch.ts'
import { sharePersisterKind } from '../coordinators/share-persister.ts'
import { acceptorKind, connectionKind } from '../network/acceptor.ts'
import { brokerApiKind } from '../network/broker-api.ts'
import { partitionKind } from '../partition/partition.ts'
import { fetchKind } from '../peers/fetch.ts'
import { gateKind } from '../peers/gate.ts'
import { replicaFetcherKind } from '../peers/replica-fetcher.ts'
import { controllerNodeKind } from './controller-node.ts'
import { dataThreadKind } from './data-thread.ts'
import { directoryAssignerKind } from './directory-assigner.ts'
import { lifecycleKind } from './lifecycle.ts'
import { logMoverKind } from './log-mover.ts'
import { nodeKind } from './node.ts'

/** In the order of a broker's start. */
export const kinds: readonly AnyKind[] = [
  nodeKind,
  controllerKind,
  gateKind,
  fetchKind,
  producerIdsKind,
  acceptorKind,
  connectionKind,
  lifecycleKind,
  directoryAssignerKind,
  partitionKind,
  replicaFetcherKind,
  ...coordinatorKinds.values(),
  logCleanerKind,
  logCompactorKind,
  controllerNodeKind,
  logMoverKind,
  dataThreadKind,
  brokerApiKind,
  shareFetchKind,
  sharePersisterKind,
]
