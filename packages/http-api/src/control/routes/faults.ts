// The routes that inject, list and heal faults.

import { type Fault, type Faults, faultsOf, infoOf } from '@actorlog/fault-injector'
import * as v from 'valibot'
import { HttpError } from '../http-error.ts'
import { type Route, route } from '../route.ts'
import { chaosVerbs, performVerb } from '../verbs.ts'

const fields = v.record(v.string(), v.unknown())
const textOrNumber = v.union([v.string(), v.number()])

const fault = v.object({
  id: v.string(),
  kind: v.string(),
  target: v.string(),
  params: fields,
  fired: v.number(),
  places: v.array(v.string()),
  isActive: v.boolean(),
})
const faultList = v.object({ faults: v.array(fault) })

export const faultRoutes: readonly Route[] = [
  route({
    method: 'GET',
    path: '/v1/fault-kinds',
    summary: 'All kinds of faults, their parameters, and where they work',
    response: v.object({
      kinds: v.array(
        v.object({
          kind: v.string(),
          family: v.string(),
          summary: v.string(),
          aims: v.string(),
          worksIn: v.array(v.picklist(['live', 'simulation'])),
          reason: v.optional(v.string()),
          params: fields,
        }),
      ),
    }),
    handle: async () => ({
      kinds: (await import('@actorlog/fault-injector/catalogue')).catalogue(),
    }),
  }),
  route({
    method: 'POST',
    path: '/v1/faults',
    summary: 'Inject a fault, written as in a scenario file; responds when it is in effect',
    body: v.strictObject({
      kind: v.string(),
      target: v.optional(v.union([v.string(), fields])),
      params: v.optional(fields),
      for: v.optional(textOrNumber),
      times: v.optional(v.number()),
      seed: v.optional(textOrNumber),
    }),
    response: fault,
    handle: async (request) => infoOf(await faultsOf(request.cluster).inject(request.body)),
  }),
  route({
    method: 'GET',
    path: '/v1/faults',
    summary: 'The active faults',
    response: faultList,
    handle: (request) => ({ faults: faultsOf(request.cluster).list().map(infoOf) }),
  }),
  route({
    method: 'GET',
    path: '/v1/faults/:id',
    summary: 'An active fault, or one of the last 100 that were healed',
    response: fault,
    handle: (request) => infoOf(named(faultsOf(request.cluster), request.params['id'])),
  }),
  route({
    method: 'DELETE',
    path: '/v1/faults/:id',
    summary: 'Heal a fault; responds when the brokers that it took down serve again',
    response: fault,
    async handle(request) {
      const found = named(faultsOf(request.cluster), request.params['id'])
      await found.heal()
      return infoOf(found)
    },
  }),
  route({
    method: 'DELETE',
    path: '/v1/faults',
    summary: 'Heal all faults',
    response: faultList,
    async handle(request) {
      const active = faultsOf(request.cluster).list()
      await faultsOf(request.cluster).healAll()
      await request.cluster.heal()
      return { faults: active.map(infoOf) }
    },
  }),
  route({
    method: 'POST',
    path: '/v1/chaos',
    summary: 'Kill, pause, resume or restart a broker, cut the link between two, or heal',
    body: v.strictObject({
      verb: v.picklist(chaosVerbs),
      brokers: v.array(v.pipe(v.number(), v.integer())),
    }),
    response: v.object({ done: v.literal(true), id: v.optional(v.string()) }),
    async handle({ cluster, body }) {
      const id = await performVerb(cluster, body.verb, body.brokers)
      return { done: true, ...(id !== undefined && { id }) }
    },
  }),
]

function named(faults: Faults, id = ''): Fault {
  const found = faults.find(id)
  if (found !== undefined) return found
  const active = faults.list().map((it) => it.id)
  const hint = active.length === 0 ? 'none is active' : `active: ${active.slice(0, 20).join(', ')}`
  throw new HttpError(404, 'UNKNOWN_FAULT', `unknown fault ${id}`, hint)
}
