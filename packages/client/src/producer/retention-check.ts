// Refuses a record whose given timestamp its topic's retention has passed. The brokers would acknowledge such a record,
// and delete it at their next check.
import type { Millis } from '@actorlog/io-interfaces'
import { callsFor } from '../admin/calls.ts'
import { describeConfigs } from '../admin/config-calls.ts'
import { ActorlogError } from '../errors.ts'
import { isUndescribable, RECENT_MS, retentionMsOf } from '../retention.ts'
import { backoffMs } from '../retry.ts'
import type { Cluster } from '../wire/cluster.ts'

/** A retention that was lowered counts after this time. One that was raised counts at once. */
const KNOWN_MS = 60_000

/** One for each topic of a producer that gets a given timestamp. */
export class RetentionCheck {
  readonly #cluster: Cluster
  readonly #topic: string
  readonly #timeoutMs: number
  #retentionMs = 0
  #knownUntil: Millis = Number.NEGATIVE_INFINITY
  #lookup: Promise<void> | undefined

  constructor(cluster: Cluster, topic: string, timeoutMs: number) {
    this.#cluster = cluster
    this.#topic = topic
    this.#timeoutMs = timeoutMs
  }

  /** Whether a record of this age may be sent without a lookup. */
  isKept(ageMs: number, now: Millis): boolean {
    return ageMs <= this.#retentionMs && now < this.#knownUntil
  }

  /** `find` finds or creates the topic. All sends that wait share one lookup. */
  lookUp(find: () => Promise<void>): Promise<void> {
    this.#lookup ??= this.#renew(find).finally(() => {
      this.#lookup = undefined
    })
    return this.#lookup
  }

  /** After `lookUp`. Throws INVALID_TIMESTAMP. */
  expectKept(timestamp: number, sentAt: number): void {
    if (sentAt - timestamp <= Math.max(RECENT_MS, this.#retentionMs)) return
    const message = `the timestamp ${new Date(timestamp).toISOString()} is older than retention.ms=${this.#retentionMs} of ${this.#topic}, so the brokers would delete the record`
    const hint =
      'give the timestamp in milliseconds, leave it out, raise retention.ms, or give the producer allowExpiredTimestamps: true'
    throw new ActorlogError('INVALID_TIMESTAMP', message, { topic: this.#topic, hint })
  }

  async #renew(find: () => Promise<void>): Promise<void> {
    if (this.#cluster.view.topic(this.#topic) === undefined) await find()
    this.#retentionMs = await this.#describe()
    this.#knownUntil = this.#cluster.doors.clock.now() + KNOWN_MS
  }

  /** Infinity if the brokers do not tell. */
  async #describe(): Promise<number> {
    const cluster = this.#cluster
    const calls = callsFor(cluster, { timeout: this.#timeoutMs, signal: cluster.closeSignal })
    for (let attempt = 1; ; attempt++) {
      try {
        const settings = await describeConfigs(calls, { type: 'topic', name: this.#topic })
        return retentionMsOf(Object.fromEntries(settings.map((it) => [it.name, it.value])))
      } catch (error) {
        if (!(error instanceof ActorlogError)) throw error
        if (isUndescribable(error)) return Number.POSITIVE_INFINITY
        // One broker may know a new topic before another.
        if (error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error
        await cluster.refresh(false, [this.#topic])
        if (cluster.view.topic(this.#topic) === undefined) throw error
        await calls.deadline.wait(backoffMs(attempt, cluster.doors.random))
        calls.deadline.check(error)
      }
    }
  }
}
