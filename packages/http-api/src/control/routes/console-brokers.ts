// The console's routes for what fills the brokers' disks, for their settings, and for who may do what.

import type { Admin, CallOptions } from '@actorlog/client'
import type { BrokerSettingView, Page, SizesView } from '@actorlog/console'
import { isFound } from '@actorlog/console/name-search'
import { pageOf } from '@actorlog/console/paging'
import { sizesOf } from '@actorlog/operations/partitions'
import * as v from 'valibot'
import { type ClientContext, type Route, route } from '../route.ts'
import { pageNumber, withConsoleClient } from './console-route.ts'

const brokerId = v.pipe(
  v.string(),
  v.regex(/^\d{1,9}$/, 'expected the id of a broker'),
  v.transform(Number),
)

export const consoleBrokerRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'GET',
    path: '/v1/console/sizes',
    summary:
      'Console: the sizes of the brokers, and of the topics on all or on one `broker`, largest first',
    query: v.object({ broker: v.optional(brokerId) }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, _call, partial): Promise<SizesView> => {
        const { broker } = request.query
        const { brokers, topics } = await sizesOf(admin, partial.values())
        const listed =
          broker === undefined
            ? [...topics].map(([name, size]) => ({ name, ...size }))
            : [...(brokers.get(broker)?.topics ?? [])].map(([name, sizeBytes]) => ({
                name,
                sizeBytes,
              }))
        return {
          brokers: [...brokers].map(([id, { topics: _, ...size }]) => ({ id, ...size })),
          topics: listed.sort(
            (a, b) => (b.sizeBytes ?? -1) - (a.sizeBytes ?? -1) || (a.name < b.name ? -1 : 1),
          ),
        }
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/broker-settings',
    summary: "Console: a broker's settings",
    query: v.object({ broker: brokerId }),
    handle: (request) =>
      withConsoleClient(
        request,
        ({ admin }, call): Promise<BrokerSettingView[]> =>
          admin.describeConfigs({ type: 'broker', name: String(request.query.broker) }, call),
      ),
  }),
  listRoute('acls', (admin, call) => admin.listAcls({}, call)),
  listRoute('users', (admin, call) => admin.listUsers(call)),
  listRoute('quotas', (admin, call) => admin.listQuotas({}, call)),
]

function listRoute(
  name: string,
  list: (admin: Admin, call: CallOptions) => Promise<object[]>,
): Route<ClientContext> {
  return route({
    method: 'GET',
    path: `/v1/console/${name}`,
    summary: `Console: a page of the ${name} with a value that contains \`search\``,
    query: v.object({ search: v.optional(v.string(), ''), page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async ({ admin }, call): Promise<Page<object>> => {
        const { search, page } = request.query
        const rows = (await list(admin, call)).map((item) => ({ item, text: textOf(item) }))
        const found = rows.filter(({ text }) => isFound(text, search))
        return pageOf(
          found.sort((a, b) => (a.text < b.text ? -1 : 1)).map(({ item }) => item),
          page,
        )
      }),
  })
}

function textOf(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value ?? '').toLowerCase()
  return Object.values(value).map(textOf).join('\n')
}
