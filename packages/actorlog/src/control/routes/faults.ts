// The routes that inject and heal faults.

import * as v from 'valibot'
import { type Route, route } from '../route.ts'
import { chaosVerbs, performVerb } from '../verbs.ts'

export const faultRoutes: readonly Route[] = [
  route({
    method: 'POST',
    path: '/v1/chaos',
    summary: 'Kill, pause, resume or restart a broker, cut the link between two, or heal',
    body: v.object({
      verb: v.picklist(chaosVerbs),
      brokers: v.array(v.pipe(v.number(), v.integer())),
    }),
    response: v.object({ done: v.literal(true) }),
    async handle({ cluster, body }) {
      await performVerb(cluster, body.verb, body.brokers)
      return { done: true }
    },
  }),
]
