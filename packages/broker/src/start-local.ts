// A cluster on the caller's thread: the same brokers, ready within milliseconds. One process can run several.

import { randomBytes } from 'node:crypto'
import { totalmem } from 'node:os'
import { uuidFromBytes } from '@actorlog/bytes'
import {
  type Files,
  limitOpenFiles,
  MemoryFiles,
  MemorySockets,
  type Sockets,
} from '@actorlog/io-interfaces'
import { NodeSockets, NodeTokens, nodeClock, nodeFiles, sendPathOf } from '@actorlog/io-node'
import { LocalSystem } from '@actorlog/runtime'
import { Cluster } from './cluster.ts'
import type { ClusterOptions } from './cluster-options.ts'
import { descriptorBudget, newOpenFiles } from './descriptor-budget.ts'
import { diskNamesOf } from './disk-names.ts'
import { groupedHost } from './grouped-host.ts'
import { findHomes, type Home } from './homes.ts'
import { brokerOf, ClusterHooks } from './hooks/cluster-hooks.ts'
import { NodeHooks } from './hooks/node-hooks.ts'
import type { Ask } from './hooks/protocol.ts'
import { processTime } from './host.ts'
import { nodeName } from './member.ts'
import { type OwnedFiles, ownedFiles } from './owned-files.ts'
import { OwnedSockets } from './owned-sockets.ts'
import { nodeOfThread, threadNames, threadsPerBroker } from './thread-count.ts'

/** Options of a cluster on the caller's thread. */
export interface LocalClusterOptions extends ClusterOptions {
  /** Uses no TCP ports: clients must connect through `sockets` of the result. */
  readonly isInternal: boolean
  /**
   * Opens the disk of each node, once per cluster; left out: this machine's disk, or memory. Existing directories in
   * `folder` are looked for on that of broker 1.
   */
  readonly openDisk?: (node: string) => Files
  /** Stands between a broker and the network, on the clients' side of every fault. */
  readonly wrapSockets?: ((broker: number, sockets: Sockets) => Sockets) | undefined
}

/** The cluster, and the network on which it is reachable. */
export interface LocalCluster {
  readonly cluster: Cluster
  readonly sockets: Sockets
}

function diskOf(
  { folder }: LocalClusterOptions,
  filesMax: number,
  openFiles: Int32Array,
): () => Files {
  const { timestamp } = nodeClock
  return () =>
    folder === undefined
      ? new MemoryFiles({ timestamp, reportedBytes: totalmem() })
      : limitOpenFiles(nodeFiles, filesMax, (change) => Atomics.add(openFiles, 0, change))
}

/** Blocking the shared thread would stop all brokers, so a slow disk pauses only its own. */
function localHooks(hooks: ClusterHooks, node: string): NodeHooks {
  const ask: Ask = (name, input) => hooks.answer(brokerOf(node), name, input)
  const block = (ms: number, fault?: number): void => ask('occupy', { ms, fault })
  const own = new NodeHooks(node, { flags: hooks.flags, ask, block }, hooks.unhealed)
  hooks.attach(node, (command) => own.perform(command))
  return own
}

/**
 * Starts the brokers on this thread; resolves when all of them serve requests. With `threadsPerBroker` above 1 it is a
 * test of placement: each broker has that many nodes, and every message that may cross threads goes through its codec.
 */
export async function startLocal(options: LocalClusterOptions): Promise<LocalCluster> {
  // Half of the package's code, which a client or a cluster on threads never runs on this thread.
  const { kinds } = await import('./thread-module.ts')
  const shared = options.folder === undefined ? undefined : options.openDisk?.(nodeName(1))
  const found = findHomes(shared ?? nodeFiles, options)
  const {
    clusterId = options.clusterId ?? uuidFromBytes(randomBytes(16), 0),
    homes,
    changed,
  } = found
  // Files outlive their node, so that a killed broker finds its disk again; its locks and open files do not.
  const disks = new Map<string, Files>(shared && [[nodeName(1), shared]])
  const owned = new Map<string, { readonly files: OwnedFiles; readonly sockets: OwnedSockets }>()
  const tokensOf = new Map<string, NodeTokens>()
  const budget = descriptorBudget(options.folder === undefined ? 0 : homes.length)
  const openFiles = newOpenFiles(1)
  const network = options.isInternal
    ? new MemorySockets(setImmediate)
    : new NodeSockets({ ...budget, openFiles })
  const diskOfNode = (node: string): Files => {
    const disk =
      disks.get(node) ?? (options.openDisk ?? diskOf(options, budget.filesMax, openFiles))(node)
    disks.set(node, disk)
    return disk
  }
  const diskNames =
    options.folder === undefined ? undefined : diskNamesOf(homes, (id) => diskOfNode(nodeName(id)))
  const count = threadsPerBroker(options)
  const threadsOf = threadNames(homes, count)
  const hooks = new ClusterHooks()
  const hooked = new Map<string, NodeHooks>()
  // A region cannot go through a codec.
  const takesRegions = count === 1
  const isOnDisk = options.folder !== undefined && options.openDisk === undefined
  const sendsFiles = takesRegions && isOnDisk && !options.isInternal
  const system = await LocalSystem.start({
    kinds,
    nodes: homes.flatMap(({ id }) => threadsOf(nodeName(id))),
    roundTrip: count > 1,
    doors: (node) => {
      const doors = {
        files: ownedFiles(diskOfNode(nodeOfThread(node))),
        sockets: new OwnedSockets(options.wrapSockets?.(brokerOf(node), network) ?? network, {
          takesRegions,
        }),
      }
      owned.set(node, doors)
      const own = localHooks(hooks, node)
      hooked.set(node, own)
      const tokens = new NodeTokens()
      tokensOf.set(node, tokens)
      return {
        ...own.wrap({ ...doors, clock: nodeClock }),
        tokens,
        ...(sendsFiles && { sendPathOf }),
      }
    },
  })
  system.watch((event) => {
    if (event.type !== 'nodeStopped') return
    hooked.get(event.node)?.close()
    tokensOf.get(event.node)?.close()
    owned.get(event.node)?.sockets.cut()
    owned.get(event.node)?.files.cut()
  })
  const host = {
    ...processTime,
    system,
    links: system.links,
    nodeChanges: {
      add: () => {},
      remove: ({ id }: Home) => void disks.delete(nodeName(id)),
      files: shared ?? nodeFiles,
    },
    hooks,
    inspector: (thread: string) => system.inspector(thread),
    pause: async (node: string) => system.pauseNode(node),
    resume: (node: string) => system.resumeNode(node),
  }
  const grouped = count === 1 ? host : groupedHost(host, { threadsOf })
  const cluster = await Cluster.start(grouped, clusterId, {
    ...options,
    ...changed,
    kafkaVersion: options.kafkaVersion ?? found.kafkaVersion,
    homes,
    diskNames,
  })
  return { cluster, sockets: network }
}
