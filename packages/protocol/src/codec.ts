// The interface of generated codecs. A message is encoded in two steps, size and then bytes, with one allocation;
// records are passed by reference if the caller can send several parts.
import type { Reader, Writer } from '@actorlog/bytes'

/** Reads and writes one message in every version; `I` is the type that a writer must provide. */
export interface MessageCodec<T, I = T> {
  readonly name: string
  /** The API key, or the number of a record's type; -1 if there is neither. */
  readonly key: number
  readonly versions: readonly [min: number, max: number]
  /** The first version with compact lengths and tagged fields; Infinity if there is none. */
  readonly flexibleFrom: number
  /** Size of the message, records included; throws UnwritableError for values that the version cannot represent. */
  size(message: I, version: number): number
  /** Size of the records alone, which a gathering writer takes by reference. */
  recordsSize(message: I, version: number): number
  encode(message: I, version: number, writer: Writer): void
  decode(reader: Reader, version: number): T
}

/** One API: its codecs and header versions. */
export interface Api<Q, QI, R, RI> {
  readonly key: number
  readonly name: string
  /** The versions of Kafka 4. `request` and `response` also have those that 4.0 has removed. */
  readonly versions: readonly [min: number, max: number]
  /** The newest finished version of Kafka 4.3; -1 for an API that came after it. */
  readonly latestStable: number
  readonly listeners: readonly ('broker' | 'controller')[]
  readonly request: MessageCodec<Q, QI>
  readonly response: MessageCodec<R, RI>
  requestHeaderVersion(version: number): number
  responseHeaderVersion(version: number): number
}

/** Any API, for code that works with all of them. */
export type AnyApi = Api<unknown, never, unknown, never>

/** The empty list, shared as the default of omitted fields. */
export const NONE: readonly never[] = []

/** `recordsSize` of messages without records. */
export function noRecords(): number {
  return 0
}
