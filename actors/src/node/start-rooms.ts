// The rooms that exist once per broker, and the view that they share; the node starts them before any request can
// arrive.

import type { Uuid } from '@actorlog/bytes'
import type { ActorRef, Context } from '@actorlog/runtime'
import type { LogLine } from '@actorlog/telemetry'
import { logCleanerKind } from '../cleaner/log-cleaner.ts'
import { controllerKind } from '../controller/controller.ts'
import { producerIdsKind } from '../coordinators/producer-ids.ts'
import { shareFetchKind } from '../coordinators/share-fetch.ts'
import { sharePersisterKind } from '../coordinators/share-persister.ts'
import { brokerApiKind } from '../network/broker-api.ts'
import { fetchKind } from '../peers/fetch.ts'
import { gateKind } from '../peers/gate.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import type { ControllerReports } from '../protocols/report-protocols.ts'
import type { Rooms } from '../protocols/rooms.ts'
import type { LiveView } from '../view/live-view.ts'
import type { BrokerThread } from '../view/placement.ts'
import type { NodeProps } from './node-props.ts'
import { openView } from './thread-parts.ts'

/** Starts them as children of the caller. `directoryId` is that of the metadata's directory. */
export function startRooms(
  props: NodeProps,
  thread: BrokerThread,
  directoryId: Uuid,
  log: (line: LogLine) => void,
  context: Context<ControllerReports>,
): { readonly view: LiveView; readonly gate: ActorRef<GateProtocol> } {
  // The rooms need the view, and the view needs the rooms: their refs are filled in as they are spawned.
  const rooms: { -readonly [Room in keyof Rooms]: Rooms[Room] | undefined } = {
    brokerApi: undefined,
    controller: undefined,
    fetch: undefined,
    producerIds: undefined,
    shareFetch: undefined,
    sharePersister: undefined,
  }
  const { brokerId, clusterId, voters, diskNames, isController, dataFolder, properties } = props
  const view = openView(props, thread, context, rooms as Rooms)
  rooms.controller = context.spawn(
    controllerKind,
    {
      nodeId: brokerId,
      clusterId,
      voters,
      isController,
      dataFolder,
      directoryId,
      diskNames,
      properties,
      timing: view.timing,
      kafkaVersion: view.kafkaVersion,
      reportTo: context.self,
    },
    { name: 'controller' },
  )
  rooms.fetch = context.spawn(fetchKind, { view }, { name: 'fetch' })
  rooms.producerIds = context.spawn(producerIdsKind, { view }, { name: 'producer-ids' })
  rooms.brokerApi = context.spawn(brokerApiKind, { view }, { name: 'broker-api' })
  rooms.shareFetch = context.spawn(shareFetchKind, { view, log }, { name: 'share-fetch' })
  rooms.sharePersister = context.spawn(sharePersisterKind, { view }, { name: 'share-persister' })
  context.spawn(logCleanerKind, { view, log }, { name: 'log-cleaner' })
  return { view, gate: context.spawn(gateKind, { view }, { name: 'gate' }) }
}
