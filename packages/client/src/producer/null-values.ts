// Warns when `value: null` goes to a compacted topic as a value, such as the JSON text `null`, and so deletes no key.
// The topic's settings are looked up only after such a record, and no send waits for that or fails by it.

import { callsFor } from '../admin/calls.ts'
import { describeConfigs } from '../admin/config-calls.ts'
import { ActorlogError } from '../errors.ts'
import type { AnyTopic } from '../topic.ts'
import type { Cluster } from '../wire/cluster.ts'

const policy = 'cleanup.policy'
const lookUpMs = 2000
/** How long an answer or a refusal holds, since a topic can be changed. */
const answerMs = 600_000
/** After any other failure, as for a topic that the send is just creating. */
const retryMs = 1000
const topicsMax = 10_000

const byCluster = new WeakMap<Cluster, NullValues>()

/** The text of the warning. */
export function nullValueWarning({ name, value }: AnyTopic): string {
  return `A record with the value null was sent to the compacted topic '${name}', but does not delete its key: the codec '${value.name}' writes null as a value, and not as a tombstone. To delete keys, wrap the codec, as in codec.nullable(codec.json()).`
}

/** The producers of one client share it. */
export class NullValues {
  readonly #cluster: Cluster
  /** By topic: when it may be looked up again, by the monotonic clock. Never, once it has had its warning. */
  readonly #nextAt = new Map<string, number>()
  readonly #lookups = new Set<Promise<void>>()

  static of(cluster: Cluster): NullValues {
    const found = byCluster.get(cluster) ?? new NullValues(cluster)
    byCluster.set(cluster, found)
    return found
  }

  private constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Undefined unless a lookup is running. It never rejects. */
  get pending(): Promise<unknown> | undefined {
    return this.#lookups.size === 0 ? undefined : Promise.all(this.#lookups)
  }

  /** The topic's codec has written null as a value. */
  note(topic: AnyTopic): void {
    const nextAt = this.#nextAt.get(topic.name)
    if (nextAt !== undefined && this.#cluster.doors.clock.now() < nextAt) return
    if (nextAt === undefined && this.#nextAt.size >= topicsMax) return
    this.#nextAt.set(topic.name, Number.POSITIVE_INFINITY)
    const lookup = this.#check(topic).finally(() => this.#lookups.delete(lookup))
    this.#lookups.add(lookup)
  }

  async #check(topic: AnyTopic): Promise<void> {
    const { name, config } = topic
    const { doors } = this.#cluster
    // What the topic was declared with counts only if the brokers do not tell.
    let value: unknown = config?.[policy]
    let holdsMs = answerMs
    try {
      const calls = callsFor(this.#cluster, { timeout: lookUpMs })
      const settings = await describeConfigs(calls, { type: 'topic', name }, [policy])
      value = settings.find((it) => it.name === policy)?.value
    } catch (error) {
      const isRefused =
        error instanceof ActorlogError && error.code === 'TOPIC_AUTHORIZATION_FAILED'
      if (!isRefused) holdsMs = retryMs
    }
    if (String(value).includes('compact'))
      doors.warn?.(nullValueWarning(topic), 'ACTORLOG_NULL_IS_NO_TOMBSTONE')
    else this.#nextAt.set(name, doors.clock.now() + holdsMs)
  }
}
