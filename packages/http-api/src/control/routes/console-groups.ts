// The console's routes for groups and open transactions.

import type { Client, PartialOptions, PartitionPosition, TopicPartition } from '@actorlog/client'
import type {
  BlockedView,
  GroupSummary,
  GroupView,
  Page,
  SeekView,
  TopicGroupsView,
  TransactionView,
} from '@actorlog/console'
import { isFound } from '@actorlog/console/name-search'
import { pageOf } from '@actorlog/console/paging'
import { partitionName, Unavailable } from '@actorlog/operations'
import {
  blockedText,
  blockedWork,
  type Chosen,
  expectOwnOffsets,
  type Goal,
  groupLagFields,
  possibleGroups,
  readersOf,
  seekGroup,
  WHOLE_LAG,
} from '@actorlog/operations/groups'
import { wrongTimeUnit } from '@actorlog/operations/records'
import { deleteGroup } from '@actorlog/operations/topics'
import * as v from 'valibot'
import { deadLettersOf } from '../dead-letter-view.ts'
import { HttpError } from '../http-error.ts'
import { type ClientContext, type Route, route } from '../route.ts'
import {
  consoleOf,
  int32,
  offsetText,
  pageNumber,
  position,
  topicName,
  withConsoleClient,
} from './console-route.ts'

const GROUPS_PER_PAGE = 25
const MEMBERS_MAX = 100
const WARNINGS_MAX = 3
const NAMED_PARTITIONS_MAX = 24

export const consoleGroupRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'GET',
    path: '/v1/console/groups',
    summary: 'Console: a page of the groups whose ids contain `search`',
    query: v.object({ search: v.optional(v.string(), ''), page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async (client, _call, partial): Promise<Page<GroupSummary>> => {
        const { admin } = client
        const { search, page } = request.query
        const all = (await admin.listGroups(partial.items())).filter(({ group }) =>
          isFound(group, search),
        )
        const shown = pageOf(all, page, GROUPS_PER_PAGE)
        const names = shown.items.map(({ group }) => group)
        // A group that cannot be described is shown without members and lag.
        const options = { ...partial.values(), ...WHOLE_LAG, timeout: 6_000, onError: () => {} }
        const [described, blocked] = await Promise.all([
          admin.describeGroups(names, options).catch(() => []),
          blockedViews(client, names, partial.values()),
        ])
        const items = shown.items.map(({ group, type, state }, at) => {
          const it = described.find((each) => each.group === group)
          return {
            group,
            type,
            state,
            members: it?.members.length,
            blocked: blocked[at],
            ...(it ? groupLagFields(it) : { lag: undefined }),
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
      withConsoleClient(request, async (client, call, partial): Promise<GroupView> => {
        const { admin } = client
        const { group, page } = request.query
        const [described] = await admin.describeGroups([group], {
          ...partial.values(),
          ...WHOLE_LAG,
        })
        if (described === undefined) throw new HttpError(404, 'UNKNOWN_GROUP', 'unknown group')
        const { type, state, coordinator, members, offsets } = described
        const history = (await consoleOf(request).session()).groups.view(group)
        return {
          ...{ type, state, coordinator, memberCount: members.length },
          ...groupLagFields(described),
          blocked: await blockedView(client, group, partial.values()),
          topics: [...new Set(offsets.map(({ topic }) => topic))],
          uncommitted: offsets.filter(({ committed }) => committed === undefined).length,
          members: members
            .slice(0, MEMBERS_MAX)
            .map((member) => ({ ...member, assignment: partitionsText(member.assignment) })),
          offsets: pageOf(offsets, page),
          lagRecords: history?.records.list() ?? [],
          lagSeconds: history?.seconds.list() ?? [],
          deadLetters: type === 'share' ? await deadLettersOf(admin, group, call) : undefined,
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
      withConsoleClient(request, async (client, _call, partial): Promise<TopicGroupsView> => {
        const unknown = new Unavailable()
        const items = () => ({ ...partial.items(), onUnavailable: unknown.add })
        const readers = await readersOf(client.admin, request.query.topic, { ...partial, items })
        const shown = pageOf(readers, request.query.page, GROUPS_PER_PAGE)
        const names = shown.items.map(({ group }) => group)
        const blocked = await blockedViews(client, names, partial.values())
        const groups = {
          ...shown,
          items: shown.items.map((it, at) => ({ ...it, blocked: blocked[at] })),
        }
        return { groups, unknown: unknown.text ?? '' }
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/group/seek',
    summary: 'Console: reset the offsets of a group without members; `dryRun` only shows the moves',
    bodyBytesMax: 2 * 1024 * 1024,
    body: v.strictObject({
      group: v.string(),
      topic: v.optional(v.string()),
      partitions: v.optional(v.pipe(v.array(int32), v.nonEmpty())),
      to: v.union([
        v.picklist(['earliest', 'latest']),
        position,
        v.strictObject({ shift: v.pipe(v.number(), v.safeInteger()) }),
        v.strictObject({
          offsets: v.array(
            v.strictObject({ topic: topicName, partition: int32, offset: offsetText }),
          ),
        }),
      ]),
      /** Also those of `topic` in which the group has no offset, as with `group seek --topics`. */
      allPartitions: v.optional(v.boolean()),
      dryRun: v.optional(v.boolean(), false),
    }),
    handle: (request) =>
      withConsoleClient(request, async (client, call, partial): Promise<SeekView> => {
        const { admin } = client
        const { group, topic, partitions: only, allPartitions, to, dryRun } = request.body
        const goal = goalOf(to)
        // A mistyped group is not created.
        const [known] = await admin.describeGroups([group], {
          ...call,
          lag: 'offsets',
          onUnavailable: () => {},
        })
        let chosen: Chosen | undefined =
          topic === undefined ? undefined : new Map([[topic, undefined]])
        if (goal.kind === 'listed') chosen = chosenOf(goal.offsets)
        else if (!allPartitions && only === undefined)
          chosen = chosenOf(known?.offsets.filter((it) => it.topic === (topic ?? it.topic)) ?? [])
        await expectOwnOffsets(client, group, chosen?.size ? chosen.keys() : undefined, call)
        if (chosen?.size === 0 && known?.members.length === 0)
          throw new HttpError(404, 'UNKNOWN_TOPIC_OR_PARTITION', 'the group has no such offsets')
        const warnings: string[] = []
        const moves = await seekGroup(
          admin,
          { group, goal, chosen, only, executes: !dryRun },
          { timeout: call.timeout, partial, warn: (it) => warnings.push(it) },
        )
        const more = warnings.splice(WARNINGS_MAX).length
        if (more > 0) warnings.push(`likewise in ${more} more`)
        return { partitions: moves.length, moves, warnings }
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

/** One list of the topics spares a look-up for each group that is no program's. */
async function blockedViews(
  client: Client,
  groups: readonly string[],
  call: PartialOptions,
): Promise<(BlockedView | undefined)[]> {
  const possible = new Set(await possibleGroups(client))
  return await Promise.all(
    groups.map((group) => (possible.has(group) ? blockedView(client, group, call) : undefined)),
  )
}

async function blockedView(
  client: Client,
  group: string,
  call: PartialOptions,
): Promise<BlockedView | undefined> {
  const work = await blockedWork(client, group, call)
  const text = work && blockedText(work)
  if (work === undefined || text === undefined) return undefined
  const { type, name } = work.program
  return { type, name, count: work.blockedKeys, text }
}

function goalOf(
  to:
    | 'earliest'
    | 'latest'
    | { offset: bigint }
    | { timestamp: number }
    | { shift: number }
    | { offsets: PartitionPosition[] },
): Goal {
  if (typeof to === 'string') return { kind: 'place', at: to }
  if ('offset' in to) return { kind: 'offset', by: to.offset }
  if ('offsets' in to) return { kind: 'listed', ...to }
  if ('shift' in to) return { kind: 'shift', by: BigInt(to.shift) }
  const fault = wrongTimeUnit(`${to.timestamp}`)
  if (fault) throw new HttpError(400, 'INVALID_ARGUMENT', fault)
  return { kind: 'place', at: new Date(to.timestamp) }
}

function chosenOf(places: readonly TopicPartition[]): Chosen {
  const chosen = new Map(places.map(({ topic }): [string, number[]] => [topic, []]))
  for (const { topic, partition } of places) chosen.get(topic)?.push(partition)
  return chosen
}

function partitionsText(partitions: readonly TopicPartition[]): string {
  const named = partitions.slice(0, NAMED_PARTITIONS_MAX).map(partitionName).join(', ')
  const more = partitions.length - NAMED_PARTITIONS_MAX
  return more > 0 ? `${named} and ${more} more` : named
}
