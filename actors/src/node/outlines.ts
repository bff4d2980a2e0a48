// A broker's kinds of actors, for a thread that runs none of them: the one that starts and watches brokers. It spawns
// nodes and talks to them and their gates, but never loads their code.
import type { AnyOutline, KindOutline } from '@actorlog/runtime'
import { gateCodec } from '../generated/gate.codec.ts'
import { fetchCodec } from '../peers/fetch-codec.ts'
import {
  controllerCodec,
  coordinatorCodec,
  dataThreadCodec,
  nodeCodec,
  partitionCodec,
  producerIdsCodec,
  shareFetchCodec,
  sharePersisterCodec,
} from '../protocols/codecs.ts'
import { COORDINATOR_NAMES } from '../protocols/coordinators.ts'
import type { DataThreadProtocol } from '../protocols/data-thread-protocol.ts'
import type { NodeProtocol } from '../protocols/node-protocol.ts'
import type { DataThreadProps, NodeProps } from './node-props.ts'

/** A broker; `nodeKind` runs it. */
export const nodeOutline: KindOutline<NodeProtocol, NodeProps> = { name: 'node', codec: nodeCodec }

/** A dedicated controller. */
export const controllerNodeOutline: KindOutline<NodeProtocol, NodeProps> = {
  name: 'controller-node',
  codec: nodeCodec,
}

/** The root of a broker's second thread, and of each further one. */
export const dataThreadOutline: KindOutline<DataThreadProtocol, DataThreadProps> = {
  name: 'data-thread',
  codec: dataThreadCodec,
}

/** One for each of `kinds`, in the same order: refs carry their numbers. */
export const outlines: readonly AnyOutline[] = [
  nodeOutline,
  { name: 'controller', codec: controllerCodec },
  { name: 'gate', codec: gateCodec },
  { name: 'fetch', codec: fetchCodec },
  { name: 'producer-ids', codec: producerIdsCodec },
  { name: 'acceptor' },
  { name: 'connection' },
  { name: 'lifecycle' },
  { name: 'directory-assigner' },
  { name: 'partition', codec: partitionCodec },
  { name: 'replica-fetcher' },
  ...Object.values(COORDINATOR_NAMES).map((name) => ({ name, codec: coordinatorCodec })),
  { name: 'log-cleaner' },
  { name: 'log-compactor' },
  controllerNodeOutline,
  { name: 'log-mover' },
  dataThreadOutline,
  { name: 'broker-api', codec: gateCodec },
  { name: 'share-fetch', codec: shareFetchCodec },
  { name: 'share-persister', codec: sharePersisterCodec },
]
