// What the root of each of a broker's threads sets up first: its access to the data directories, and its view.
import { uuidFromBytes } from '@actorlog/bytes'
import type { BaseContext } from '@actorlog/runtime'
import type { LockedDirectory } from '../protocols/data-thread-protocol.ts'
import type { Rooms } from '../protocols/rooms.ts'
import { threadView } from '../view/broker-view.ts'
import { LiveView } from '../view/live-view.ts'
import type { BrokerThread } from '../view/placement.ts'
import { DataFolders } from './data-folders.ts'
import type { NodeProps } from './node-props.ts'

const LISTENER = 'PLAINTEXT'

/** Every partition may report at once. */
export const ROOT_MAILBOX = { capacity: 65_536 } as const

/** The first thread locks the directories; the others are given what it has `locked`. */
export function openFolders(
  { brokerId, clusterId, dataFolder, moreDataFolders = [] }: NodeProps,
  thread: BrokerThread,
  context: BaseContext,
  locked?: readonly (LockedDirectory | undefined)[],
): DataFolders {
  const { files, exclusive = (section) => section() } = context.doors
  return new DataFolders({
    files,
    paths: [dataFolder, ...moreDataFolders],
    brokerId,
    clusterId,
    newDirectoryId: () => uuidFromBytes(context.random.bytes(16), 0),
    sharing: thread.count === 1 ? undefined : { thread, exclusive },
    locked,
  })
}

/** Creates the view that all actors of this thread read. */
export function openView(
  props: NodeProps,
  thread: BrokerThread,
  context: BaseContext,
  rooms: Rooms,
): LiveView {
  const { brokerId, clusterId, dataFolder, moreDataFolders = [], properties, listeners } = props
  const fixed = new Map(properties)
  const options = {
    brokerId,
    clusterId,
    listenerName: listeners?.[0]?.name ?? LISTENER,
    fixed,
    timing: props.timing,
    kafkaVersion: props.kafkaVersion,
    thread,
  }
  const view = new LiveView(options, context, rooms)
  view.dataFolders = [dataFolder, ...moreDataFolders]
  threadView.set(context.thread, view)
  return view
}
