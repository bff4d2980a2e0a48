// The routes of the console as a whole: its files, the overview, the timeline and its export.

import type { Admin, CallOptions } from '@actorlog/client'
import type { TimelineView } from '@actorlog/console'
import { paramsText } from '@actorlog/console/faults'
import { consoleFile } from '../../console/files.ts'
import { scenarioText } from '../../console/scenario.ts'
import { looksInternal } from '../../console/topic-order.ts'
import { type ClientContext, type Route, route } from '../route.ts'
import { consoleActorRoutes } from './console-actors.ts'
import { consoleBrokerRoutes } from './console-brokers.ts'
import { consoleEntityRoutes } from './console-entities.ts'
import { consoleGroupRoutes } from './console-groups.ts'
import { consoleHistoryRoutes } from './console-history.ts'
import { consoleProcessorRoutes } from './console-processors.ts'
import { consoleRecordRoutes } from './console-records.ts'
import { consoleOf, refusalOf, withConsoleClient } from './console-route.ts'
import { consoleSchemaRoutes } from './console-schemas.ts'
import { consoleSignInRoutes } from './console-sign-in.ts'
import { consoleTopicRoutes } from './console-topics.ts'
import { consoleWorkflowRoutes } from './console-workflows.ts'

/** A simulation of more would take minutes. */
const SCENARIO = { topicsMax: 5, partitionsMax: 12 } as const

/** The routes that work for any Kafka cluster. */
export const consoleClientRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'GET',
    path: '/',
    summary: 'The console',
    isPublic: true,
    handle: (request) => fileOf(request, 'index.html'),
  }),
  route({
    method: 'GET',
    path: '/assets/:name',
    summary: 'A script, style sheet or icon of the console',
    isPublic: true,
    handle: (request) => fileOf(request, `assets/${request.params['name']}`),
  }),
  route({
    method: 'GET',
    path: '/v1/console/overview',
    summary: 'Console: brokers and throughput; measuring runs for 5 s after each request',
    async handle(request) {
      const session = await consoleOf(request).session()
      return await session.overview().catch((error: unknown) => {
        throw refusalOf(error)
      })
    },
  }),
  ...consoleRecordRoutes,
  ...consoleTopicRoutes,
  ...consoleBrokerRoutes,
  ...consoleSchemaRoutes,
  ...consoleGroupRoutes,
  ...consoleEntityRoutes,
  ...consoleProcessorRoutes,
  ...consoleWorkflowRoutes,
]

export const consoleRoutes: readonly Route[] = [
  ...consoleClientRoutes,
  ...consoleSignInRoutes,
  ...consoleHistoryRoutes,
  ...consoleActorRoutes,
  route({
    method: 'GET',
    path: '/v1/console/timeline',
    summary: 'Console: the latest events, and the time of produce requests',
    async handle(request): Promise<TimelineView> {
      const context = consoleOf(request)
      const { produceP99, produceMedian } = (await context.session()).traffic
      const events = context.history
        .list()
        .map(({ id, type, timestamp, text, note, detail: { state, params } }) => {
          const isFault = state === 'killed' || state === 'failed'
          const given = state === 'injected' && params ? paramsText(params) : ''
          const whole = given === '' ? text : `${text}, ${given}`
          return { id, type: isFault ? 'fault' : type, timestamp, text: whole, note }
        })
      return { events, latency: produceP99.list(), medianLatency: produceMedian.list() }
    },
  }),
  route({
    method: 'GET',
    path: '/v1/console/scenario',
    summary: 'Console: the faults so far, as the text of a scenario file',
    async handle(request) {
      const context = consoleOf(request)
      const { faultKind } = await import('@actorlog/chaos/faults')
      const actor = faultKind('crash-actor')?.params['actor']
      const session = await context.session()
      // The export matters most when the cluster is broken, so it settles for what was last seen.
      const ask = { timeout: 2_000 }
      const [listed, read] = await Promise.all([
        withConsoleClient(request, ({ admin }) => admin.listTopics(ask)).catch(
          () => session.topics,
        ),
        withConsoleClient(request, ({ admin }) => topicsOfGroups(admin, ask)).catch(() => []),
      ])
      const consumed = new Set([...read, ...session.groups.topics])
      const own = listed
        .filter(({ name }) => !looksInternal(name))
        .sort((a, b) => Number(consumed.has(b.name)) - Number(consumed.has(a.name)))
      const topics = await Promise.all(
        own.slice(0, SCENARIO.topicsMax).map(async ({ name, partitions, replicas }) => {
          const settings = await withConsoleClient(request, ({ admin }) =>
            admin.describeConfigs({ type: 'topic', name }, ask),
          ).catch(() => [])
          const minIsr = settings.find((it) => it.name === 'min.insync.replicas')?.value
          return {
            ...{ name, partitions: Math.min(partitions, SCENARIO.partitionsMax), replicas },
            ...(minIsr ? { config: { 'min.insync.replicas': minIsr } } : {}),
          }
        }),
      )
      const brokers = request.cluster.brokers.map(({ id }) => id)
      const cluster = {
        brokers,
        topics,
        omittedTopics: own.slice(SCENARIO.topicsMax).map(({ name }) => name),
        consumedTopics: [...consumed],
        actorKinds: actor?.type === 'choice' ? actor.of : [],
      }
      return { text: scenarioText(context.history.list(), cluster, Date.now()) }
    },
  }),
]

/** The topics that the groups with a coordinator have offsets in, or are assigned. */
async function topicsOfGroups(admin: Admin, call: CallOptions): Promise<string[]> {
  const partial = { ...call, onUnavailable: () => {} }
  const names = (await admin.listGroups(partial)).map(({ group }) => group)
  const groups = await admin.describeGroups(names, {
    ...partial,
    lag: 'offsets',
    onError: () => {},
  })
  return groups.flatMap(({ offsets }) => offsets.map(({ topic }) => topic))
}

function fileOf(request: ClientContext, name: string): Promise<Response> {
  consoleOf(request)
  return consoleFile(name)
}
