// Makes the record of `produce --resend`: the original, with the changes that the flags and the input hold.

import { isUtf8 } from 'node:buffer'
import {
  atLine,
  editedRecord,
  parseRecordChanges,
  type RawConsumedRecord,
  type RecordToSend,
} from '@actorlog/operations/records'
import type { SchemaCache } from '@actorlog/schema-registry/client'
import type { Part } from '@actorlog/schema-registry/record-decoder'
import { type Encoders, ownEncoder } from '@actorlog/schema-registry/record-encoder'
import { asUtf8 } from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'
import { unsplit } from '../input/split.ts'
import type { AddressedRecord } from './send-records.ts'

/** What the flags of `--resend` say. */
export interface ResendFlags {
  readonly partition: number | undefined
  readonly key: Uint8Array | undefined
  readonly headers: RecordToSend['headers']
  readonly removedHeaders: readonly string[]
  readonly isTombstone: boolean
  /** The input is a JSON object with changes, and not the new value. */
  readonly hasChanges: boolean
  /** The parts that are JSON, to be encoded by the schemas that they have now. */
  readonly keptSchemas: readonly Part[]
}

/** How new parts are encoded. `schemas` is that of the registry, if a flag needs one. */
export interface Encoding {
  readonly encoders: Encoders
  readonly schemas?: SchemaCache | undefined
}

/** `input` is all of the input; undefined if the command reads none. */
export async function resentRecord(
  original: RawConsumedRecord,
  { topic, input }: { readonly topic: string; readonly input: Uint8Array | null | undefined },
  flags: ResendFlags,
  { encoders, schemas }: Encoding,
): Promise<AddressedRecord> {
  const { partition, removedHeaders, keptSchemas } = flags
  const absent = removedHeaders.find((name) => original.headers.getAll(name).length === 0)
  if (absent !== undefined) throw usageError(`the record has no header '${absent}' to remove`)
  const changes =
    input && flags.hasChanges
      ? parseRecordChanges(await textOf(input))
      : { key: undefined, value: input, headers: [] }
  const encoded = async (part: Part, bytes: Uint8Array | null | undefined) => {
    if (bytes === null || bytes === undefined) return bytes
    const encoder =
      schemas && keptSchemas.includes(part)
        ? await ownEncoder(original, part, schemas, topic)
        : encoders[part]
    if (encoder === undefined) return bytes
    const text = await textOf(bytes)
    return atLine(1, () => encoder.encodeText(text))
  }
  const key = await encoded('key', flags.key ?? changes.key)
  const value = await encoded('value', flags.isTombstone ? null : changes.value)
  const headers = [...changes.headers, ...flags.headers]
  const hasOtherSchema = {
    key: Boolean(key && encoders.key),
    value: Boolean(value && encoders.value),
  }
  const edits = { topic, partition, key, value, headers, removedHeaders, hasOtherSchema }
  return { topic, line: 1, ...editedRecord(original, edits) }
}

async function textOf(bytes: Uint8Array): Promise<string> {
  async function* chunks(): AsyncGenerator<Buffer> {
    yield Buffer.from(bytes)
  }
  const converted = await unsplit(asUtf8(chunks(), 'the input'))
  if (!isUtf8(converted)) throw usageError('the input is not UTF-8, so it is not JSON')
  return converted.toString()
}
