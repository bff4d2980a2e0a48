// The console's routes for processors. Like those for entities, they load their package at the first request.

import type { Page, ProcessorKeyView, ProcessorSummary, ProcessorView } from '@actorlog/console'
import { pageOf } from '@actorlog/console/paging'
import type { WholeProcessor } from '@actorlog/operations/programs'
import * as v from 'valibot'
import { type ClientContext, type Route, route } from '../route.ts'
import { failureRoutes } from './console-failures.ts'
import { ofProgram, ownershipOf, storedView } from './console-programs.ts'
import { numberText, pageNumber, withConsoleClient } from './console-route.ts'

const PROCESSORS_PER_PAGE = 25

export const consoleProcessorRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'GET',
    path: '/v1/console/processors',
    summary: 'Console: a page of the processors',
    query: v.object({ page: pageNumber }),
    handle: (request) =>
      withConsoleClient(
        request,
        async (client, _call, partial): Promise<Page<ProcessorSummary>> => {
          const { listProcessors } = await import('@actorlog/stateful-system')
          const { describeWhole } = await import('@actorlog/operations/programs')
          const names = await listProcessors(client, partial.items())
          const shown = pageOf(names, request.query.page, PROCESSORS_PER_PAGE)
          const all = shown.items.map((name) => describeWhole(client, name, partial))
          return { ...shown, items: (await Promise.all(all)).map(summaryOf) }
        },
      ),
  }),
  route({
    method: 'GET',
    path: '/v1/console/processor',
    summary: 'Console: a processor, and a page of its partitions',
    query: v.object({ name: v.string(), page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async (client, _call, partial): Promise<ProcessorView> => {
        const { describeWhole } = await import('@actorlog/operations/programs')
        const { name, page } = request.query
        const found = await ofProgram('processor', client, name, () =>
          describeWhole(client, name, partial),
        )
        return { summary: summaryOf(found), partitions: pageOf(found.partitions, page) }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/processor-key',
    summary: "Console: the committed state and timers of a processor's key",
    query: v.object({ name: v.string(), key: v.string(), partition: v.optional(numberText) }),
    handle: (request) =>
      withConsoleClient(request, async (client, call): Promise<ProcessorKeyView> => {
        const { readProcessorKey } = await import('@actorlog/stateful-system')
        const readAt = client.doors.clock.timestamp()
        const { name, key, partition: only } = request.query
        const found = await readProcessorKey(client, name, key, { ...call, partition: only })
        const { partition, blocked } = found ?? {}
        const stored = storedView(found ?? { state: undefined, timers: [] })
        return { ...stored, partition, blocked, readAt }
      }),
  }),
  ...failureRoutes('processor'),
]

function summaryOf(processor: WholeProcessor): ProcessorSummary {
  return { ...processor, ...ownershipOf(processor) }
}
