// The console's routes for entities. They load their package at the first request, so that a cluster starts without it.

import type { Client } from '@actorlog/client'
import type { EntityKindSummary, EntityKindView, EntityView, Page } from '@actorlog/console'
import { pageOf } from '@actorlog/console/paging'
import type { PartialAnswer } from '@actorlog/operations'
import type { EntityIdPage, EntityKindDescription } from '@actorlog/stateful-system'
import * as v from 'valibot'
import { type ClientContext, type Route, route } from '../route.ts'
import { failureRoutes } from './console-failures.ts'
import { ofProgram, ownershipOf, storedView } from './console-programs.ts'
import { pageNumber, withConsoleClient } from './console-route.ts'

const KINDS_PER_PAGE = 25
const IDS_PER_PAGE = 50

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
          const { listEntityKinds } = await import('@actorlog/stateful-system')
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
        const name = request.query.kind
        const kind = await ofProgram('entity', client, name, () =>
          describeKind(client, name, partial),
        )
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
        const { readEntity } = await import('@actorlog/stateful-system')
        const { kind, id } = request.query
        const readAt = client.doors.clock.timestamp()
        const entity = await readEntity(client, kind, id, call)
        return { ...entity, ...storedView(entity), readAt }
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
        const { listEntityIds } = await import('@actorlog/stateful-system')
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
        const { deleteEntity } = await import('@actorlog/stateful-system')
        const { knownEntity } = await import('@actorlog/operations/programs')
        await knownEntity(client, request.body.kind, request.body.id, call)
        const { isAnswered } = await deleteEntity(client, request.body.kind, request.body.id, call)
        return { done: isAnswered }
      }),
  }),
  ...failureRoutes('entity'),
]

/** Its dead letters are those that are left, not all that there have been. */
async function describeKind(
  client: Client,
  name: string,
  partial: PartialAnswer,
): Promise<EntityKindDescription> {
  const { describeEntityKind, entityFailures } = await import('@actorlog/stateful-system')
  const [kind, left] = await Promise.all([
    describeEntityKind(client, name, partial.values()),
    entityFailures.countDeadLetters(client, name, partial.values()),
  ])
  return {
    ...kind,
    deadLetters: left?.reduce((sum, it) => sum + it, 0) ?? null,
    partitions: kind.partitions.map((it) => ({ ...it, deadLetters: left?.[it.partition] ?? null })),
  }
}

function summaryOf(kind: EntityKindDescription): EntityKindSummary {
  return { ...kind, ...ownershipOf(kind) }
}
