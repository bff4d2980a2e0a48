// Locates the data directories of a cluster's brokers: existing ones, created by Apache Kafka or by us, and new ones
// beside them. A folder either is one broker's directory or contains some for each.
import { MalformedError } from '@actorlog/bytes'
import { type KafkaVersion, nodeIdIn } from '@actorlog/config'
import { FileError, type Files, nameOf, portablePath, readWhole } from '@actorlog/io-interfaces'
import { QUORUM_STATE_FILE, readSnapshotHeader, snapshotFileName, votersIn } from '@actorlog/raft'
import { readMetaProperties } from '@actorlog/storage'
import type { ClusterOptions } from './cluster-options.ts'
import {
  membershipPath,
  readMembership,
  type StoredMembership,
} from './membership/membership-file.ts'
import { releaseOfNodes } from './stored-release.ts'

/** The folder name prefix of dedicated controllers. */
const CONTROLLER = 'controller-'
const NODE_ID_MAX = 2 ** 31 - 1
const METADATA_LOG = '__cluster_metadata-0'

/** A broker and its data directories. */
export interface Home {
  readonly id: number
  /** The directory with the metadata; a broker cannot start without it. */
  readonly folder: string
  /** Additional directories for replicas only: a disk failure there does not stop the broker. */
  readonly moreFolders: readonly string[]
  /** A dedicated controller, not a broker. */
  readonly isController?: true
  /** The metadata, and so the set of voters, existed before this node. */
  readonly isLate?: boolean
}

/** The homes of a whole cluster, by id, and the cluster's id unless all homes are new. */
export interface Homes {
  readonly clusterId: string | undefined
  readonly homes: readonly Home[]
  /** Only if the feature levels of the directories are beyond those of the default version. */
  readonly kafkaVersion?: KafkaVersion
  /** Only if brokers were added or removed: their number now, which may not be the one asked for, and the record. */
  readonly changed?: { readonly brokers: number; readonly membership: StoredMembership }
}

/** Explains why the directories of a folder cannot be started as one cluster; `hint` says what to do. */
export class HomesError extends Error {
  override readonly name = 'HomesError'
  readonly code:
    | 'SEVERAL_CLUSTERS'
    | 'SEVERAL_DIRECTORIES'
    | 'BROKERS_MISSING'
    | 'BROKERS_LEFT_OUT'
    | 'OTHER_CONTROLLERS'
    | 'MALFORMED_FILE'
    | 'INVALID_CONFIG'
    | 'UNKNOWN_RELEASE'
  readonly hint: string

  constructor(code: HomesError['code'], message: string, hint: string) {
    super(message)
    this.code = code
    this.hint = hint
  }
}

/** A directory and the node it belongs to. */
interface Found extends Omit<Home, 'moreFolders'> {
  readonly clusterId: string
  readonly hasMetadata: boolean
}

/** Finds existing brokers in the folder and assigns directories to new ones; throws HomesError. */
export function findHomes(files: Files, given: ClusterOptions): Homes {
  const options = {
    ...given,
    folder: given.folder && portablePath(given.folder),
    moreFolders: given.moreFolders?.map(portablePath) ?? [],
  }
  const { folder, moreFolders } = options
  if (folder === undefined || !files.exists(folder)) {
    return { clusterId: undefined, homes: newHomes(options, []) }
  }
  const membership = membershipIn(files, folder)
  const { removed, formerCounts } = membership
  const all = [
    ...foundIn(files, folder),
    ...moreFolders.flatMap((each) => foundOnDisk(files, each)),
  ].filter(({ id }) => !removed.includes(id))
  expectOneCluster(folder, all)
  const found = withMetadata(all)
  const kafkaVersion = knownVersionOf(files, folder, found)
  expectWholeQuorum(files, folder, found, membership)
  expectSameControllers(options, found)
  const existing = found.filter(({ isController }) => isController !== true).length
  // The command that started the cluster before its brokers changed still starts it.
  const brokers = formerCounts.includes(options.brokers)
    ? Math.max(existing, Object.keys(membership.portOffsets).length)
    : options.brokers
  if (existing > brokers) {
    throw new HomesError(
      'BROKERS_LEFT_OUT',
      `${folder} has the data of brokers ${listed(found)}, but only ${brokers} would start`,
      `start ${found.length} brokers, or choose another directory`,
    )
  }
  const isOneDirectory = found[0]?.folder === folder
  if (isOneDirectory && brokers > 1) {
    throw new HomesError(
      'BROKERS_MISSING',
      `${folder} is the directory of broker ${listed(found)} alone, but ${brokers} brokers would start`,
      'start one broker, or put the directories of all brokers into one, and choose that',
    )
  }
  const known = found.map((home): Home => {
    const { clusterId: _, hasMetadata: __, ...its } = home
    if (home.isController === true) return { ...its, moreFolders: [] }
    const others = all.filter(({ id, folder: at }) => id === home.id && at !== home.folder)
    const there = others.map((each) => each.folder)
    const missing = moreFolders
      .filter((more) => !there.some((each) => each === more || each.startsWith(`${more}/`)))
      .map((more) => (isOneDirectory ? more : folderOfBroker(more, home.id)))
    return { ...its, moreFolders: [...there, ...missing] }
  })
  const homes = [...known, ...newHomes({ ...options, brokers, membership }, known)].sort(
    (a, b) => a.id - b.id,
  )
  const voters =
    membership.voters.length > 0
      ? membership.voters
      : (votersAmong(files, found) ?? homes.map(({ id }) => id))
  return {
    ...(formerCounts.length === 0 ? {} : { changed: { brokers, membership } }),
    ...(kafkaVersion && { kafkaVersion }),
    clusterId: found[0]?.clusterId,
    homes: homes.map((home) => (voters.includes(home.id) ? home : { ...home, isLate: true })),
  }
}

/** Homes for nodes that are not in `found`, brokers first, with the smallest free ids from `node.id`, or from 1. */
export function newHomes(options: ClusterOptions, found: readonly Home[]): Home[] {
  const { brokers, controllers = 0, folder = '', moreFolders = [], membership } = options
  const apart = found.filter(({ isController }) => isController === true).length
  const brokersWanted = brokers - (found.length - apart)
  const wanted = brokersWanted + controllers - apart
  const homes: Home[] = []
  for (let id = firstIdOf(options, found); homes.length < wanted; id++) {
    if (found.some((home) => home.id === id) || membership?.removed.includes(id)) continue
    if (id > NODE_ID_MAX)
      throw new HomesError(
        'INVALID_CONFIG',
        `node.id leaves no ids for ${wanted} nodes`,
        'choose a lower one',
      )
    if (homes.length < brokersWanted) {
      homes.push(homeOfBroker(id, folder, moreFolders))
    } else {
      const own = `${folder}/${CONTROLLER}${id}`
      homes.push({ id, folder: own, moreFolders: [], isController: true })
    }
  }
  return homes
}

/** The id of the cluster's first broker. Data that was written under other ids keeps them. */
export function firstIdOf(
  { properties, membership }: ClusterOptions,
  homes: readonly Home[],
): number {
  const wanted = nodeIdIn(properties) ?? 1
  const isUsed = homes.some(({ id }) => id === wanted) || membership?.removed.includes(wanted)
  return homes.length === 0 || isUsed ? wanted : 1
}

/** The home of a new broker in the cluster's folders. */
export function homeOfBroker(id: number, folder: string, moreFolders: readonly string[]): Home {
  const others = moreFolders.map((more) => folderOfBroker(more, id))
  return { id, folder: folderOfBroker(folder, id), moreFolders: others }
}

function membershipIn(files: Files, folder: string): StoredMembership {
  const path = membershipPath(folder)
  // It outlived the directories that it describes, and would mislead the new cluster.
  if (files.exists(path) && foundIn(files, folder).length === 0) files.remove(path)
  const membership = readMembership(files, folder)
  if (membership !== undefined) return membership
  throw new HomesError(
    'MALFORMED_FILE',
    `${path} is malformed`,
    'it records which brokers were added and removed: restore it from a backup',
  )
}

function folderOfBroker(folder: string, id: number): string {
  return `${folder}/broker-${id}`
}

function foundIn(files: Files, folder: string): Found[] {
  const own = homeAt(files, folder)
  if (own !== undefined) return [own]
  return files.list(folder).folders.flatMap((name) => homeAt(files, `${folder}/${name}`) ?? [])
}

/** A new disk is empty. A dead one is ignored here: its broker detects it and continues with the others. */
function foundOnDisk(files: Files, folder: string): Found[] {
  try {
    return files.exists(folder) ? foundIn(files, folder) : []
  } catch (error) {
    if (error instanceof FileError) return []
    throw error
  }
}

function homeAt(files: Files, folder: string): Found | undefined {
  const known = readMetaProperties(files, folder)
  if (known === undefined) return undefined
  const isApart = nameOf(folder).startsWith(CONTROLLER)
  const hasMetadata = files.exists(`${folder}/${METADATA_LOG}`)
  const home = { id: known.nodeId, folder, clusterId: known.clusterId, hasMetadata }
  return isApart ? { ...home, isController: true } : home
}

/** Different controllers would start with an empty log, and the cluster's metadata would be lost. */
function expectSameControllers({ controllers = 0 }: ClusterOptions, found: readonly Found[]): void {
  const apart = found.filter(({ isController }) => isController === true)
  if (found.length === 0 || apart.length === controllers) return
  const have = apart.length === 0 ? 'its brokers' : `nodes ${listed(apart)}`
  throw new HomesError(
    'OTHER_CONTROLLERS',
    `the metadata of the cluster is on ${have}, but ${controllers} dedicated controllers would start`,
    `start ${apart.length} dedicated controllers, or choose another directory`,
  )
}

/** A newer release may have records that are unknown here, and would not expect ours after them. */
function knownVersionOf(
  files: Files,
  folder: string,
  found: readonly Found[],
): KafkaVersion | undefined {
  const { kafkaVersion, unknownLevel } = releaseOfNodes(
    files,
    found.map((home) => home.folder),
  )
  if (unknownLevel === undefined) return kafkaVersion
  throw new HomesError(
    'UNKNOWN_RELEASE',
    `${folder} is from Kafka 4.5 or later (${unknownLevel}), and this actorlog follows Kafka up to 4.4`,
    'upgrade actorlog, or copy the records from a running Kafka; the directory is unchanged',
  )
}

function expectOneCluster(folder: string, found: readonly Found[]): void {
  const clusters = new Set(found.map(({ clusterId }) => clusterId))
  if (clusters.size <= 1) return
  throw new HomesError(
    'SEVERAL_CLUSTERS',
    `${folder} contains directories of several clusters: ${[...clusters].join(', ')}`,
    'put the directories of one cluster into a separate one, and choose that',
  )
}

/** Picks each broker's directory that contains the metadata. */
function withMetadata(found: readonly Found[]): Found[] {
  const ids = [...new Set(found.map(({ id }) => id))].sort((a, b) => a - b)
  return ids.map((id) => {
    const its = found.filter((each) => each.id === id)
    const [first = its[0] as Found, second] = its.filter(({ hasMetadata }) => hasMetadata)
    if (second === undefined) return first
    throw new HomesError(
      'SEVERAL_DIRECTORIES',
      `broker ${id} has metadata in both ${first.folder} and ${second.folder}`,
      'one of them is a copy, or out of date: move it elsewhere',
    )
  })
}

/**
 * The voters of the existing metadata; undefined if there is none. A node added later has an empty log: if such nodes
 * could vote, they might form a majority and agree that no topic ever existed.
 */
function votersAmong(files: Files, found: readonly Found[]): readonly number[] | undefined {
  const states = found.flatMap(({ folder }) => quorumStateIn(files, folder) ?? [])
  if (states.length === 0)
    return found.map(({ folder }) => formattedFor(files, folder)).find(Boolean)
  const configured = states.flatMap(votersIn)
  // Otherwise the log contains the voters, and all nodes found here have one.
  return configured.length > 0 ? configured : found.map(({ id }) => id)
}

/** The voters that Kafka's storage tool has written to a formatted directory that was never started. */
function formattedFor(files: Files, folder: string): readonly number[] | undefined {
  const name = snapshotFileName({ endOffset: 0, epoch: 0 })
  const bytes = readWhole(files, `${folder}/${METADATA_LOG}/${name}`)
  try {
    return bytes && readSnapshotHeader(bytes).voters?.map(({ voterId }) => voterId)
  } catch (error) {
    // Its broker ignores a malformed file too.
    if (!(error instanceof MalformedError)) throw error
    return undefined
  }
}

function quorumStateIn(files: Files, folder: string): string | undefined {
  const bytes = readWhole(files, `${folder}/${METADATA_LOG}/${QUORUM_STATE_FILE}`)
  return bytes === undefined ? undefined : Buffer.from(bytes).toString()
}

/** The metadata is what a majority of the quorum has: a minority alone might continue with stale metadata. */
function expectWholeQuorum(
  files: Files,
  folder: string,
  found: readonly Found[],
  membership: StoredMembership,
): void {
  for (const home of found) {
    const state = quorumStateIn(files, home.folder)
    const stated = state === undefined ? [] : votersIn(state)
    // A node rewrites its file only at the next election, so it may still name a voter that was removed.
    const voters = membership.voters.length > 0 ? membership.voters : stated
    const missing = voters.filter((voter) => found.every(({ id }) => id !== voter))
    if (missing.length === 0) continue
    throw new HomesError(
      'BROKERS_MISSING',
      `the metadata of the cluster in ${folder} is on nodes ${voters.join(', ')}; missing: ${missing.join(', ')}`,
      `put their directories next to that of broker ${home.id}, and choose their parent directory`,
    )
  }
}

function listed(homes: readonly Found[]): string {
  return homes.map(({ id }) => id).join(', ')
}
