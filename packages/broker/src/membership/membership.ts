// Adds brokers to a running cluster and removes them, one change at a time. Moving their partitions is a client's job.
//
//   add:     record ─▶ threads ─▶ start ─▶ serves             (undone if it fails or is aborted)
//   remove:  no replicas ─▶ not a voter ─▶ shut down ─▶ unregister ─▶ record ─▶ threads
import type { NodeStatus } from '@actorlog/actors'
import { assert } from '@actorlog/assert'
import { type Files, portablePath } from '@actorlog/io-interfaces'
import { type ClusterOptions, effectiveProperties } from '../cluster-options.ts'
import { type Home, homeOfBroker } from '../homes.ts'
import type { Host, NodeChanges } from '../host.ts'
import { type Member, memberOf } from '../member.ts'
import { OperationError } from '../operation-error.ts'
import { StartError } from '../start-error.ts'
import {
  freePortOffset,
  type StoredMembership,
  UNCHANGED,
  writeMembership,
} from './membership-file.ts'
import { Quorum } from './quorum.ts'

const BROKERS_MAX = 100
const WAITING_MAX = 100
const PORT_MAX = 65_535
const UNDO_MS_MAX = 3000
const CLOSE_MS_MAX = 10_000
const REPLICATION_SETTING = /\.replication\.factor$/

/** Options of adding a broker. */
export interface AddBrokerOptions {
  /** 0 chooses a free one. Default: the first after the cluster's that no broker has, or a free one if those are. */
  readonly port?: number | undefined
  /** Aborting undoes the start. */
  readonly signal?: AbortSignal | undefined
}

/** Options of removing a broker. */
export interface RemoveBrokerOptions {
  /** Only checks that the broker could be removed once it has no replicas. */
  readonly validateOnly?: boolean | undefined
  /** Aborting has no effect once the broker is shutting down. */
  readonly signal?: AbortSignal | undefined
}

/** Where a broker listens. */
export interface BrokerAddress {
  /** The id of the broker. */
  readonly id: number
  /** The host that clients connect to. */
  readonly host: string
  /** The port that clients connect to. */
  readonly port: number
}

/** What the cluster lends to its membership. */
export interface MembershipParts {
  readonly host: Host
  readonly clusterId: string
  /** The cluster's own list, which is changed here. */
  readonly members: Member[]
  readonly options: () => ClusterOptions
  /** Sets the number of brokers from which default settings are derived at the next start of a broker. */
  readonly resize: (brokers: number) => void
  readonly statuses: () => Promise<NodeStatus[]>
  /** Starts a member, or restarts it cleanly. */
  readonly start: (member: Member) => Promise<void>
  /** Shuts a member down, cleanly if it runs, and keeps it down. */
  readonly stop: (member: Member) => Promise<void>
  readonly tell: (broker: number, state: 'added' | 'removed') => void
  readonly tellFailed: (member: Member, error: unknown) => void
}

/** The changing set of one cluster's brokers. */
export class Membership {
  readonly #parts: MembershipParts
  readonly #quorum: Quorum
  readonly #closing = new AbortController()
  #stored: StoredMembership
  #last: Promise<unknown> = Promise.resolve()
  #waiting = 0

  constructor(parts: MembershipParts) {
    this.#parts = parts
    this.#quorum = new Quorum(parts.host, parts.clusterId, () => parts.members)
    this.#stored = parts.options().membership ?? UNCHANGED
  }

  add({ port, signal: given }: AddBrokerOptions): Promise<BrokerAddress> {
    return this.#inTurn(given, async (signal) => {
      const { members, options, start, tell } = this.#parts
      const member = this.#newMember(port)
      // Without a controller it would wait forever.
      await this.#quorum.describe(signal)
      signal.throwIfAborted()
      const before = this.#stored
      const directories = [member.folder, ...member.moreFolders]
      const existing = this.#directoriesAmong(directories)
      if (existing.length > 0) throw inTheWay(existing)
      this.#nodes.add(member)
      const aborted = (): void => void this.#parts.stop(member).catch(() => {})
      signal.addEventListener('abort', aborted)
      try {
        this.#record({}, [...this.#brokers, member])
        members.push(member)
        await start(member)
      } catch (error) {
        await this.#undo(member, before, directories)
        signal.throwIfAborted()
        throw error instanceof StartError ? notStarted(member, error, options()) : error
      } finally {
        signal.removeEventListener('abort', aborted)
      }
      member.isJoining = false
      tell(member.id, 'added')
      return { id: member.id, host: member.host, port: member.port }
    })
  }

  remove(id: number, { validateOnly, signal: given }: RemoveBrokerOptions): Promise<void> {
    return this.#inTurn(given, async (signal) => {
      const { members, start, stop, tell } = this.#parts
      const member = this.#removable(id)
      await this.#quorum.expectCanLose(id, signal)
      if (validateOnly === true) return
      await this.#expectEmpty(id)
      const voters = await this.#quorum.removeVoter(id, signal)
      for (const each of members) each.isLate = !voters.includes(each.id)
      signal.throwIfAborted()
      const wasUp = member.state === 'running' || member.state === 'paused'
      await stop(member)
      try {
        // A topic may have been created meanwhile.
        await this.#expectEmpty(id)
        await this.#quorum.unregister(id)
        const staying = this.#brokers.filter((each) => each !== member)
        this.#record({ removed: [...this.#stored.removed, id], voters }, staying)
      } catch (error) {
        if (wasUp) void start(member).catch((cause) => this.#parts.tellFailed(member, cause))
        throw error
      }
      this.#forget(member)
      tell(id, 'removed')
      this.#disown(member)
      await this.#lowerDefaults()
    })
  }

  /** Aborts all changes; resolves when a start has been undone or a removal completed, or after a while. */
  async close(): Promise<void> {
    this.#closing.abort(new OperationError('CLOSED', 'the cluster is closing'))
    await new Promise<void>((resolve) => {
      const cancel = this.#parts.host.timer(CLOSE_MS_MAX, resolve)
      void this.#last.then(cancel).then(resolve)
    })
  }

  get isBusy(): boolean {
    return this.#waiting > 0
  }

  get #brokers(): Member[] {
    return this.#parts.members.filter(({ isController }) => isController !== true)
  }

  get #nodes(): NodeChanges {
    const { nodeChanges } = this.#parts.host
    assert(nodeChanges !== undefined, 'brokers cannot be added to this system, or removed')
    return nodeChanges
  }

  /** Undefined if the cluster is in memory. */
  get #disk(): { readonly files: Files; readonly folder: string } | undefined {
    const { folder } = this.#parts.options()
    return folder === undefined
      ? undefined
      : { files: this.#nodes.files, folder: portablePath(folder) }
  }

  async #inTurn<Result>(
    given: AbortSignal | undefined,
    change: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    if (this.#waiting === WAITING_MAX)
      throw new OperationError('LIMIT_REACHED', `${WAITING_MAX} changes of brokers are waiting`)
    this.#waiting++
    const signal = AbortSignal.any([this.#closing.signal, ...(given === undefined ? [] : [given])])
    const result = this.#last.then(() => change(signal)).finally(() => this.#waiting--)
    this.#last = result.catch(() => {})
    return await result
  }

  #newMember(port: number | undefined): Member {
    const options = this.#parts.options()
    const brokers = this.#brokers
    if (port !== undefined && !(Number.isInteger(port) && port >= 0 && port <= PORT_MAX))
      throw new OperationError(
        'INVALID_ARGUMENT',
        `the port must be from 1 to ${PORT_MAX}, not ${port}`,
      )
    if (brokers.length >= BROKERS_MAX)
      throw new OperationError('LIMIT_REACHED', `a cluster has at most ${BROKERS_MAX} brokers`)
    const folder = this.#disk?.folder
    if (brokers.some((broker) => broker.folder === folder)) {
      throw new OperationError(
        'INVALID_ARGUMENT',
        `${folder} is the directory of one broker, and has no place for another`,
        'move it into a new directory, and start the cluster from that',
      )
    }
    const id = Math.max(...this.#parts.members.map((each) => each.id), ...this.#stored.removed) + 1
    const [first = 0] = options.ports
    const taken = brokers.map(({ portOffset }) => portOffset)
    const step = options.portStep ?? 1
    const portOffset = port && first ? Math.ceil((port - first) / step) : freePortOffset(taken)
    const moreFolders = options.moreFolders?.map(portablePath) ?? []
    const home: Home = { ...homeOfBroker(id, folder ?? '', moreFolders), isLate: true }
    const following = first + portOffset * step
    const next = first === 0 || following > PORT_MAX ? 0 : following
    return { ...memberOf(home, options.host, port ?? next, portOffset), isJoining: true }
  }

  #directoriesAmong(paths: readonly string[]): string[] {
    const files = this.#disk?.files
    return paths.filter((path) => files?.exists(path) === true)
  }

  /** Everything in its directories was written by this attempt. */
  async #undo(member: Member, before: StoredMembership, directories: string[]): Promise<void> {
    await this.#parts.stop(member)
    this.#forget(member)
    // If that fails, the next new broker takes over the id and its registration.
    await this.#quorum.unregister(member.id, AbortSignal.timeout(UNDO_MS_MAX)).catch(() => {})
    const disk = this.#disk
    for (const path of this.#directoriesAmong(directories)) disk?.files.removeFolder(path)
    this.#stored = before
    if (disk !== undefined) writeMembership(disk.files, disk.folder, before)
  }

  #removable(id: number): Member {
    const brokers = this.#brokers
    const member = brokers.find((each) => each.id === id)
    if (member === undefined) {
      const known = brokers.map((each) => each.id).join(', ')
      throw new OperationError('UNKNOWN_BROKER', `unknown broker ${id}; the cluster has ${known}`)
    }
    const left = brokers.length - 1
    if (left === 0)
      throw new OperationError(
        'INVALID_ARGUMENT',
        `broker ${id} is the only broker`,
        'add another first',
      )
    const settings = Object.entries(this.#parts.options().properties)
    const tooHigh = settings.find(
      ([name, value]) => REPLICATION_SETTING.test(name) && Number(value) > left,
    )
    if (tooHigh === undefined) return member
    throw new OperationError(
      'INVALID_REPLICATION_FACTOR',
      `${tooHigh.join('=')} needs more brokers than the ${left} that would remain`,
      'add a broker first, or start the cluster with a lower value',
    )
  }

  async #expectEmpty(id: number): Promise<void> {
    const statuses = await this.#parts.statuses()
    const newest = statuses.sort((a, b) => b.metadataOffset - a.metadataOffset)[0]
    if (newest === undefined)
      throw new OperationError('BROKER_NOT_AVAILABLE', 'no broker is running')
    const count = newest.assigned[id] ?? 0
    if (count === 0) return
    const message = `broker ${id} still has replicas of ${count} partitions`
    throw new OperationError('BROKER_NOT_EMPTY', message, 'drain it first')
  }

  #record(changes: Partial<StoredMembership>, brokers: readonly Member[]): void {
    const stored = {
      ...this.#stored,
      formerCounts: [...new Set([...this.#stored.formerCounts, this.#brokers.length])],
      portOffsets: Object.fromEntries(brokers.map(({ id, portOffset }) => [id, portOffset])),
      ...changes,
    }
    const disk = this.#disk
    if (disk !== undefined) writeMembership(disk.files, disk.folder, stored)
    this.#stored = stored
  }

  #forget(member: Member): void {
    const { members } = this.#parts
    if (members.includes(member)) members.splice(members.indexOf(member), 1)
    this.#nodes.remove(member)
  }

  /** Without its meta.properties a directory is no broker's, for any program; the user deletes what is left in it. */
  #disown({ folder, moreFolders }: Member): void {
    const paths = [folder, ...moreFolders].map((each) => `${each}/meta.properties`)
    for (const path of this.#directoriesAmong(paths))
      this.#disk?.files.rename(path, `${path}.removed`)
  }

  /**
   * Default replication factors follow the number of brokers, up to 3, and are read at a broker's start. If they now
   * exceed that number, no topic could be created with them, the internal ones included.
   */
  async #lowerDefaults(): Promise<void> {
    const { members, options, resize, start } = this.#parts
    const brokers = this.#brokers.length
    const before = options()
    if (brokers >= before.brokers) return
    resize(brokers)
    if (String(effectiveProperties(before)) === String(effectiveProperties(options()))) return
    for (const member of [...members])
      if (member.state === 'running' && !this.#closing.signal.aborted) await start(member)
  }
}

function inTheWay(paths: readonly string[]): OperationError {
  const message = `the directory of the new broker exists already: ${paths.join(', ')}`
  return new OperationError('INVALID_ARGUMENT', message, 'move it elsewhere')
}

function notStarted(
  member: Member,
  { reason }: StartError,
  { host }: ClusterOptions,
): OperationError {
  if (reason.includes('EADDRINUSE'))
    return new OperationError(
      'PORT_IN_USE',
      `${host}:${member.port} is in use`,
      'choose another port',
    )
  const [what] = reason.split('\n')
  return new OperationError('START_FAILED', `broker ${member.id} did not start: ${what}`)
}
