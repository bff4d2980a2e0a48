// Decodes a record's key and value to text, depending on its topic. Internal topics yield the JSON that Kafka's tools
// print.

import { Reader, readUtf8 } from '@actorlog/bytes'
import type { MessageCodec } from '@actorlog/protocol'
import { consumerProtocolAssignment, consumerProtocolSubscription } from '@actorlog/protocol/client'
import { CoordinatorFrame, type RecordCodecs } from '@actorlog/protocol/coordinator-frame'
import { type GroupMetadataValue, groupRecords } from '@actorlog/protocol/group'
import { type Instead, messageJson } from '@actorlog/protocol/message-json'
import { metadataRecords } from '@actorlog/protocol/metadata'
import { decodeMetadataRecord } from '@actorlog/protocol/metadata-frame'
import { shareRecords } from '@actorlog/protocol/share'
import { transactionRecords } from '@actorlog/protocol/transaction'
import type { DecodedRecord } from './entry.ts'

/** One record as stored. */
export interface RawRecord {
  readonly offset: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}

/** Decodes the records of one kind of topic. An invalid record becomes a message in its place. */
export type RecordDecoder = (record: RawRecord) => DecodedRecord

/** The decoders by name. */
export type DecoderName = 'text' | 'offsets' | 'transactions' | 'metadata' | 'share'

/** Finds a decoder by name. */
export function decoderNamed(name: DecoderName): RecordDecoder {
  switch (name) {
    case 'text':
      return asText
    case 'offsets':
      return coordinatorDecoder(groupRecords, insteadOfConsumerBytes)
    case 'transactions':
      return coordinatorDecoder(transactionRecords)
    case 'share':
      return coordinatorDecoder(shareRecords)
    case 'metadata':
      return asMetadata
  }
}

/** The decoder for a topic: the names of Kafka's internal topics determine their format. */
export function decoderOfTopic(topic: string | undefined): DecoderName {
  const own: Readonly<Record<string, DecoderName>> = {
    __consumer_offsets: 'offsets',
    __transaction_state: 'transactions',
    __share_group_state: 'share',
    __cluster_metadata: 'metadata',
  }
  return own[topic ?? ''] ?? 'text'
}

function asText({ key, value }: RawRecord): DecodedRecord {
  const text = (bytes: Uint8Array | null) =>
    bytes === null ? undefined : readUtf8(bytes, 0, bytes.length)
  return { key: text(key), payload: text(value), isJson: false }
}

const enumNames = new Map(
  Object.entries(metadataRecords).map(([type, { name }]) => [
    type,
    name.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase(),
  ]),
)

/** Metadata records have no keys. */
function asMetadata({ offset, value }: RawRecord): DecodedRecord {
  try {
    const { type, version, body } = decodeMetadataRecord(value ?? new Uint8Array(0))
    const data = messageJson(metadataRecords[type].name, body, version)
    const payload = `{"type":"${enumNames.get(type)}","version":${version},"data":${data}}`
    return { key: undefined, payload, isJson: true }
  } catch (error) {
    const payload = `Error at ${offset}, skipping. ${(error as Error).message}`
    return { key: undefined, payload, isJson: true }
  }
}

/** Decodes any coordinator's topic: the key contains the record's type, the value its version. */
function coordinatorDecoder<R extends { [T in keyof R]: { key: object; value: object } }>(
  codecs: RecordCodecs<R>,
  insteadFor: (value: object) => Instead | undefined = () => undefined,
): RecordDecoder {
  const frame = new CoordinatorFrame<R>(codecs)
  return ({ offset, key, value }) => {
    if (key === null) return skipped(`Error at offset ${offset}, skipping. The record has no key`)
    try {
      const record = frame.decode({ key, value })
      const id = new Reader(key).int16()
      if (record === undefined) {
        return skipped(`Unknown record type ${id} at offset ${offset}, skipping.`)
      }
      const codec = codecs[record.type]
      const keyJson = `{"type":"${id}","data":${messageJson(codec.key.name, record.key, 0)}}`
      if (value === null || record.value === null) {
        return { key: keyJson, payload: '<DELETE>', isJson: true }
      }
      const version = new Reader(value).int16()
      const data = messageJson(codec.value.name, record.value, version, insteadFor(record.value))
      return { key: keyJson, payload: `{"version":"${version}","data":${data}}`, isJson: true }
    } catch (error) {
      return skipped(`Error at offset ${offset}, skipping. ${(error as Error).message}`)
    }
  }
}

function skipped(key: string): DecodedRecord {
  return { key, payload: undefined, isJson: true }
}

/** Decodes the members' metadata in a classic group, which is opaque to the broker, if the members are consumers. */
function insteadOfConsumerBytes(value: object): Instead | undefined {
  if ((value as Partial<GroupMetadataValue>).protocolType !== 'consumer') return undefined
  return (field, bytes) => {
    if (field === 'subscription') return versionedJson(consumerProtocolSubscription, bytes)
    if (field === 'assignment') return versionedJson(consumerProtocolAssignment, bytes)
    return undefined
  }
}

function versionedJson<T extends object>(
  codec: MessageCodec<T, never>,
  bytes: unknown,
): string | undefined {
  try {
    const reader = new Reader(bytes as Uint8Array)
    const version = reader.int16()
    if (version < codec.versions[0] || version > codec.versions[1]) return undefined
    return messageJson(codec.name, codec.decode(reader, version), version)
  } catch {
    return undefined
  }
}
