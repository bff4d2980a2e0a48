// A topic as a value: its name, key and value types, partition count and settings in one place. `createTopics` creates
// it; `send` and `consumer` infer their types from it.

import { type Codec, codec } from './codec.ts'
import { type OptionNames, refuseUnknownOptions } from './unknown-options.ts'

/** A topic and the types of its records: `K` and `V` are sent, `KO` and `VO` are received. */
export interface Topic<K, V, KO = K, VO = V, Name extends string = string> {
  /** The name of the topic. */
  readonly name: Name
  /** The codec of the keys. */
  readonly key: Codec<K, KO>
  /** The codec of the values. */
  readonly value: Codec<V, VO>
  /** The number of partitions when the topic is created. The default is the cluster's. */
  readonly partitions?: number
  /** The number of replicas of each partition when the topic is created. The default is the cluster's. */
  readonly replicas?: number
  /** Topic settings under Kafka's names. */
  readonly config?: Readonly<Record<string, string | number | boolean>>
}

/** A topic with any record types. */
// biome-ignore lint/suspicious/noExplicitAny: a topic both takes and gives values, so only `any` accepts all.
export type AnyTopic = Topic<any, any, any, any>

/** The type of a topic named by a plain string. */
export type RawTopic = Topic<
  string | Uint8Array | null,
  string | Uint8Array | null,
  Uint8Array | null,
  Uint8Array | null
>

/** The type of the keys received from a topic. */
export type KeyOf<T> = T extends string | RegExp
  ? Uint8Array | null
  : T extends { key: Codec<never, infer Out> }
    ? Out
    : never
/** The type of the values received from a topic. */
export type ValueOf<T> = T extends string | RegExp
  ? Uint8Array | null
  : T extends { value: Codec<never, infer Out> }
    ? Out
    : never

export const topicFieldNames: OptionNames<AnyTopic> = {
  name: true,
  key: true,
  value: true,
  partitions: true,
  replicas: true,
  config: true,
}

/**
 * Describes a topic; creates nothing on the cluster. A call that creates the topic later gives it these settings.
 *
 * @example
 * ```ts
 * const orders = topic('orders', { key: codec.string, value: codec.json<{ total: number }>() })
 * await cluster.admin.createTopics(orders)
 * await cluster.producer().send(orders, { key: 'cart-1', value: { total: 9.5 } })
 * ```
 */
export function topic<K, KO, V, VO, Name extends string = string>(
  name: Name,
  shape: {
    /** The codec of the keys. */
    readonly key: Codec<K, KO>
    /** The codec of the values. */
    readonly value: Codec<V, VO>
    /** The number of partitions when the topic is created. The default is the cluster's. */
    readonly partitions?: number
    /** The number of replicas of each partition when the topic is created. The default is the cluster's. */
    readonly replicas?: number
    /** The settings that the topic is created with, under Kafka's names. */
    readonly config?: Readonly<Record<string, string | number | boolean>>
  },
): Topic<K, V, KO, VO, Name> {
  refuseUnknownOptions('topic', shape, topicFieldNames)
  // In plain JavaScript a codec may be missing: that part is then raw, as in a topic that is named by a string.
  const key = shape?.key?.forTopic?.(name, 'key')
  const value = shape?.value?.forTopic?.(name, 'value')
  const raw = { name, key: codec.raw, value: codec.raw }
  return Object.assign(raw, shape, key && { key }, value && { value })
}

/** The topic for a plain name: text or bytes in, bytes out. */
export function rawTopic(name: string): RawTopic {
  return { name, key: codec.raw, value: codec.raw }
}
