// The topics that a consumer reads: those it names, and those that match its regular expressions at the moment.
//
// Expressions are matched here, in every group protocol, so that they have JavaScript's syntax and flags.

import { isRegExp } from 'node:util/types'
import { metadataApi } from '@actorlog/protocol/client'
import { ActorlogError } from '../errors.ts'
import { backoffMs, isRetriable } from '../retry.ts'
import { type AnyTopic, rawTopic } from '../topic.ts'
import type { Cluster } from '../wire/cluster.ts'

/** The most topics that expressions may match: half of what a client can use. */
const matchesMax = 5000

/** Events of a subscription with expressions. */
export interface SubscriptionEvents {
  /** Called after the first listing of the cluster's topics, and whenever `names` has changed since. */
  listed(): void
  failed(error: unknown): void
}

/** The topics of one consumer. */
export class Subscription {
  /** The topics given by name. */
  readonly named: readonly string[]
  readonly #cluster: Cluster
  readonly #typed: ReadonlyMap<string, AnyTopic>
  readonly #patterns: readonly RegExp[]
  #matched: readonly string[] = []
  #names: readonly string[]
  #isListed = false
  #isStopped = false
  #cancelTimer: (() => void) | undefined

  constructor(cluster: Cluster, given: readonly (AnyTopic | string | RegExp)[]) {
    const typed = given.flatMap((it) => {
      if (isRegExp(it)) return []
      return typeof it === 'string' ? rawTopic(it) : it
    })
    this.#cluster = cluster
    this.#typed = new Map(typed.map((topic) => [topic.name, topic]))
    this.#patterns = given.filter((it) => isRegExp(it))
    this.named = [...this.#typed.keys()]
    this.#names = this.named
  }

  get hasPatterns(): boolean {
    return this.#patterns.length > 0
  }

  /** The named topics, then the matching ones. Every change creates a new array. */
  get names(): readonly string[] {
    return this.#names
  }

  /** Whether the topic is read, or would be if it existed. */
  includes(name: string): boolean {
    // Unlike `test`, `search` keeps no state in an expression with the flag g.
    return this.#typed.has(name) || this.#patterns.some((pattern) => name.search(pattern) >= 0)
  }

  /** The topic with its codecs; bytes for one that only matches. */
  typed(name: string): AnyTopic {
    return this.#typed.get(name) ?? rawTopic(name)
  }

  /** Lists the cluster's topics now and every `intervalMs`, until `stop`. */
  watch(intervalMs: number, events: SubscriptionEvents, failures = 0): void {
    const { doors } = this.#cluster
    const again = (afterMs: number, failuresSoFar: number): void => {
      if (this.#isStopped) return
      this.#cancelTimer = doors.timer(afterMs, () => this.watch(intervalMs, events, failuresSoFar))
    }
    this.#list()
      .then((existing) => {
        if (!this.#isStopped && this.#update(existing)) events.listed()
        again(intervalMs, 0)
      })
      .catch((error: unknown) => {
        if (isRetriable(error)) again(backoffMs(failures + 1, doors.random), failures + 1)
        else if (!this.#isStopped) events.failed(error)
      })
  }

  /** Without expressions: looks for added partitions every `intervalMs`, until `stop`. */
  watchPartitions(intervalMs: number): void {
    this.#cancelTimer = this.#cluster.doors.timer(intervalMs, () => {
      this.#cluster.refreshSoon()
      this.watchPartitions(intervalMs)
    })
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelTimer?.()
  }

  async #list(): Promise<string[]> {
    const request = { topics: null, allowAutoTopicCreation: false }
    const { topics } = await this.#cluster.anyLink().call(metadataApi, () => request)
    const hasGrown = topics.some(({ name, partitions }) => {
      const known = name === null ? undefined : this.#cluster.view.topic(name)
      return known !== undefined && known.count < partitions.length
    })
    if (hasGrown) this.#cluster.refreshSoon()
    return topics.flatMap(({ name, isInternal }) => (name === null || isInternal ? [] : name))
  }

  /** Returns whether there is news. */
  #update(existing: readonly string[]): boolean {
    const matched = new Set(
      existing.filter((name) => !this.#typed.has(name) && this.includes(name)),
    )
    // One broker's list may be stale, and a topic that was dropped in error would be read again from its start.
    const doubtful = this.#matched.filter(
      (name) => !matched.has(name) && this.#cluster.view.topic(name) !== undefined,
    )
    if (doubtful.length > 0) this.#cluster.refreshSoon()
    const now = [...matched, ...doubtful].sort()
    if (now.length > matchesMax) {
      const message = `${now.length} topics match ${this.#patterns.join(' or ')}; the limit is ${matchesMax}`
      throw new ActorlogError('INVALID_ARGUMENT', message)
    }
    for (const name of now) this.#cluster.use(name)
    // A broker that did not know a new topic yet must not hide it until the view is old.
    if (this.#isListed && now.some((name) => !this.#cluster.view.topic(name)))
      this.#cluster.refreshSoon()
    if (this.#isListed && now.join() === this.#matched.join()) return false
    this.#isListed = true
    this.#matched = now
    this.#names = [...this.named, ...now]
    return true
  }
}
