// The console's routes for entities. They load their package at the first request, so that a cluster starts without it.

import type { Client } from '@actorlog/client'
import type {
  EntityFailuresView,
  EntityKindSummary,
  EntityKindView,
  EntityView,
  Page,
} from '@actorlog/console'
import { pageOf } from '@actorlog/console/paging'
import type { EntityIdPage, EntityKindDescription } from '@actorlog/streams'
import * as v from 'valibot'
import {
  callText,
  cutOff,
  ownersOf,
  scheduleText,
  valueText,
} from '../../../library/operations/entity-values.ts'
import type { PartialAnswer } from '../../../library/operations/unavailable.ts'
import { HttpError } from '../http-error.ts'
import { type ClientContext, type Route, route } from '../route.ts'
import { offsetText, pageNumber, withConsoleClient } from './console-route.ts'

const KINDS_PER_PAGE = 25
const FAILURES_PER_PAGE = 25
const IDS_PER_PAGE = 50
const TIMERS_MAX = 100
const STATE_LENGTH_MAX = 100_000
const ARGUMENTS_LENGTH_MAX = 200

export const consoleEntityRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'GET',
    path: '/v1/console/entity-kinds',
    summary: 'Console: a page of the kinds of entities',
    query: v.object({ page: pageNumber }),
    handle: (request) =>
      withConsoleClient(
        request,
        async (client, call, partial): Promise<Page<EntityKindSummary>> => {
          const { listEntityKinds } = await import('@actorlog/streams')
          const shown = pageOf(
            await listEntityKinds(client, call),
            request.query.page,
            KINDS_PER_PAGE,
          )
          const kinds = shown.items.map((name) => describeKind(client, name, partial))
          return { ...shown, items: (await Promise.all(kinds)).map(summaryOf) }
        },
      ),
  }),
  route({
    method: 'GET',
    path: '/v1/console/entity-kind',
    summary: 'Console: a kind of entity, and a page of its partitions',
    query: v.object({ kind: v.string(), page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async (client, _call, partial): Promise<EntityKindView> => {
        const kind = await describeKind(client, request.query.kind, partial)
        return { summary: summaryOf(kind), partitions: pageOf(kind.partitions, request.query.page) }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/entity',
    summary: "Console: an entity's committed state and timers",
    query: v.object({ kind: v.string(), id: v.string() }),
    handle: (request) =>
      withConsoleClient(request, async (client, call): Promise<EntityView> => {
        const { readEntity } = await import('@actorlog/streams')
        const { kind, id } = request.query
        const readAt = client.doors.clock.timestamp()
        const { state, timers, ...entity } = await readEntity(client, kind, id, call)
        return {
          ...entity,
          state: state === undefined ? undefined : cutOff(valueText(state), STATE_LENGTH_MAX),
          readAt,
          timerCount: timers.length,
          timers: timers.slice(0, TIMERS_MAX).map(({ args, ...timer }) => {
            const texts = args.map((it) => valueText(it, { isOneLine: true }))
            const schedule = scheduleText(timer)
            return { ...timer, schedule, args: cutOff(texts.join(', '), ARGUMENTS_LENGTH_MAX) }
          }),
        }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/entity-ids',
    summary: 'Console: a page of the ids of a kind',
    query: v.object({
      kind: v.string(),
      prefix: v.optional(v.string()),
      after: v.optional(v.string()),
    }),
    handle: (request) =>
      withConsoleClient(request, async (client, _call, partial): Promise<EntityIdPage> => {
        const { listEntityIds } = await import('@actorlog/streams')
        const { kind, prefix, after } = request.query
        return await listEntityIds(client, kind, {
          ...partial.items(),
          prefix,
          after,
          limit: IDS_PER_PAGE,
        })
      }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/entity/delete',
    summary: 'Console: delete an entity',
    body: v.strictObject({ kind: v.string(), id: v.string() }),
    handle: (request) =>
      withConsoleClient(request, async (client, call) => {
        const { deleteEntity } = await import('@actorlog/streams')
        const { knownEntity } = await import('../../../library/operations/known-entity.ts')
        await knownEntity(client, request.body.kind, request.body.id, call)
        const { isAnswered } = await deleteEntity(client, request.body.kind, request.body.id, call)
        return { done: isAnswered }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/entity-failures',
    summary: "Console: a page of a kind's dead letters and blocked messages",
    query: v.object({ kind: v.string(), page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async (client, _call, partial): Promise<EntityFailuresView> => {
        const { listEntityFailures } = await import('@actorlog/streams')
        const { kind, page } = request.query
        const limit = FAILURES_PER_PAGE
        const call = partial.items()
        let isKnown = true
        const onUnavailable = (error: Error): void => {
          isKnown = false
          call.onUnavailable(error)
        }
        const read = (at: number) =>
          listEntityFailures(client, kind, { ...call, onUnavailable, from: at * limit, limit })
        let found = await read(page)
        const total = found.blockedCount + found.deadLetterCount
        // The last page may have been dealt with.
        if (total > 0 && total <= page * limit) found = await read(Math.ceil(total / limit) - 1)
        const items = [
          ...found.blocked.map((it) => ({ ...it, call: callText(it) })),
          ...found.deadLetters.map(({ at, offset, args, ...it }) => ({
            ...it,
            status: 'dead' as const,
            offset: `${offset}`,
            since: at,
            call: callText({ ...it, args }, ARGUMENTS_LENGTH_MAX),
          })),
        ]
        return {
          deadLetters: isKnown ? found.deadLetterCount : null,
          blocked: isKnown ? found.blockedCount : null,
          failures: { items: items.slice(0, limit), total, pageSize: limit },
        }
      }),
  }),
  settleRoute('retry'),
  settleRoute('skip'),
]

function settleRoute(verb: 'retry' | 'skip'): Route<ClientContext> {
  const kind = v.string()
  return route({
    method: 'POST',
    path: `/v1/console/entity-failures/${verb}`,
    summary: `Console: ${verb} a dead letter, a blocked message, or all of a kind`,
    body: v.union([
      v.strictObject({ kind, all: v.literal(true) }),
      v.strictObject({ kind, id: v.string(), offset: offsetText }),
      v.strictObject({ kind, id: v.string(), sequence: v.pipe(v.number(), v.safeInteger()) }),
    ]),
    handle: (request) =>
      withConsoleClient(request, async (client, call) => {
        const { settleEntityFailures } = await import('@actorlog/streams')
        const { body } = request
        const choice = {
          id: 'id' in body ? body.id : undefined,
          offsets: 'offset' in body ? [body.offset] : undefined,
          blocked: 'sequence' in body ? body.sequence : undefined,
        }
        const settled = await settleEntityFailures(client, body.kind, verb, choice, call)
        if (settled.deadLetters + settled.blocked > 0) return settled
        const why =
          'all' in body ? `there is nothing to ${verb}` : 'the message was dealt with already'
        throw new HttpError(404, 'NO_SUCH_DEAD_LETTER', why)
      }),
  })
}

/** Its dead letters are those that are left, not all that there have been. */
async function describeKind(
  client: Client,
  name: string,
  partial: PartialAnswer,
): Promise<EntityKindDescription> {
  const { countDeadLetters, describeEntityKind } = await import('@actorlog/streams')
  const [kind, left] = await Promise.all([
    describeEntityKind(client, name, partial.values()),
    countDeadLetters(client, name, partial.values()),
  ])
  return {
    ...kind,
    deadLetters: left?.reduce((sum, it) => sum + it, 0) ?? null,
    partitions: kind.partitions.map((it) => ({ ...it, deadLetters: left?.[it.partition] ?? null })),
  }
}

function summaryOf(kind: EntityKindDescription): EntityKindSummary {
  const owners = ownersOf(kind)
  const unowned = owners === null ? null : kind.partitions.filter(({ owner }) => !owner).length
  return { ...kind, partitions: kind.partitions.length, owners, unowned }
}
