// The routes of a system's page. They only read.

import type { Client } from '@actorlog/client'
import type { StoredView } from '@actorlog/console'
import type { ActorColumn, InspectOptions, SystemView } from '@actorlog/runtime/actors'
import type { StatefulSystem } from '@actorlog/stateful-system'
import * as v from 'valibot'
import { consoleFile } from '../console/files.ts'
import { HttpError } from '../control/http-error.ts'
import { type Route, route } from '../control/route.ts'
import { storedView } from '../control/routes/console-programs.ts'
import { numberText, refusalOf } from '../control/routes/console-route.ts'
import type { SystemSampler } from './sampler.ts'

/** What a route can reach. */
export interface SystemContext {
  readonly system: StatefulSystem
  /** As `system.inspect()`, without the questions to the brokers. */
  readonly inspectActors: (options: InspectOptions) => Promise<SystemView>
  /** Rejects if the system has no cluster. */
  readonly client: () => Promise<Client>
  readonly sampler: SystemSampler
}

/** Each reading of a search asks all threads. */
const SLASHES_MAX = 3

/** `inspect` checks the values. An empty `parent` chooses the actors without one. */
const options = v.strictObject({
  top: v.exactOptional(numberText),
  by: v.exactOptional(v.custom<ActorColumn>((it) => typeof it === 'string')),
  name: v.exactOptional(v.string()),
  id: v.exactOptional(v.string()),
  worker: v.exactOptional(numberText),
  parent: v.exactOptional(
    v.pipe(
      v.string(),
      v.transform((key) => key || null),
    ),
  ),
})

export const systemRoutes: readonly Route<SystemContext>[] = [
  route({
    method: 'GET',
    path: '/',
    summary: "The system's page",
    isPublic: true,
    handle: () => consoleFile('system.html'),
  }),
  route({
    method: 'GET',
    path: '/assets/:name',
    summary: 'A script, style sheet or icon of the page',
    isPublic: true,
    handle: ({ params }) => consoleFile(`assets/${params['name']}`),
  }),
  route({
    method: 'GET',
    path: '/v1/system',
    summary: 'The result of system.inspect()',
    query: options,
    handle: ({ system, query }) => system.inspect(query).catch(refuse),
  }),
  route({
    method: 'GET',
    path: '/v1/system/actors',
    summary: 'Only its top actors; `search` is an id, a name, or NAME/ID',
    query: v.strictObject({ ...options.entries, search: v.exactOptional(v.string()) }),
    async handle({ inspectActors, query: { search, ...query } }) {
      for (const choice of search === undefined ? [{}] : readingsOf(search)) {
        const { actors } = await inspectActors({ ...query, ...choice }).catch(refuse)
        if (actors.length > 0) return { actors }
      }
      return { actors: [] }
    },
  }),
  route({
    method: 'GET',
    path: '/v1/system/actor',
    summary: 'The result of system.inspectActor()',
    query: v.strictObject({ key: v.string(), state: v.optional(v.picklist(['true', 'false'])) }),
    async handle({ system, query }) {
      const actor = await system.inspectActor(query.key, { state: query.state === 'true' })
      if (actor !== undefined) return actor
      throw new HttpError(404, 'ACTOR_DEAD', 'the actor has stopped, or its thread cannot be read')
    },
  }),
  route({
    method: 'GET',
    path: '/v1/system/stored',
    summary: "The committed state and timers of an entity, a processor's key or a run",
    query: v.strictObject({
      kind: v.picklist(['entity', 'processor', 'workflow']),
      name: v.string(),
      id: v.string(),
    }),
    handle: ({ client, query, signal }) =>
      client()
        .then((it) => readStored(it, query, signal))
        .catch(refuse),
  }),
  route({
    method: 'GET',
    path: '/v1/system/charts',
    summary: 'The samples of the last minutes',
    handle: ({ sampler }) => sampler.charts,
  }),
]

async function readStored(
  client: Client,
  { kind, name, id }: { readonly kind: string; readonly name: string; readonly id: string },
  signal: AbortSignal,
): Promise<StoredView> {
  const { readEntity, readProcessorKey, readWorkflowRun } = await import(
    '@actorlog/stateful-system'
  )
  if (kind === 'workflow') {
    const { status, input, result, error } = await readWorkflowRun(client, name, id, { signal })
    return storedView({ state: { status, input, result, error }, timers: [] })
  }
  const stored =
    kind === 'processor'
      ? await readProcessorKey(client, name, id, { signal })
      : await readEntity(client, name, id, { signal })
  return storedView(stored ?? { state: undefined, timers: [] })
}

/** The likeliest first. An id may have a slash itself, and so may a name. */
function readingsOf(search: string): InspectOptions[] {
  const slashes = [...search.matchAll(/\//g)].slice(0, SLASHES_MAX)
  const labels = slashes.map(({ index }) => ({
    name: search.slice(0, index),
    id: search.slice(index + 1),
  }))
  return [...labels, { id: search }, { name: search }]
}

function refuse(error: unknown): never {
  throw refusalOf(error)
}
