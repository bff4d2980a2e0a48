// The route of the console's page Actors.

import { matchesGlob } from '@actorlog/io-interfaces/glob'
import * as v from 'valibot'
import { type Route, route } from '../route.ts'
import { consoleOf, pageNumber as wholeNumber } from './console-route.ts'

const SHOWN_MAX = 300
const SEARCHED_MAX = 1_000_000

export const consoleActorRoutes: readonly Route[] = [
  route({
    method: 'GET',
    path: '/v1/console/actors',
    summary: "Console: the first of a broker's actors whose paths or kinds contain `search`",
    query: v.object({
      broker: wholeNumber,
      search: v.optional(v.pipe(v.string(), v.maxLength(1024)), ''),
    }),
    async handle(request) {
      consoleOf(request)
      const { broker, search } = request.query
      const limit = search === '' ? SHOWN_MAX : SEARCHED_MAX
      const { actors, omitted } = await request.cluster.actors.list({ broker, limit })
      // Not as a pattern of the listing, which tells upper from lower case.
      const glob = `*${search.toLowerCase()}*`
      const found = actors.filter(({ path, kind }) =>
        [path, kind].some((it) => matchesGlob(glob, it.toLowerCase())),
      )
      const shown = found.slice(0, SHOWN_MAX)
      return { actors: shown, omitted: omitted + found.length - shown.length }
    },
  }),
]
