// Finds the times in which a client waited for a timer, and would not have with another flag of `exec`. A wait counts
// only if the client's next step shows that it was waiting. The brokers cannot see when the client began to wait, such
// as for the end of a Fetch, so each time is an upper bound.
import { type ClientEvent, DISCONNECTED_GRACE_MS } from '@actorlog/actors'
import type { SeenWait } from './activity.ts'
import type { Parties } from './clients.ts'
import type { Member, Members } from './members.ts'
import { ENTRIES_MAX } from './tables.ts'

/** A shorter wait may as well have ended by chance just before its client closed. */
const WAIT_MS_MIN = 1_000
/** A handover takes a heartbeat of the old owner and one of the new. A longer wait is for something else. */
const HANDOVER_HEARTBEATS = 3
/** How late a client's own timer may be. */
const TIMER_SLACK_MS = 750

/** The fetches of a member since its last assignment. */
interface Fetches {
  readonly brokers: Set<number>
  readonly maxWaitMs: number
  lastAt: number
}

/** The waits of one cluster's clients. Beyond their limit, their sum is too low. */
export class Waits {
  readonly all: SeenWait[] = []
  readonly #members: Members
  readonly #fetches = new WeakMap<Member, Fetches>()

  constructor(members: Members) {
    this.#members = members
  }

  apply(event: ClientEvent, { connection, member, reader }: Parties): void {
    if (event.type === 'disconnected' && event.emptyFetch !== undefined && connection) {
      const { ms, agoMs } = event.emptyFetch
      const [to, { broker }] = [event.at - agoMs, connection]
      // The client also waits for its fetches from other brokers, which may have begun just before this one ended.
      if (Math.round(ms) >= WAIT_MS_MIN && agoMs <= ms)
        this.#add({ of: 'fetch', client: event.client, broker, from: to - ms, to })
    } else if (reader?.member !== undefined) {
      const { maxWaitMs } = reader
      const fetches = this.#fetches.get(reader.member) ?? {
        brokers: new Set(),
        maxWaitMs,
        lastAt: 0,
      }
      fetches.brokers.add(reader.connection.broker)
      fetches.lastAt = Math.max(fetches.lastAt, event.lastAt)
      this.#fetches.set(reader.member, fetches)
    } else if (member === undefined) return
    else if (event.type === 'assigned') this.#assigned(member, event.at)
    else if (event.type === 'memberRemoved') this.#removed(member, event.at)
    else if (event.type === 'left') this.#left(member, event.at)
  }

  #assigned(member: Member, at: number): void {
    const { client, join, servedAt } = member
    this.#fetches.delete(member)
    if (servedAt !== at || join?.heartbeatIntervalMs === undefined || join.instanceId !== null)
      return
    if (at - join.at <= HANDOVER_HEARTBEATS * join.heartbeatIntervalMs)
      this.#add({ of: 'group', client, from: join.at, to: at })
  }

  #removed({ group, join, disconnectedAt }: Member, to: number): void {
    if (disconnectedAt === undefined || join?.instanceId !== null) return
    for (const other of this.#members.of(group)) {
      const isUnserved = other.join?.protocol === 'consumer' && other.servedAt === undefined
      const since = isUnserved ? other.join?.at : other.joiningSince
      if (since === undefined || other.disconnectedAt !== undefined) continue
      const from = Math.max(since, disconnectedAt + DISCONNECTED_GRACE_MS)
      this.#add({ of: 'group', client: other.client, from, to })
    }
  }

  /**
   * For a broker from which it has nothing to fetch, a consumer may sleep as long as a Fetch would wait, again and
   * again from its assignment on, as kafkajs does. It then stops fetching, and leaves only at the end of such a sleep.
   */
  #left(member: Member, to: number): void {
    const { client, assignedAt = to } = member
    const fetches = this.#fetches.get(member)
    if (fetches === undefined) return
    const { lastAt: from, maxWaitMs, brokers } = fetches
    const isOneSleep = to - from >= WAIT_MS_MIN && to - from <= maxWaitMs + TIMER_SLACK_MS
    if (isOneSleep && maxWaitMs >= WAIT_MS_MIN && (to - assignedAt) % maxWaitMs <= TIMER_SLACK_MS)
      this.#add({ of: 'idle-broker', client, from, to, fetchedBrokers: brokers.size })
  }

  #add(wait: SeenWait): void {
    if (wait.to > wait.from && this.all.length < ENTRIES_MAX) this.all.push(wait)
  }
}
