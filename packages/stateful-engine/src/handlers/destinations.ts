// The topics that the handlers of one partition write to. A record that its topic refuses would abort every
// transaction of the partition, so it is found out before, and fails only its handler.
import {
  ActorlogError,
  type AnyTopic,
  type Client,
  type RawRecord as RawOutput,
  retentionMsOf,
} from '@actorlog/client'
import { codeOf, invalid } from '@actorlog/runtime/actors'
import { describeSettings } from '../cluster/own-topics.ts'
import { sleep } from '../cluster/thread-client.ts'
import { ensureTopic } from '../cluster/topics.ts'
import { checkNotRefused } from '../engine/commit/refusals.ts'
import { type Kind, namesOf, partitionOf, prepareKind } from '../messages/topics.ts'

/** A record of `this.send`, with an upper bound of its size. */
export interface SizedRecord {
  readonly topic: string
  readonly record: RawOutput
  readonly sizeBytes: number
}

/** What a topic takes. */
export interface TopicLimits {
  /** Of a batch. */
  readonly bytesMax: number
  readonly needsKey: boolean
  readonly afterMsMax: number
  /** Whether the broker replaces the timestamps of its records. */
  readonly hasAppendTime: boolean
  /** How long it keeps a record after the record's own timestamp. */
  readonly retentionMs: number
}

interface TopicRules extends TopicLimits {
  readonly given: AnyTopic | string
  readonly partitions: number
  /** False without the right to read its settings. */
  readonly isDescribed: boolean
  readonly beforeMsMax: number
}

export const BATCH_HEADER_BYTES = 61
const RETRY_MS = 500

/** Looks each kind and topic up once, and creates what is missing. */
export class Destinations {
  readonly #client: Client
  readonly #signal: AbortSignal
  readonly #kinds = new Map<string, number>()
  readonly #topics = new Map<string, TopicRules>()
  readonly #lookups = new Map<string, Promise<void>>()

  /** A kind of entity names itself, with the partitions that it uses. */
  constructor(client: Client, signal: AbortSignal, kind?: string, partitions = 1) {
    this.#client = client
    this.#signal = signal
    if (kind !== undefined) this.#kinds.set(kind, partitions)
  }

  /** Undefined if the kind is known. */
  prepareKind(kind: Kind): Promise<void> | undefined {
    if (this.#kinds.has(kind.name)) return undefined
    return this.#lookUp(`kind ${kind.name}`, async () => {
      const partitions = await prepareKind(this.#client, kind)
      await checkWritable(this.#client, namesOf(kind.name).inbox)
      this.#kinds.set(kind.name, partitions)
    })
  }

  /** Undefined if the topic is known. A missing one is created as its `topic()` value says. */
  prepareTopic(topic: AnyTopic | string): Promise<void> | undefined {
    const name = typeof topic === 'string' ? topic : topic.name
    return this.#topics.has(name) ? undefined : this.#lookUpTopic(name, topic)
  }

  isPrepared(topic: string): boolean {
    return this.#topics.has(topic)
  }

  /** The topic must be prepared. True without the right to read its settings, too. */
  mayReplaceTimestamps(topic: string): boolean {
    const rules = this.#topics.get(topic)
    return rules?.isDescribed !== true || rules.hasAppendTime
  }

  /** The topic must be prepared. Infinity without the right to read its settings. */
  retentionMsOf(topic: string): number {
    return this.#topics.get(topic)?.retentionMs ?? Number.POSITIVE_INFINITY
  }

  /** The kind must be prepared. */
  partitionOf(kind: string, id: string): number {
    return partitionOf(id, this.#kinds.get(kind) ?? 1)
  }

  /** Undefined unless the topic is prepared, and takes every record that is within these. */
  limitsOf(topic: string): TopicLimits | undefined {
    const rules = this.#topics.get(topic)
    const isSimple = rules?.isDescribed === true && rules.beforeMsMax > Number.MAX_SAFE_INTEGER
    return isSimple ? rules : undefined
  }

  /** Throws if its topic, which must be prepared, would refuse the record. */
  check({ topic, record, sizeBytes }: SizedRecord): void {
    const rules = this.#topics.get(topic)
    const flaw = flawOf(rules, record, sizeBytes, this.#client.doors.clock)
    if (flaw === undefined) {
      if (rules?.isDescribed !== true) checkNotRefused(this.#client, topic, sizeBytes, record)
      return
    }
    // The topic may have been changed by the next attempt.
    void this.#lookUpTopic(topic, rules?.given ?? topic)
    throw invalid(`The topic '${topic}' would refuse the record: ${flaw}.`)
  }

  #lookUpTopic(name: string, topic: AnyTopic | string): Promise<void> {
    return this.#lookUp(`topic ${name}`, async () => {
      this.#topics.set(name, await rulesOf(this.#client, topic))
    })
  }

  #lookUp(name: string, lookUp: () => Promise<void>): Promise<void> {
    let running = this.#lookups.get(name)
    if (running === undefined) {
      running = this.#patiently(lookUp)
      this.#lookups.set(name, running)
      const forget = (): void => void this.#lookups.delete(name)
      // A failure belongs to the handlers that wait for it.
      running.then(forget, forget)
    }
    return running
  }

  /** An outage of the cluster is no fault of the handler. */
  async #patiently(lookUp: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        return await lookUp()
      } catch (error) {
        if (REFUSAL.test(codeOf(error) ?? '') || this.#signal.aborted) throw error
      }
      await sleep(this.#client.doors, RETRY_MS)
    }
  }
}

const REFUSAL = /AUTHORIZATION|POLICY|INVALID_(TOPIC|ARGUMENT|CONFIG|PARTITIONS|REPLICATION)|CLOSED/

async function rulesOf(client: Client, given: AnyTopic | string): Promise<TopicRules> {
  const topic = typeof given === 'string' ? { name: given } : given
  const { name, partitions } = await ensureTopic(client, topic)
  const [settings = []] = await Promise.all([
    describeSettings(client, name),
    checkWritable(client, name),
  ])
  const setting = (key: string): string | undefined =>
    settings.find((each) => each.name === key)?.value ?? undefined
  const limit = (key: string): number => Number(setting(key) ?? Number.POSITIVE_INFINITY)
  return {
    given,
    partitions,
    isDescribed: settings.length > 0,
    bytesMax: limit('max.message.bytes'),
    needsKey: setting('cleanup.policy')?.includes('compact') === true,
    hasAppendTime: setting('message.timestamp.type') === 'LogAppendTime',
    retentionMs: retentionMsOf(Object.fromEntries(settings.map((it) => [it.name, it.value]))),
    beforeMsMax: limit('message.timestamp.before.max.ms'),
    afterMsMax: limit('message.timestamp.after.max.ms'),
  }
}

async function checkWritable(client: Client, topic: string): Promise<void> {
  const [{ operations = [] } = {}] = await client.admin.describeTopicAccess([topic])
  // A broker that does not tell names no operation at all.
  if (operations.length === 0 || operations.includes('write')) return
  const text = `${topic}: writing to the topic is not allowed`
  throw new ActorlogError('TOPIC_AUTHORIZATION_FAILED', text, { topic, hint: 'allow Write on it' })
}

function flawOf(
  rules: TopicRules | undefined,
  record: RawOutput,
  sizeBytes: number,
  clock: Client['doors']['clock'],
): string | undefined {
  if (rules === undefined) return undefined
  const { timestamp = null } = record
  const aheadMs = timestamp === null ? 0 : Number(timestamp) - clock.timestamp()
  if ((record.partition ?? 0) >= rules.partitions) return `it has no partition ${record.partition}`
  if (sizeBytes + BATCH_HEADER_BYTES > rules.bytesMax)
    return `its max.message.bytes is ${rules.bytesMax}`
  if (rules.needsKey && (record.key ?? null) === null) return 'it is compacted, and needs a key'
  if (aheadMs > rules.afterMsMax || -aheadMs > rules.beforeMsMax)
    return 'the timestamp is too far from now'
  return undefined
}
