// Names each limit of the machine that a cluster is likely to reach, with its remedy. It is asked before the start,
// because V8 and libuv end the process at some of them without naming the cause.

import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { descriptorBudget } from '@actorlog/broker/descriptor-budget'
import {
  descriptorLimit,
  descriptorRemedy,
  type MachineLimits,
  machineLimits,
  nodeFiles,
} from '@actorlog/io-node'

/** What a cluster asks of the machine. */
export interface Demand {
  /** Those of its brokers and controllers; 0 if they run on the caller's thread. */
  readonly threads: number
  /** Undefined in memory. */
  readonly folder: string | undefined
}

const MIB = 2 ** 20
const GIB = 2 ** 30
/** Node's own, and those of each thread's event loop, ports and locks. */
const DESCRIPTORS = { process: 24, thread: 10 }
const CONNECTIONS_FEW = 200
/** Node's own in two processes, and those of the thread pool. */
const THREADS_BESIDES = 40
/** Each thread reserves about 1 GiB, and a state directory 4 GiB for each partition. */
const ADDRESS_BYTES_AMPLE = 64 * GIB
const SEGMENT_BYTES = GIB
const FREE_BYTES_FEW = 128 * MIB

/** One message for each limit that is too low. */
export function limitWarnings(
  { threads, folder }: Demand,
  limits: MachineLimits = machineLimits(),
  freeBytes: number = freeBytesAt(folder),
): string[] {
  const {
    descriptors,
    fileBytes,
    addressBytes,
    dataBytes,
    userThreads,
    groupThreads,
    memoryBytes,
  } = limits
  const threadsNeeded = THREADS_BESIDES + threads
  const memoryNeeded = (128 + 48 * threads) * MIB
  return [
    connectionsLeft({ threads, folder }, descriptors) < CONNECTIONS_FEW &&
      descriptorText({ threads, folder }, descriptors),
    folder !== undefined &&
      fileBytes < SEGMENT_BYTES &&
      `files are limited to ${sizeOf(fileBytes)}, and a broker fails when a log segment grows beyond that: lift the limit with ulimit -f unlimited`,
    freeBytes < FREE_BYTES_FEW &&
      `the disk of ${folder} has ${sizeOf(freeBytes)} free, and the brokers stop when it is full: free some space, or choose another directory`,
    addressBytes < ADDRESS_BYTES_AMPLE &&
      `virtual memory is limited to ${sizeOf(addressBytes)}, and Node ends when it cannot reserve more for a thread or a codec: lift the limit with ulimit -v unlimited`,
    dataBytes < (threads + 1) * GIB &&
      `the data segment is limited to ${sizeOf(dataBytes)}, and Node ends when it cannot reserve more for a thread: lift the limit with ulimit -d unlimited`,
    userThreads < 2 * threadsNeeded &&
      `this user may have ${userThreads} processes and threads, and the cluster needs about ${threadsNeeded}: raise the limit with ulimit -u 4096`,
    groupThreads < threadsNeeded &&
      `the control group allows ${groupThreads} more threads, and the cluster needs about ${threadsNeeded}: raise a container's --pids-limit, or a service's TasksMax`,
    memoryBytes < memoryNeeded &&
      `memory is limited to ${sizeOf(memoryBytes)}, and the cluster needs about ${sizeOf(memoryNeeded)}: raise a container's --memory or a service's MemoryMax, or start fewer brokers`,
  ].filter((message) => message !== false)
}

/** Why the brokers hang up on every client, if that is due to the limit on open files. */
export function whyNoConnection(demand: Demand): string | undefined {
  const limit = descriptorLimit()
  return connectionsLeft(demand, limit) < 1 ? descriptorText(demand, limit) : undefined
}

function connectionsLeft({ threads, folder }: Demand, limit: number): number {
  const { acceptsBelow } = descriptorBudget(folder === undefined ? 0 : Math.max(1, threads), limit)
  return acceptsBelow - DESCRIPTORS.process - DESCRIPTORS.thread * threads
}

function descriptorText(demand: Demand, limit: number): string {
  const count = connectionsLeft(demand, limit)
  const room =
    count < 1 ? 'no connection' : `about ${count} connections, and a client opens several`
  return `the hard limit of ${limit} open files (ulimit -Hn) leaves room for ${room}: ${descriptorRemedy()}`
}

function freeBytesAt(folder: string | undefined): number {
  if (folder === undefined) return Number.POSITIVE_INFINITY
  if (!existsSync(folder) && dirname(folder) !== folder) return freeBytesAt(dirname(folder))
  try {
    return nodeFiles.space(folder)?.freeBytes ?? Number.POSITIVE_INFINITY
  } catch {
    // The start reports a directory that cannot be used.
    return Number.POSITIVE_INFINITY
  }
}

function sizeOf(bytes: number): string {
  return bytes < MIB ? `${Math.round(bytes / 1024)} KiB` : `${Math.round(bytes / MIB)} MiB`
}
