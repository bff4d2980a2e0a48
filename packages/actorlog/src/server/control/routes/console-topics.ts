// The console's routes for topics.

import type { ConfigChange } from '@actorlog/client'
import type {
  Page,
  PartitionView,
  SettingView,
  TopicCountView,
  TopicSummary,
} from '@actorlog/console'
import * as v from 'valibot'
import { partitionName } from '../../../library/partitions/partition-name.ts'
import { deleteRecords } from '../../../library/topics/deletions.ts'
import { availableOffsets, partitionsOf } from '../../console/offsets.ts'
import { pageOf } from '../../console/paging.ts'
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
        const unfenced = await session.unfencedBrokers()
        const all = await admin.listTopics({ ...call, internal: internal === 'true' })
        const shown = pageOf(
          all.filter(({ name }) => name.includes(search)),
          page,
        )
        const names = shown.items.map(({ name }) => name)
        const described = await admin.describeTopics(names, { ...call, offsets: false })
        const items = described.map(({ name, internal, partitions }) => ({
          name,
          internal,
          partitions: partitions.length,
          replicas: partitions[0]?.replicas.length ?? 0,
          underReplicated: partitions.filter((it) => it.isr.length < it.replicas.length).length,
          offline: partitions.filter(({ leader }) => leader < 0 || unfenced.includes(leader))
            .length,
          recordsPerSecond: session.traffic.rateOfTopic(name),
        }))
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
        const led = pageOf(described.flatMap(partitionsOf), query.page).items
        const [starts, ends] = await Promise.all([
          availableOffsets(admin, led, 'earliest', partial.values()),
          availableOffsets(admin, led, 'latest', partial.values()),
        ])
        const unfenced = await (await consoleOf(request).session()).unfencedBrokers()
        const items = shown.items.map((each) => {
          const leader = unfenced.includes(each.leader) ? -1 : each.leader
          const name = partitionName({ topic: query.topic, partition: each.partition })
          return {
            ...each,
            leader,
            logStartOffset: starts.get(name),
            highWatermark: ends.get(name),
          }
        })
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
      withOwnClient(request, ({ admin }, call) => admin.createTopics(request.body, call)),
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
        const changes = Object.entries(config).map(
          ([name, value]): ConfigChange =>
            value === null ? { name, operation: 'delete' } : { name, operation: 'set', value },
        )
        if (changes.length > 0) await admin.alterConfigs({ type: 'topic', name }, changes, call)
        if (partitions !== undefined) await admin.createPartitions(name, partitions, call)
        return { done: true }
      }),
  }),
  route({
    method: 'DELETE',
    path: '/v1/console/topics',
    summary: 'Console: delete a topic',
    query: v.strictObject({ topic }),
    handle: (request) =>
      withOwnClient(request, async ({ admin }, call) => {
        await admin.deleteTopics([request.query.topic], call)
        return { done: true }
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
          (await admin.listTopics(call)).map(({ name }) => name),
      ),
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
        const described = await admin.describeTopics([request.body.topic], {
          ...call,
          offsets: false,
        })
        const partitions = described.flatMap(partitionsOf)
        const dead = partitions.find(({ leader }) => leader < 0)
        if (dead !== undefined)
          throw new HttpError(
            503,
            'LEADER_NOT_AVAILABLE',
            `${partitionName(dead)} has no leader: nothing was deleted`,
          )
        await deleteRecords(
          admin,
          partitions.map(({ topic, partition }) => ({ topic, partition })),
          call,
        )
        return { done: true }
      }),
  }),
]
