// Makes the record that the console writes: a new one, or the original as the log has it, with the user's edits.

import { ActorlogError, type Client } from '@actorlog/client'
import type { PartEdit, RecordWrite } from '@actorlog/console'
import { editedRecord, fromJson, type RecordPlace, recordAt } from '@actorlog/operations/records'
import type { Part } from '@actorlog/schema-registry/record-decoder'
import {
  type JsonEncoder,
  ownEncoder,
  plainEncoder,
  RecordEncoder,
} from '@actorlog/schema-registry/record-encoder'
import type { ConsoleContext } from './context.ts'
import { plainPartsOf } from './proto-files.ts'
import { schemasOf } from './schemas.ts'
import { expectSameTopic, type NamedTopic } from './topic-id.ts'

const READ_MS = 8_000

export type WriteRequest = Omit<RecordWrite, 'original'> & {
  readonly original?: (RecordPlace & NamedTopic) | undefined
}

export async function recordToWrite(
  context: ConsoleContext,
  client: Client,
  request: WriteRequest,
  signal: AbortSignal,
): Promise<ReturnType<typeof editedRecord>> {
  const call = { signal, timeout: READ_MS }
  const place = request.original
  // Checked after the read, so that the record cannot be that of a later topic at the same offset.
  const original =
    place &&
    (await recordAt(client, place, call).finally(() => expectSameTopic(client.admin, place, call)))
  const encoderOf = async (
    part: Part,
    { keepsSchema, subject, message }: Extract<PartEdit, { json: string }>,
  ): Promise<JsonEncoder> => {
    if (subject !== undefined)
      return new RecordEncoder(await schemasOf(context).version(subject), part, message, refuse)
    if (keepsSchema && original)
      return await ownEncoder(original, part, schemasOf(context), request.topic)
    const plain = plainPartsOf(request.proto)[part]
    if (plain !== undefined) return plainEncoder(plain, part)
    throw invalid(`the ${part} needs a subject or a .proto file to be encoded by`)
  }
  const bytesOf = async (part: Part): Promise<Uint8Array | null | undefined> => {
    const edit = request[part]
    if (edit === undefined || edit === null) return edit
    if ('json' in edit) return (await encoderOf(part, edit)).encodeText(edit.json)
    const bytes = fromJson('text' in edit ? edit.text : edit)
    if (bytes !== undefined) return bytes
    throw invalid(`the ${part} is not valid ${'text' in edit ? 'text' : 'base64'}`)
  }
  const hasOtherSchema = (edit: PartEdit | undefined): boolean =>
    Boolean(edit && 'json' in edit && (edit.subject !== undefined || !edit.keepsSchema))
  return editedRecord(original, {
    ...request,
    key: await bytesOf('key'),
    value: await bytesOf('value'),
    headers: request.headers.map(([name, value]) => [name, Buffer.from(value)]),
    removedHeaders: request.removedHeaders ?? [],
    hasOtherSchema: { key: hasOtherSchema(request.key), value: hasOtherSchema(request.value) },
  })
}

/** As `produce` does with a value that is hardly meant, such as a time in another unit. */
function refuse(doubt: string): never {
  throw invalid(doubt)
}

function invalid(message: string): Error {
  return new ActorlogError('INVALID_RECORD', message)
}
