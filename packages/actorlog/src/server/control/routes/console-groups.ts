// The console's routes for groups and open transactions.

import type { TopicPartition } from '@actorlog/client'
import type {
  GroupSummary,
  GroupView,
  Page,
  TopicGroupsView,
  TransactionView,
} from '@actorlog/console'
import * as v from 'valibot'
import { Unavailable } from '../../../library/operations/unavailable.ts'
import { partitionName } from '../../../library/partitions/partition-name.ts'
import { larger, smaller } from '../../../library/records/read-bounds.ts'
import { wrongTimeUnit } from '../../../library/records/time-unit.ts'
import { deleteGroup } from '../../../library/topics/deletions.ts'
import { readersOf } from '../../../library/topics/topic-readers.ts'
import { pageOf } from '../../console/paging.ts'
import { HttpError } from '../http-error.ts'
import { type ClientContext, type Route, route } from '../route.ts'
import { consoleOf, pageNumber, position, topicName, withConsoleClient } from './console-route.ts'

const GROUPS_PER_PAGE = 25
const MEMBERS_MAX = 100
const NAMED_PARTITIONS_MAX = 24

export const consoleGroupRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'GET',
    path: '/v1/console/groups',
    summary: 'Console: a page of the groups whose ids contain `search`',
    query: v.object({ search: v.optional(v.string(), ''), page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, _call, partial): Promise<Page<GroupSummary>> => {
        const { search, page } = request.query
        const all = (await admin.listGroups(partial.items())).filter(({ group }) =>
          group.includes(search),
        )
        const shown = pageOf(all, page, GROUPS_PER_PAGE)
        const names = shown.items.map(({ group }) => group)
        // A group that cannot be described is shown without members and lag.
        const options = { ...partial.values(), timeout: 6_000, onError: () => {} }
        const described = await admin.describeGroups(names, options).catch(() => [])
        const items = shown.items.map(({ group, type, state }) => {
          const it = described.find((each) => each.group === group)
          return {
            group,
            type,
            state,
            members: it?.members.length,
            lag: it?.isLagPartial ? null : it?.lag,
          }
        })
        return { ...shown, items }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/group',
    summary: "Console: a group's members, a page of its offsets, and its lag over time",
    query: v.object({ group: v.string(), page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, _call, partial): Promise<GroupView> => {
        const { group, page } = request.query
        const [described] = await admin.describeGroups([group], partial.values())
        if (described === undefined) throw new HttpError(404, 'UNKNOWN_GROUP', 'unknown group')
        const { type, state, coordinator, members, offsets } = described
        const lag = described.isLagPartial ? null : described.lag
        const history = (await consoleOf(request).session()).groups.view(group)
        return {
          ...{ type, state, coordinator, lag, memberCount: members.length },
          members: members
            .slice(0, MEMBERS_MAX)
            .map((member) => ({ ...member, assignment: partitionsText(member.assignment) })),
          offsets: pageOf(offsets, page),
          lagRecords: history?.records.list() ?? [],
          lagSeconds: history?.seconds.list() ?? [],
        }
      }),
  }),
  route({
    method: 'DELETE',
    path: '/v1/console/group',
    summary: 'Console: delete a group without members, and its offsets',
    query: v.strictObject({ group: v.string() }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, call) => {
        await deleteGroup(admin, request.query.group, call)
        return { done: true }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/topic-groups',
    summary: 'Console: a page of the groups that read a topic, with their lag in it',
    query: v.object({ topic: topicName, page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, _call, partial): Promise<TopicGroupsView> => {
        const unknown = new Unavailable()
        const items = () => ({ ...partial.items(), onUnavailable: unknown.add })
        const readers = await readersOf(admin, request.query.topic, { ...partial, items })
        const groups = pageOf(readers, request.query.page, GROUPS_PER_PAGE)
        return { groups, unknown: unknown.text ?? '' }
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/group/seek',
    summary: 'Console: reset the offsets of a group without members',
    body: v.strictObject({
      group: v.string(),
      topic: v.optional(v.string()),
      to: v.union([v.picklist(['earliest', 'latest']), position]),
    }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, call) => {
        const { group, topic, to } = request.body
        const fault =
          typeof to === 'object' && 'timestamp' in to && wrongTimeUnit(`${to.timestamp}`)
        if (fault) throw new HttpError(400, 'INVALID_ARGUMENT', fault)
        const [described] = await admin.describeGroups([group], {
          ...call,
          lag: 'offsets',
          onUnavailable: () => {},
        })
        if (described !== undefined && described.members.length > 0)
          throw new HttpError(409, 'NON_EMPTY_GROUP', 'the group has members', 'stop them first')
        const partitions = (described?.offsets ?? []).filter(
          (it) => it.topic === (topic ?? it.topic),
        )
        if (partitions.length === 0)
          throw new HttpError(404, 'UNKNOWN_TOPIC_OR_PARTITION', 'the group has no such offsets')
        const isOffset = typeof to === 'object' && 'offset' in to
        const at = typeof to === 'string' ? to : isOffset ? 'earliest' : new Date(to.timestamp)
        const [found, latest] = await Promise.all([
          admin.listOffsets(partitions, at, call),
          admin.listOffsets(partitions, 'latest', call),
        ])
        const ends = new Map(latest.map((each) => [partitionName(each), each.offset]))
        const offsets = found.map((each) => {
          const end = ends.get(partitionName(each)) ?? 0n
          const first = each.offset ?? end
          const wanted = isOffset ? larger(to.offset, first) : first
          return {
            topic: each.topic,
            partition: each.partition,
            offset: smaller(wanted, end),
          }
        })
        if (described?.type === 'share') await admin.alterShareGroupOffsets(group, offsets, call)
        else await admin.alterGroupOffsets(group, offsets, call)
        return { partitions: offsets.length }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/transactions',
    summary: 'Console: a page of the open transactions',
    query: v.object({ page: pageNumber }),
    handle: (request) =>
      withConsoleClient(
        request,
        async ({ admin }, call, partial): Promise<Page<TransactionView>> => {
          const states = ['Ongoing', 'PrepareCommit', 'PrepareAbort']
          const shown = pageOf(
            await admin.listTransactions({ ...partial.items(), states }),
            request.query.page,
          )
          const ids = shown.items.map(({ transactionalId }) => transactionalId)
          const items = (await admin.describeTransactions(ids, call)).map((each) => ({
            ...each,
            startedAt: each.startedAt?.getTime(),
            partitions: partitionsText(each.partitions),
          }))
          return { ...shown, items }
        },
      ),
  }),
]

function partitionsText(partitions: readonly TopicPartition[]): string {
  const named = partitions.slice(0, NAMED_PARTITIONS_MAX).map(partitionName).join(', ')
  const more = partitions.length - NAMED_PARTITIONS_MAX
  return more > 0 ? `${named} and ${more} more` : named
}
