// The owner's record of one node: a broker, which is also a controller unless there are dedicated ones, or a dedicated
// controller.

import type { NodeProps, NodeProtocol } from '@actorlog/actors'
import { withPlacement } from '@actorlog/config'
import { VOTERS_MAX } from '@actorlog/raft'
import type { ActorRef } from '@actorlog/runtime'
import { type ClusterOptions, effectiveProperties } from './cluster-options.ts'
import { firstIdOf, type Home } from './homes.ts'
import { listenerProperties, listenersOf } from './listeners.ts'
import { freePortOffset } from './membership/membership-file.ts'
import { Once } from './once.ts'
import { RestartPause } from './restart-pause.ts'

export type BrokerState = 'starting' | 'running' | 'paused' | 'killed' | 'stopped'

/** A node and its current state. */
export interface Member extends Home {
  readonly node: string
  /** The distance of its port from the cluster's first one. */
  readonly portOffset: number
  /** Not a voter when it starts without a log. */
  isLate?: boolean
  /** It is being added, and does not count as a broker until it serves requests. */
  isJoining?: boolean
  host: string
  port: number
  /** The ports that its listeners got, which it has again after a restart. */
  listenerPorts?: readonly number[] | undefined
  state: BrokerState
  ref: ActorRef<NodeProtocol> | undefined
  /** Its latest pause, while that waits for the broker's events. */
  pausing?: Promise<void>
  readonly restarts: RestartPause
  /** Its start is in progress, until it serves requests. */
  readonly starting: Once
  /** Its shutdown is in progress. */
  readonly leaving: Once
  /** Its node is terminating; the next start waits for that. */
  readonly ending: Once
}

/** The members for these homes, with a port for each broker. */
export function membersOf(options: ClusterOptions, homes: readonly Home[]): Member[] {
  const brokers = homes.filter(({ isController }) => isController !== true)
  const { ports, portsById, membership, portStep = 1 } = options
  const [first = 0] = ports
  const isRange =
    membership?.formerCounts[0] !== undefined &&
    first > 0 &&
    ports.every((port, at) => port === first + at * portStep)
  const known = membership?.portOffsets ?? {}
  const taken = brokers.flatMap(({ id }) => known[id] ?? [])
  return homes.map((home) => {
    if (home.isController === true) return memberOf(home, options.host, 0, -1)
    // A broker keeps its port when one before it is removed.
    const offset = known[home.id] ?? freePortOffset(taken)
    taken.push(offset)
    const following = first + offset * portStep
    const port = isRange && isPort(following) ? following : ports[brokers.indexOf(home)]
    return memberOf(home, options.host, portsById?.[home.id] ?? port ?? 0, offset)
  })
}

/** A member that has not started yet. */
export function memberOf(home: Home, host: string, port: number, portOffset: number): Member {
  return {
    ...home,
    node: nodeName(home.id),
    host,
    port,
    portOffset,
    state: 'starting',
    ref: undefined,
    restarts: new RestartPause(),
    starting: new Once(),
    leaving: new Once(),
    ending: new Once(),
  }
}

function isPort(port: number): boolean {
  return port > 0 && port < 65_536
}

/** The props for a member's root actor. */
export function propsOf(
  member: Member,
  members: readonly Member[],
  clusterId: string,
  options: ClusterOptions,
): NodeProps {
  const { id, isController, folder, moreFolders, host, port } = member
  const listeners = isController === true ? undefined : listenersOf(member, options)
  const apart = members.filter(({ isController }) => isController === true)
  const { racks = [] } = options
  const rack =
    isController === true ? undefined : racks.at((id - firstIdOf(options, members)) % racks.length)
  const own: [string, string][] = rack === undefined ? [] : [['broker.rack', rack]]
  const voters = apart.length > 0 ? apart : members.filter(({ isLate }) => isLate !== true)
  return {
    brokerId: id,
    clusterId,
    // The others are observers.
    voters: voters.slice(0, VOTERS_MAX).map((other) => other.id),
    isController: apart.length === 0 || isController === true,
    dataFolder: folder,
    moreDataFolders: moreFolders,
    address: { host, port },
    ...(listeners && { listeners }),
    ...(options.timing && { timing: options.timing }),
    ...(options.kafkaVersion && { kafkaVersion: options.kafkaVersion }),
    properties: withPlacement([...effectiveProperties(options), ...own], {
      id,
      roles:
        apart.length === 0 ? ['broker', 'controller'] : [isController ? 'controller' : 'broker'],
      directories: [folder, ...(moreFolders ?? [])],
    }).concat(listeners === undefined ? [] : listenerProperties(listeners)),
  }
}

/** The name of a member's node. */
export function nodeName(id: number): string {
  return `broker-${id}`
}

/** The answers of all running members to one question; those that die before answering are left out. */
export async function answersOf<Answer>(
  members: readonly Member[],
  ask: (member: Member) => Promise<Answer>,
): Promise<Answer[]> {
  const running = members.filter(({ state, ref }) => state === 'running' && ref !== undefined)
  const answers = await Promise.allSettled(running.map(ask))
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []))
}
