// The console's routes for topics.

import type { Admin, MetadataChange } from '@actorlog/client'
import type {
  Page,
  PartitionView,
  SettingView,
  TopicCountView,
  TopicSummary,
} from '@actorlog/console'
import { isFound } from '@actorlog/console/name-search'
import { pageOf } from '@actorlog/console/paging'
import { changesOf, readBack, settingsOf, withoutUnfenced } from '@actorlog/operations'
import { unlessDeleted } from '@actorlog/operations/partitions'
import { alterTopic, trimTopics } from '@actorlog/operations/topics'
import { ExplainedError } from '@actorlog/user-io'
import * as v from 'valibot'
import { findTopic } from '../../console/topic-id.ts'
import { internalLast } from '../../console/topic-order.ts'
import { HttpError } from '../http-error.ts'
import { type ClientContext, type Route, route } from '../route.ts'
import {
  consoleOf,
  int32,
  pageNumber,
  topicName as topic,
  withConsoleClient,
  withOwnClient,
} from './console-route.ts'

/** A leader gets half of it. */
const OFFSETS_MS = 4_000

const settings = v.record(v.string(), v.string())

export const consoleTopicRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'GET',
    path: '/v1/console/topics',
    summary: 'Console: a page of the topics whose names contain `search`',
    query: v.object({
      search: v.optional(v.string(), ''),
      internal: v.optional(v.picklist(['true', 'false'])),
      page: pageNumber,
    }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, call): Promise<Page<TopicSummary>> => {
        const { search, internal, page } = request.query
        const session = await consoleOf(request).session()
        const liveness = await session.liveness()
        const all = await admin.listTopics({ ...call, internal: internal === 'true' })
        const shown = pageOf(internalLast(all.filter(({ name }) => isFound(name, search))), page)
        const names = shown.items.map(({ name }) => name)
        const described = await admin.describeTopics(names, { ...call, offsets: false })
        const items = described.map(({ name, internal, partitions: listed }) => {
          const partitions = listed.map((it) => withoutUnfenced(it, liveness))
          return {
            name,
            internal,
            partitions: partitions.length,
            replicas: partitions[0]?.replicas.length ?? 0,
            underReplicated: partitions.filter((it) => it.isr.length < it.replicas.length).length,
            offline: partitions.filter(({ leader }) => leader < 0).length,
            recordsPerSecond: session.traffic.rateOfTopic(name),
          }
        })
        return { ...shown, items }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/partitions',
    summary: "Console: a page of a topic's partitions",
    query: v.object({ topic, page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, call, partial): Promise<Page<PartitionView>> => {
        const { query } = request
        const described = await admin.describeTopics([query.topic], { ...call, offsets: false })
        const shown = pageOf(described[0]?.partitions ?? [], query.page)
        const places = shown.items.map(({ partition }) => ({ topic: query.topic, partition }))
        const [starts, ends] = await Promise.all(
          (['earliest', 'latest'] as const).map((at) =>
            admin.listOffsets(places, at, { ...partial.values(), timeout: OFFSETS_MS }),
          ),
        )
        const liveness = await (await consoleOf(request).session()).liveness()
        const items = shown.items.map((each) => ({
          ...withoutUnfenced(each, liveness),
          logStartOffset: starts?.find((it) => it.partition === each.partition)?.offset,
          highWatermark: ends?.find((it) => it.partition === each.partition)?.offset,
        }))
        return { ...shown, items }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/settings',
    summary: "Console: a topic's settings",
    query: v.object({ topic }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, call): Promise<SettingView[]> => {
        const all = await admin.describeConfigs({ type: 'topic', name: request.query.topic }, call)
        return all.map(({ name, value, source }) => ({ name, value, isOwn: /topic/i.test(source) }))
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/topics',
    summary: 'Console: create a topic',
    body: v.strictObject({
      name: topic,
      partitions: int32,
      replicas: int32,
      config: v.optional(settings, {}),
    }),
    handle: (request) =>
      withOwnClient(request, async ({ admin }, call) => {
        const config = await settingsOf('topic', wordsOf(request.body.config)).catch(invalidConfig)
        const [created] = await admin.createTopics({ ...request.body, config }, call)
        const change = { type: 'created', topic: request.body.name, id: created?.id } as const
        return [{ ...created, ...(await warningsAfter(admin, change, request.signal)) }]
      }),
  }),
  route({
    method: 'PUT',
    path: '/v1/console/topics',
    summary: 'Console: add partitions, or change settings; null restores a default',
    body: v.strictObject({
      topic,
      partitions: v.optional(int32),
      config: v.optional(v.record(v.string(), v.nullable(v.string())), {}),
    }),
    handle: (request) =>
      withOwnClient(request, async ({ admin }, call) => {
        const { topic: name, partitions, config } = request.body
        const deleted = Object.keys(config).filter((it) => config[it] === null)
        const changes = await changesOf('topic', wordsOf(config), deleted).catch(invalidConfig)
        await alterTopic(admin, name, { changes, partitions }, call)
        // A broker that shows the later change has the earlier change too.
        const last: MetadataChange =
          partitions === undefined
            ? { type: 'settings', resource: { type: 'topic', name }, changes }
            : { type: 'partitions', topic: name, count: partitions }
        if (partitions === undefined && changes.length === 0) return { done: true }
        return { done: true, ...(await warningsAfter(admin, last, request.signal)) }
      }),
  }),
  route({
    method: 'DELETE',
    path: '/v1/console/topics',
    summary: 'Console: delete a topic',
    query: v.strictObject({ topic }),
    handle: (request) =>
      withOwnClient(request, async ({ admin }, call) => {
        const name = request.query.topic
        const known = await admin
          .describeTopics([name], { ...call, offsets: false })
          .catch(unlessDeleted)
        await admin.deleteTopics([name], call)
        const change = { type: 'deleted', topic: name, id: known?.[0]?.id } as const
        return { done: true, ...(await warningsAfter(admin, change, request.signal)) }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/topic-names',
    summary: 'Console: the names of all topics but the internal ones',
    handle: (request) =>
      withConsoleClient(
        request,
        async ({ admin }, call): Promise<string[]> =>
          internalLast(await admin.listTopics(call)).map(({ name }) => name),
      ),
  }),
  route({
    method: 'GET',
    path: '/v1/console/topic-id',
    summary:
      "Console: a topic's id, which is new when the topic is created again, and where its logs start",
    query: v.object({ topic }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, call) => {
        const { topicId, places } = await findTopic(admin, request.query, call)
        const partial = { ...call, timeout: OFFSETS_MS, onUnavailable: () => {} }
        const starts = await admin.listOffsets(places, 'earliest', partial)
        return {
          topicId,
          starts: Object.fromEntries(starts.map((it) => [it.partition, it.offset])),
        }
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/topics/count',
    summary: 'Console: the number of records in topics, and in each of their partitions',
    body: v.strictObject({ topics: v.pipe(v.array(topic), v.maxLength(50)) }),
    handle: (request) =>
      withConsoleClient(
        request,
        ({ admin }, _call, partial): Promise<TopicCountView[]> =>
          admin.countRecords(request.body.topics, partial.values()),
      ),
  }),
  route({
    method: 'POST',
    path: '/v1/console/topics/empty',
    summary: 'Console: delete all records of a topic',
    body: v.strictObject({ topic }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, call) => {
        await trimTopics(admin, [request.body], call)
        return { done: true }
      }),
  }),
]

function wordsOf(config: Readonly<Record<string, string | null>>): string[] {
  return Object.entries(config).flatMap(([name, value]) =>
    value === null ? [] : `${name}=${value}`,
  )
}

/** With the code that the cluster has for such a setting. */
function invalidConfig(error: unknown): never {
  throw error instanceof ExplainedError
    ? new HttpError(400, 'INVALID_CONFIG', error.message)
    : error
}

/** The page reads the new state as soon as it has the response, and from any broker. */
async function warningsAfter(
  admin: Admin,
  change: MetadataChange,
  signal: AbortSignal,
): Promise<{ readonly warnings?: readonly string[] }> {
  const warnings: string[] = []
  await readBack(admin, change, { signal, warn: (text) => warnings.push(text) })
  return warnings.length > 0 ? { warnings } : {}
}
