// Moves partitions off a broker, or evenly over all, through the admin API of any Kafka cluster. The cluster carries
// on with the moves if the caller gives up, and a second call takes them over.

import { setTimeout as pause } from 'node:timers/promises'
import { ActorlogError, type Admin, type CallOptions, type TopicPartition } from '@actorlog/client'
import {
  endThrottle,
  type Move,
  type Placed,
  rebalanced,
  throttle,
  unlessDeleted,
  withoutBroker,
} from '@actorlog/operations/partitions'
import { plural, someOf } from '@actorlog/user-io/text'
import { awaitOpenBrokers, type CordonedBroker, runningBrokers, setCordon } from './cordon.ts'
import { retriedRead } from './retried-read.ts'

const LOOK_MS = 100
const REQUEST_MS = 30_000
/** A broker's metadata may show a completed move late, but not this many looks late. */
const STALE_LOOKS_MAX = 100

/** How far the moves are. */
export interface MoveProgress {
  readonly moved: number
  readonly total: number
}

/** How to move partitions. */
export interface MoveSettings {
  /** The most bytes per second that a broker copies. */
  readonly throttle: number | undefined
  readonly signal: AbortSignal
  /** Called whenever the numbers change. */
  readonly onProgress: (progress: MoveProgress) => void
}

/** A broker without partitions. */
export interface DrainedBroker {
  /** The id of the broker. */
  readonly id: number
  /** The number of partitions that were moved off it. */
  readonly moved: number
  /**
   * Whether new partitions are kept away from it. They are not if it was not running, or if its cluster is older than
   * Kafka 4.3.
   */
  readonly cordoned: boolean
}

/** `replicas` are those that it has once its current move is complete. */
interface Partition extends Placed {
  /** Those that hold data now, or are copying it. */
  readonly holders: readonly number[]
  readonly leader: number
  /** The move that is in progress. */
  readonly move: Move | undefined
}

/** One operation that moves partitions. */
export class BrokerMoves {
  readonly #admin: Admin
  readonly #settings: MoveSettings
  readonly #call: { readonly signal: AbortSignal; readonly timeout: number }
  #moves: readonly Move[] = []
  #hasAdopted = false
  /** By name: the replicas of each partition that was waited for, before its move. */
  readonly #awaited = new Map<string, readonly number[]>()
  #reported = ''

  constructor(admin: Admin, settings: MoveSettings) {
    this.#admin = admin
    this.#settings = settings
    this.#call = { signal: settings.signal, timeout: REQUEST_MS }
  }

  /** The moves that `drain` would start; throws what it would throw. */
  async planDrain(id: number): Promise<Move[]> {
    return drainMoves(id, await this.#partitions(), await this.#brokers())
  }

  /** Resolves when the broker has no replicas, those of internal topics included. A refusal changes nothing. */
  async drain(id: number): Promise<DrainedBroker> {
    const brokers = await this.#brokers()
    const broker = brokers.find((each) => each.id === id)
    let partitions = await this.#partitions()
    drainMoves(id, partitions, brokers)
    const cordoned =
      broker !== undefined && (await setCordon(this.#admin, broker, true, this.#call))
    if (cordoned) {
      await awaitOpenBrokers(this.#admin, openAmong(brokers, id).length, this.#call)
      partitions = await this.#partitions()
    }
    for (let staleLooks = 0; ; partitions = await this.#partitions()) {
      const held = partitions.filter(({ holders }) => holders.includes(id))
      if (held.length === 0) break
      const isDue = (partition: Partition): boolean => this.#isDue(partition)
      if (held.some(isDue)) {
        const moves = drainMoves(id, partitions, await this.#brokers(), isDue)
        const adopted = held.flatMap((it) => (it.replicas.includes(id) ? [] : (it.move ?? [])))
        await this.#move(moves, adopted, held.filter(isDue))
      } else if (++staleLooks > STALE_LOOKS_MAX) throw cancelled(id, held.length)
      else await pause(LOOK_MS)
    }
    await this.#finish()
    return { id, moved: this.#awaited.size, cordoned }
  }

  /** Lets a drained broker get new partitions again. */
  async undrain(id: number): Promise<void> {
    const brokers = await this.#brokers()
    const broker = brokers.find((each) => each.id === id)
    if (broker === undefined) throw unknownBroker(id, brokers)
    if (await setCordon(this.#admin, broker, false, this.#call))
      await awaitOpenBrokers(this.#admin, openAmong(brokers, id).length + 1, this.#call)
  }

  /** Evens out replicas and leaders over those of the brokers that are not drained; resolves with the moves' count. */
  async rebalance(brokers: readonly CordonedBroker[]): Promise<number> {
    const open = openAmong(brokers)
    const isOpen = (id: number): boolean => open.some((broker) => broker.id === id)
    const movable = (await this.#partitions()).filter(
      (it) => it.replicas.every(isOpen) && it.move === undefined,
    )
    const moves = changed(movable, rebalanced(movable, open))
    await this.#move(moves, [], moves)
    await this.#finish()
    return moves.length
  }

  /**
   * The running brokers, once clients are told of this one, which may be a moment after it serves requests. Asking
   * again could reach a broker that does not know it yet. Their cordons need a response from each of them.
   */
  async awaitBroker(id: number, withCordons: boolean): Promise<readonly CordonedBroker[]> {
    const listed = async (call: CallOptions): Promise<CordonedBroker[]> =>
      (await this.#admin.describeCluster(call)).brokers.map((it) => ({
        ...it,
        isCordoned: undefined,
      }))
    for (;;) {
      const brokers = await (withCordons ? this.#brokers() : retriedRead(this.#call.signal, listed))
      if (brokers.some((it) => it.id === id)) return brokers
      await pause(LOOK_MS)
    }
  }

  /** `adopted` are in progress already, as after an interrupted call; they get this call's throttle too. */
  async #move(
    moves: readonly Move[],
    adopted: readonly Move[],
    awaited: readonly Placed[],
  ): Promise<void> {
    const { throttle: rate, onProgress } = this.#settings
    if (rate !== undefined) await throttle(this.#admin, [...adopted, ...moves], rate, REQUEST_MS)
    if (moves.length > 0) {
      const targets = moves.map(({ topic, partition, to }) => ({ topic, partition, replicas: to }))
      await this.#admin.reassignPartitions(targets, this.#call).catch(unlessDeleted)
    }
    this.#moves = [...this.#moves, ...adopted, ...moves]
    this.#hasAdopted ||= adopted.length > 0
    for (const partition of awaited) this.#awaited.set(nameOf(partition), partition.replicas)
    for (let left = awaited.length; ;) {
      const total = this.#awaited.size
      if (this.#reported !== `${left}/${total}`) onProgress({ moved: total - left, total })
      this.#reported = `${left}/${total}`
      if (left === 0) return
      await pause(LOOK_MS)
      const moving = await this.#reassignments()
      left = moving.filter((partition) => this.#awaited.has(nameOf(partition))).length
    }
  }

  async #finish(): Promise<void> {
    const admin = this.#admin
    const isThrottled = this.#settings.throttle !== undefined
    if (isThrottled && this.#moves.length > 0) await endThrottle(admin, this.#moves, REQUEST_MS)
    // An interrupted call leaves its throttle behind, also on partitions that have arrived since.
    if ((isThrottled || this.#hasAdopted) && (await this.#reassignments()).length === 0)
      await endThrottle(admin, [], REQUEST_MS)
    // A replica that was only reordered does not become the leader by itself.
    const partitions = this.#moves.map(({ topic, partition }) => ({ topic, partition }))
    if (partitions.length > 0) await this.#admin.electLeaders('preferred', partitions, this.#call)
  }

  #brokers(): Promise<CordonedBroker[]> {
    return retriedRead(this.#call.signal, (call) => runningBrokers(this.#admin, call))
  }

  #reassignments(): ReturnType<Admin['listReassignments']> {
    return retriedRead(this.#call.signal, (call) => this.#admin.listReassignments(call))
  }

  /** Whether a partition needs a move: at first, or because the drain of another broker has replaced ours. */
  #isDue({ replicas, move, ...partition }: Partition): boolean {
    const before = this.#awaited.get(nameOf(partition))
    if (before === undefined) return true
    return (
      move === undefined && replicas.length === before.length && replicas.join() !== before.join()
    )
  }

  async #partitions(): Promise<Partition[]> {
    // First, since a move that completes in between would make old and new replicas look like the target.
    const moving = new Map((await this.#reassignments()).map((it) => [nameOf(it), it]))
    const topics = await retriedRead(this.#call.signal, (call) => this.#topics(call))
    return topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition, replicas, leader }) => {
        const move = moving.get(nameOf({ topic, partition }))
        const target = move?.replicas.filter((id) => !move.removingReplicas.includes(id))
        const holders = move?.replicas ?? replicas
        const from = holders.filter((id) => move?.addingReplicas.includes(id) !== true)
        const current = target && { topic, partition, replicas: from, to: target }
        return { topic, partition, replicas: target ?? replicas, holders, leader, move: current }
      }),
    )
  }

  async #topics(call: CallOptions): ReturnType<Admin['describeTopics']> {
    for (;;) {
      const listed = await this.#admin.listTopics({ ...call, internal: true })
      const names = listed.map(({ name }) => name)
      if (names.length === 0) return []
      try {
        return await this.#admin.describeTopics(names, { ...call, offsets: false })
      } catch (error) {
        unlessDeleted(error)
        await pause(LOOK_MS)
      }
    }
  }
}

/** Throws unless every replica of the broker has another place, and a leader to copy from. */
function drainMoves(
  id: number,
  partitions: readonly Partition[],
  brokers: readonly CordonedBroker[],
  isChosen: (partition: Partition) => boolean = () => true,
): Move[] {
  const isKnown =
    brokers.some((it) => it.id === id) || partitions.some((it) => it.holders.includes(id))
  if (!isKnown) throw unknownBroker(id, brokers)
  const open = openAmong(brokers, id)
  if (open.length === 0) {
    const message = `broker ${id} is the last running broker that takes partitions`
    throw new ActorlogError('INVALID_REPLICATION_FACTOR', message, { hint: 'add a broker first' })
  }
  const targets = withoutBroker(partitions, open, id)
  const moves = changed(partitions, targets).filter(isChosen)
  const short = moves.filter(({ replicas, to }) => to.length < replicas.length)
  if (short.length > 0) {
    const left = `${plural(open.length, 'other running broker')} can take them`
    const message = `cannot drain broker ${id}: too many replicas in ${topicsOf(short)}; only ${left}`
    const hint = `add a broker first, or lower the replication factor: actorlog partition reassign ${short[0]?.topic} -r ${open.length}`
    throw new ActorlogError('INVALID_REPLICATION_FACTOR', message, { hint })
  }
  const offline = moves.filter(({ leader }) => leader < 0)
  if (offline.length > 0) {
    const message = `cannot drain broker ${id}: partitions of ${topicsOf(offline)} have no leader to copy from`
    throw new ActorlogError('LEADER_NOT_AVAILABLE', message, {
      hint: 'restart the brokers that hold them',
    })
  }
  return moves
}

function changed<Each extends Placed>(
  partitions: readonly Each[],
  targets: readonly (readonly number[])[],
): (Each & Move)[] {
  const moves = partitions.map((partition, at) => ({ ...partition, to: targets[at] ?? [] }))
  return moves.filter(({ replicas, to }) => replicas.join() !== to.join())
}

function openAmong(brokers: readonly CordonedBroker[], except?: number): CordonedBroker[] {
  return brokers.filter(({ id, isCordoned }) => id !== except && isCordoned !== true)
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}:${partition}`
}

function topicsOf(partitions: readonly TopicPartition[]): string {
  return someOf([...new Set(partitions.map(({ topic }) => topic))])
}

function unknownBroker(id: number, brokers: readonly CordonedBroker[]): ActorlogError {
  const hint = `running brokers: ${brokers.map((each) => each.id).join(', ')}`
  return new ActorlogError('UNKNOWN_BROKER', `broker ${id} is not running`, { hint })
}

function cancelled(id: number, count: number): ActorlogError {
  const message = `broker ${id} still has ${plural(count, 'replica')}: their moves were cancelled`
  return new ActorlogError('NO_REASSIGNMENT_IN_PROGRESS', message, { hint: 'drain it again' })
}
