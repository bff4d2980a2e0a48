// Waits for a cluster to reach a state, instead of sleeping: checks immediately, then after every event of the
// cluster, or periodically where there are no events.

import type { Cluster as Brokers } from '@actorlog/broker'
import {
  ActorlogError,
  type CallOptions,
  type Client,
  callOptionNames,
  durationMs,
  expectGiven,
  onAbort,
  refuseUnknownOptions,
} from '@actorlog/client'
import { findGroup, workLeft } from '@actorlog/operations/groups'
import { plural } from '@actorlog/user-io/text'

const defaultTimeoutMs = 30_000
/** The interval of checks without events, and the time that a check may take at first. */
const lookEveryMs = 50
const firstLookMs = 2_000

/** The states to wait for. Each call rejects with TIMED_OUT after its timeout (default 30 s). */
export interface Until {
  /** Resolves with the leader's broker id, once there is a leader other than `not`. */
  leader(
    topic: string,
    partition: number,
    options?: CallOptions & {
      /** The id of a broker that does not count as the leader. */
      readonly not?: number
    },
  ): Promise<number>
  /** Resolves when at least `count` replicas are in sync. */
  isr(topic: string, partition: number, count: number, options?: CallOptions): Promise<void>
  /** Resolves when every broker serves requests and every partition has a leader and all replicas in sync. */
  healthy(options?: CallOptions): Promise<void>
  /** Resolves when a group has members, exactly `members` if given, and no rebalance is in progress. */
  stable(
    group: string,
    options?: CallOptions & {
      /** The number of members that the group must have. */
      readonly members?: number
    },
  ): Promise<void>
  /**
   * Resolves when a group has at most `records` (default 0) left in its topics: those that it is assigned or has
   * committed in. Where nothing is committed, all records count; markers and aborted records never do. For a processor,
   * an entity or a workflow, it also waits until no key is blocked.
   */
  lag(group: string, records?: number | bigint, options?: CallOptions): Promise<void>
}

/** The sources of the cluster's state. */
export interface UntilSources {
  readonly client: Client
  /** The number of brokers in the cluster; undefined if unknown. */
  readonly brokers: number | undefined
  /** With the timing 'kafka', the metadata has a dead broker until its session ends. Left out: unknown. */
  isBrokerDown?(): boolean
  /** Calls `look` after every event; the returned function unsubscribes. */
  onChange(look: () => void): () => void
}

/** For brokers in this process, whose events say when to look again. */
export function brokersUntil(brokers: Brokers, client: Client): Until {
  return new AdminUntil({
    client,
    get brokers(): number {
      return brokers.brokers.length
    },
    isBrokerDown: () =>
      brokers.brokers.some(({ state }) => state !== 'running' && state !== 'paused'),
    onChange: (look) => brokers.onEvent(look),
  })
}

/** Checks the state through an admin client. */
export class AdminUntil implements Until {
  readonly #sources: UntilSources

  constructor(sources: UntilSources) {
    this.#sources = sources
  }

  async leader(
    topic: string,
    partition: number,
    { not, ...options }: CallOptions & { readonly not?: number } = {},
  ): Promise<number> {
    expectGiven('until.leader', { topic, partition })
    const other = not === undefined ? '' : ` other than ${not}`
    return this.#until(`${topic}-${partition} has no leader${other}`, options, async (call) => {
      const leader = (await this.#partition(topic, partition, call))?.leader ?? -1
      return leader >= 0 && leader !== not ? leader : undefined
    })
  }

  async isr(
    topic: string,
    partition: number,
    count: number,
    options: CallOptions = {},
  ): Promise<void> {
    expectGiven('until.isr', { topic, partition, count })
    const fault = `${topic}-${partition} has fewer than ${plural(count, 'replica')} in sync`
    await this.#until(fault, options, async (call) => {
      const isr = (await this.#partition(topic, partition, call))?.isr ?? []
      return isr.length >= count ? true : undefined
    })
  }

  async healthy(options: CallOptions = {}): Promise<void> {
    await this.#until('the cluster is not healthy', options, async (call) => {
      const { client, brokers } = this.#sources
      const { admin } = client
      if (this.#sources.isBrokerDown?.() === true) return undefined
      const cluster = await admin.describeCluster(call)
      if (cluster.controllerId < 0 || cluster.brokers.length < (brokers ?? 1)) return undefined
      const names = (await admin.listTopics({ ...call, internal: true })).map(({ name }) => name)
      const topics = await admin.describeTopics(names, { ...call, offsets: false })
      const isWhole = topics.every(({ partitions }) =>
        partitions.every(({ leader, isr, replicas }) => {
          return leader >= 0 && isr.length === replicas.length
        }),
      )
      return isWhole ? true : undefined
    })
  }

  async stable(
    group: string,
    { members, ...options }: CallOptions & { readonly members?: number } = {},
  ): Promise<void> {
    expectGiven('until.stable', { group })
    let seen = 'does not exist'
    const wanted = members === undefined ? '' : ` with ${plural(members, 'member')}`
    const fault = (): string => `group ${group} is not stable${wanted}: it ${seen}`
    await this.#until(fault, options, async (call) => {
      const found = await findGroup(this.#sources.client.admin, group, call)
      if (found === undefined) return undefined
      const count = found.members.length
      seen = `is ${found.state} with ${plural(count, 'member')}`
      return found.state === 'Stable' && count === (members ?? count) ? true : undefined
    })
  }

  async lag(group: string, records: number | bigint = 0, options: CallOptions = {}): Promise<void> {
    expectGiven('until.lag', { group })
    if (!(typeof records === 'bigint' || typeof records === 'number') || !(records >= 0)) {
      throw new ActorlogError('INVALID_ARGUMENT', 'the lag must be a number from 0 on', {
        hint: 'call until.lag(group, 0, options)',
      })
    }
    let seen = 'could not be read'
    const fault = (): string => `group ${group} ${seen}`
    await this.#until(fault, options, async (call) => {
      const left = await workLeft(this.#sources.client, group, records, call)
      if (left === undefined) return true
      seen = left.isLag ? `${left.text}, above ${records},` : left.text
      return undefined
    })
  }

  async #partition(topic: string, partition: number, call: CallOptions) {
    const { admin } = this.#sources.client
    const [found] = await admin.describeTopics([topic], { ...call, offsets: false })
    return found?.partitions[partition]
  }

  /** Repeats `look` until it returns a value. A retriable error means "not yet". */
  async #until<T>(
    fault: string | (() => string),
    options: CallOptions,
    look: (call: CallOptions) => Promise<T | undefined>,
  ): Promise<T> {
    refuseUnknownOptions('until', options, callOptionNames)
    const { signal } = options
    const timeoutMs = durationMs(options.timeout ?? defaultTimeoutMs)
    const { clock } = this.#sources.client.doors
    const overAt = clock.now() + timeoutMs
    const changes = new Changes(this.#sources, signal)
    let cause: unknown
    let lookMs = firstLookMs
    try {
      for (let leftMs = timeoutMs; leftMs > 0; leftMs = overAt - clock.now()) {
        signal?.throwIfAborted()
        changes.forget()
        try {
          const timeout = Math.min(lookMs, leftMs)
          const found = await look({ timeout, ...(signal === undefined ? {} : { signal }) })
          if (found !== undefined) return found
        } catch (error) {
          if (!(error instanceof ActorlogError && error.retriable)) throw error
          cause = error
          // A distant or busy cluster may need longer for every check.
          if (error.code === 'TIMED_OUT') lookMs *= 2
        }
        await changes.next(lookEveryMs)
      }
    } finally {
      changes.stop()
    }
    const message = `${typeof fault === 'string' ? fault : fault()} after ${timeoutMs} ms`
    throw new ActorlogError('TIMED_OUT', message, { retriable: true, cause })
  }
}

/** Tracks whether anything has changed since a check began. */
class Changes {
  readonly #doors: Client['doors']
  readonly #unlisten: () => void
  readonly #endAbort: () => void
  #hasChanged = false
  #wake: (() => void) | undefined

  constructor(sources: UntilSources, signal: AbortSignal | undefined) {
    this.#doors = sources.client.doors
    this.#unlisten = sources.onChange(this.#changed)
    this.#endAbort = onAbort(signal, this.#changed)
  }

  forget(): void {
    this.#hasChanged = false
  }

  /** Resolves at the first change since `forget`, or after `waitMs`. */
  async next(waitMs: number): Promise<void> {
    if (this.#hasChanged) return
    let cancel = (): void => {}
    await new Promise<void>((resolve) => {
      this.#wake = resolve
      cancel = this.#doors.timer(waitMs, resolve)
    })
    cancel()
  }

  stop(): void {
    this.#unlisten()
    this.#endAbort()
  }

  readonly #changed = (): void => {
    this.#hasChanged = true
    this.#wake?.()
  }
}
