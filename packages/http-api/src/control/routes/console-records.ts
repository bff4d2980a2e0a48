// The console's routes for records.

import { stringifyBigints } from '@actorlog/bytes'
import { ActorlogError, type RecordMetadata } from '@actorlog/client'
import type { ProtoChoice } from '@actorlog/console'
import { FORMATS } from '@actorlog/operations/records'
import * as v from 'valibot'
import type { WriteRequest } from '../../console/record-to-write.ts'
import { producerFor } from '../../console/topic-producer.ts'
import { HttpError } from '../http-error.ts'
import { jsonLinesFrom, jsonLinesType } from '../json-lines.ts'
import { type ClientContext, type Route, route } from '../route.ts'
import {
  consoleOf,
  int32,
  offsetText,
  position,
  topicName as topic,
  withConsoleClient,
  withOwnClient,
} from './console-route.ts'

const BODY_BYTES_MAX = 2 * 1024 * 1024
const SEARCHES_MAX = 8

const glob = v.pipe(v.string(), v.maxLength(2_000))
const headers = v.optional(v.array(v.strictTuple([v.string(), v.string()])), [])
const protoFiles = v.pipe(
  v.array(v.strictObject({ name: v.string(), text: v.string() })),
  v.maxLength(100),
)
const protoMessage = v.strictObject({ file: v.string(), message: v.string() })
const proto = v.optional(
  v.strictObject({
    files: protoFiles,
    key: v.optional(protoMessage),
    value: v.optional(protoMessage),
  }),
)
/** A new key or value; a string is its text. */
const edit = v.nullable(
  v.union([
    v.pipe(
      v.string(),
      v.transform((text) => ({ text })),
    ),
    v.strictObject({ text: v.string() }),
    v.strictObject({ base64: v.string() }),
    v.strictObject({
      json: v.string(),
      subject: v.optional(v.string()),
      message: v.optional(v.string()),
      keepsSchema: v.optional(v.boolean()),
    }),
  ]),
)
/** A request that is repeated with the same id writes no second record. */
const writeId = v.optional(v.pipe(v.string(), v.maxLength(100)))
const writing = { topic, partition: v.optional(int32), headers, proto, writeId }

const format = v.optional(v.picklist(FORMATS))
const decoding = { proto, keyFormat: format, valueFormat: format }
const globs = v.exactOptional(v.pipe(v.array(glob), v.maxLength(10)))
const topicId = v.optional(v.pipe(v.string(), v.maxLength(100)))
const offsets = v.optional(v.record(v.string(), offsetText))
const reading = {
  topic,
  topicId,
  partition: v.optional(int32),
  from: v.union([v.picklist(['newest', 'oldest']), position]),
  readCommitted: v.optional(v.boolean(), true),
  ...decoding,
  cursor: offsets,
  filter: v.optional(
    v.strictObject({
      filterText: v.exactOptional(glob),
      filterKey: v.exactOptional(glob),
      filterValue: v.exactOptional(glob),
      filterHeader: globs,
      filterField: globs,
      filterSince: v.exactOptional(glob),
      filterUntil: v.exactOptional(glob),
    }),
    {},
  ),
}
/** The oldest match of the page before. */
const olderThan = v.optional(
  v.strictObject({
    timestamp: v.pipe(v.string(), v.regex(/^-?\d{1,19}$/), v.transform(Number)),
    partition: int32,
    offset: offsetText,
  }),
)

export const consoleRecordRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'POST',
    path: '/v1/console/records/read',
    summary: 'Console: a page of records',
    bodyBytesMax: BODY_BYTES_MAX,
    body: v.pipe(
      v.strictObject({ ...reading, before: offsets }),
      v.check(
        (it) => it.before === undefined || it.from === 'newest',
        "before needs from: 'newest'",
      ),
    ),
    handle: (request) =>
      withConsoleClient(request, async (client, call) => {
        const { readPage } = await import('../../console/records.ts')
        return await readPage(client, await withSchemas(request, request.body), call)
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/records/search',
    summary:
      'Console: search a topic; lines with its progress and matches, until the request is closed',
    bodyBytesMax: BODY_BYTES_MAX,
    body: v.strictObject({ ...reading, olderThan, all: v.optional(v.boolean()) }),
    mediaType: jsonLinesType,
    handle: (request) =>
      withConsoleClient(request, async (client, call) => {
        const { prepareSearch } = await import('../../console/search.ts')
        const session = await consoleOf(request).session()
        const search = await prepareSearch(client, await withSchemas(request, request.body), call)
        if (session.searches >= SEARCHES_MAX)
          throw new HttpError(
            429,
            'LIMIT_REACHED',
            `${SEARCHES_MAX} searches are running`,
            'stop one',
          )
        session.searches += 1
        return jsonLinesFrom(request.signal, (send) =>
          search(send).finally(() => session.searches--),
        )
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/records/get',
    summary: 'Console: one record, with nothing cut off',
    bodyBytesMax: BODY_BYTES_MAX,
    body: v.strictObject({ topic, topicId, partition: int32, offset: offsetText, ...decoding }),
    handle: (request) =>
      withConsoleClient(request, async (client, call) => {
        const { readOne } = await import('../../console/records.ts')
        return await readOne(client, await withSchemas(request, request.body), call)
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/records/transactions',
    summary: 'Console: for each record `aborted`, `open`, `unknown` or null',
    bodyBytesMax: BODY_BYTES_MAX,
    body: v.strictObject({
      topic,
      topicId,
      records: v.pipe(
        v.array(v.strictObject({ partition: int32, offset: offsetText })),
        v.maxLength(100),
      ),
    }),
    handle: (request) =>
      withConsoleClient(request, async (client, call) => {
        const { expectSameTopic } = await import('../../console/topic-id.ts')
        await expectSameTopic(client.admin, request.body, call)
        const { statesOf } = await import('../../console/topic-read.ts')
        const { topic, records } = request.body
        return await statesOf(
          client,
          records.map((it) => ({ topic, ...it })),
          request.signal,
        )
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/records',
    summary: 'Console: produce one record',
    bodyBytesMax: BODY_BYTES_MAX,
    body: v.strictObject({ ...writing, key: edit, value: edit }),
    handle: (request) => write(request, request.body),
  }),
  route({
    method: 'POST',
    path: '/v1/console/records/resend',
    summary: 'Console: send a record again; what is left out keeps its exact bytes',
    bodyBytesMax: BODY_BYTES_MAX,
    body: v.strictObject({
      original: v.strictObject({ topic, topicId, partition: int32, offset: offsetText }),
      ...writing,
      key: v.optional(edit),
      value: v.optional(edit),
      removedHeaders: v.optional(v.array(v.string())),
    }),
    handle: (request) => write(request, request.body),
  }),
  route({
    method: 'POST',
    path: '/v1/console/proto-messages',
    summary: 'Console: the messages of .proto files, which are not stored',
    bodyBytesMax: BODY_BYTES_MAX,
    body: v.strictObject({ files: protoFiles }),
    async handle(request) {
      consoleOf(request)
      return (await import('../../console/proto-files.ts')).messagesIn(request.body.files)
    },
  }),
]

async function withSchemas<Body extends { readonly proto?: ProtoChoice | undefined }>(
  request: ClientContext,
  body: Body,
) {
  const { registryFor } = await import('../../console/schemas.ts')
  const { plainPartsOf } = await import('../../console/proto-files.ts')
  return { ...body, plain: plainPartsOf(body.proto), registry: registryFor(consoleOf(request)) }
}

async function write(
  request: ClientContext & { readonly signal: AbortSignal },
  { writeId, ...body }: WriteRequest & { readonly writeId?: string | undefined },
): Promise<RecordMetadata> {
  if (writeId === undefined) return await send(request, body)
  const { writes } = await consoleOf(request).session()
  return await writes.once(stringifyBigints([writeId, body]), () => send(request, body))
}

function send(
  request: ClientContext & { readonly signal: AbortSignal },
  body: WriteRequest,
): Promise<RecordMetadata> {
  return withOwnClient(request, async (client, call) => {
    const { recordToWrite } = await import('../../console/record-to-write.ts')
    const record = await recordToWrite(consoleOf(request), client, body, request.signal)
    const producer = await producerFor(client, body.topic, call)
    return await producer.send(body.topic, record).catch((cause: unknown) => {
      if (!(cause instanceof ActorlogError) || cause.outcome !== 'unknown') throw cause
      throw new ActorlogError('OUTCOME_UNKNOWN', cause.message, { cause, retriable: true })
    })
  })
}
