// Makes the record that the console sends again: the original as the log has it, with the user's edits.

import { ActorlogError, type Client } from '@actorlog/client'
import type { PartEdit, ProtoChoice } from '@actorlog/console'
import type { Part } from '@actorlog/schema-registry/record-decoder'
import { plainEncoder } from '@actorlog/schema-registry/record-encoder'
import { fromJson } from '../../library/records/bytes-text.ts'
import { editedRecord, type RecordPlace, recordAt } from '../../library/records/resend.ts'
import type { ConsoleContext } from './context.ts'
import { plainPartsOf } from './proto-files.ts'
import { encodeText } from './schemas.ts'
import { expectSameTopic, type NamedTopic } from './topic-id.ts'

const READ_MS = 8_000

/** A key or value that is left out stays as it is. */
export interface ResendRequest {
  readonly original: RecordPlace & NamedTopic
  readonly topic: string
  readonly partition?: number | undefined
  readonly key?: PartEdit | undefined
  readonly value?: PartEdit | undefined
  readonly headers: readonly (readonly [string, string])[]
  readonly removedHeaders: readonly string[]
  readonly proto?: ProtoChoice | undefined
}

export async function recordToResend(
  context: ConsoleContext,
  client: Client,
  request: ResendRequest,
  signal: AbortSignal,
): Promise<ReturnType<typeof editedRecord>> {
  const bytesOf = async (part: Part): Promise<Uint8Array | null | undefined> => {
    const edit = request[part]
    if (edit === undefined || edit === null) return edit
    if (!('json' in edit)) {
      const bytes = fromJson('text' in edit ? edit.text : edit)
      if (bytes !== undefined) return bytes
      throw invalid(`the ${part} is not valid ${'text' in edit ? 'text' : 'base64'}`)
    }
    if (edit.subject !== undefined)
      return Buffer.from(
        (await encodeText(context, part, edit.subject, edit.json, edit.message)) ?? '',
      )
    const plain = plainPartsOf(request.proto)[part]
    if (plain === undefined)
      throw invalid(`the ${part} needs a subject or a .proto file to be encoded by`)
    return plainEncoder(plain, part).encodeText(edit.json)
  }
  const isEncoded = (part: Part): boolean => 'json' in (request[part] ?? {})
  const call = { signal, timeout: READ_MS }
  // Checked after the read, so that the record cannot be that of a later topic at the same offset.
  const original = await recordAt(client, request.original, call).finally(() =>
    expectSameTopic(client.admin, request.original, call),
  )
  return editedRecord(original, {
    ...request,
    key: await bytesOf('key'),
    value: await bytesOf('value'),
    headers: request.headers.map(([name, value]) => [name, Buffer.from(value)]),
    encoded: { key: isEncoded('key'), value: isEncoded('value') },
  })
}

function invalid(message: string): Error {
  return new ActorlogError('INVALID_RECORD', message)
}
