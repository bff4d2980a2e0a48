// The console's routes for what has failed in a kind of entity or in a processor. `kind` is the name of either.

import { processorNames } from '@actorlog/client/library-topics'
import type { FailuresView, RecordAddress } from '@actorlog/console'
import { callText } from '@actorlog/operations/programs'
import type { FailureTools } from '@actorlog/stateful-system'
import * as v from 'valibot'
import { HttpError } from '../http-error.ts'
import { type ClientContext, type Route, route } from '../route.ts'
import { ARGUMENTS_LENGTH_MAX } from './console-programs.ts'
import { offsetText, pageNumber, withConsoleClient } from './console-route.ts'

type Type = 'entity' | 'processor'

const FAILURES_PER_PAGE = 25
const SUBJECTS = { entity: 'a kind of entity', processor: 'a processor' }

export function failureRoutes(type: Type): Route<ClientContext>[] {
  return [listRoute(type), settleRoute(type, 'retry'), settleRoute(type, 'skip')]
}

async function toolsOf(type: Type): Promise<FailureTools> {
  const { entityFailures, processorFailures } = await import('@actorlog/stateful-system')
  return type === 'entity' ? entityFailures : processorFailures
}

function listRoute(type: Type): Route<ClientContext> {
  return route({
    method: 'GET',
    path: `/v1/console/${type}-failures`,
    summary: `Console: a page of the dead letters and blocked messages of ${SUBJECTS[type]}`,
    query: v.object({ kind: v.string(), page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async (client, _call, partial): Promise<FailuresView> => {
        const tools = await toolsOf(type)
        const { kind, page } = request.query
        const limit = FAILURES_PER_PAGE
        const call = partial.items()
        let isKnown = true
        const onUnavailable = (error: Error): void => {
          isKnown = false
          call.onUnavailable(error)
        }
        const read = (at: number) =>
          tools.list(client, kind, { ...call, onUnavailable, from: at * limit, limit })
        let found = await read(page)
        const total = found.blockedCount + found.deadLetterCount
        // The last page may have been dealt with.
        if (total > 0 && total <= page * limit) found = await read(Math.ceil(total / limit) - 1)
        const items = [
          ...found.blocked.map((it) => ({
            ...it,
            call: callText(it),
            record: recordIn(it.place),
            valueAt: recordIn(it.place),
          })),
          ...found.deadLetters.map(({ at, offset, args, ...it }) => ({
            ...it,
            status: 'dead' as const,
            offset: `${offset}`,
            since: at,
            record: recordIn(it.place),
            // The original may have been deleted since.
            valueAt:
              type === 'processor'
                ? {
                    topic: processorNames(kind).deadLetters,
                    partition: it.partition,
                    offset: `${offset}`,
                  }
                : undefined,
            call: callText({ ...it, args }, ARGUMENTS_LENGTH_MAX),
          })),
        ]
        return {
          deadLetters: isKnown ? found.deadLetterCount : null,
          blocked: isKnown ? found.blockedCount : null,
          failures: { items: items.slice(0, limit), total, pageSize: limit },
        }
      }),
  })
}

/** Reverses `placeOfRecord` of processors, whose text is stored with a blocked key. Undefined for no record. */
function recordIn(place = ''): RecordAddress | undefined {
  const [, topic, partition, offset = ''] = /^([\w.-]+)-(\d+) at offset (\d+)/.exec(place) ?? []
  return topic === undefined ? undefined : { topic, partition: Number(partition), offset }
}

function settleRoute(type: Type, verb: 'retry' | 'skip'): Route<ClientContext> {
  const kind = v.string()
  return route({
    method: 'POST',
    path: `/v1/console/${type}-failures/${verb}`,
    summary: `Console: ${verb} a dead letter, a blocked message, or all of ${SUBJECTS[type]}`,
    body: v.union([
      v.strictObject({ kind, all: v.literal(true) }),
      v.strictObject({ kind, id: v.string(), offset: offsetText }),
      v.strictObject({ kind, id: v.string(), sequence: v.pipe(v.number(), v.safeInteger()) }),
    ]),
    handle: (request) =>
      withConsoleClient(request, async (client, call) => {
        const tools = await toolsOf(type)
        const { body } = request
        const choice = {
          id: 'id' in body ? body.id : undefined,
          offsets: 'offset' in body ? [body.offset] : undefined,
          blocked: 'sequence' in body ? body.sequence : undefined,
        }
        const settled = await tools.settle(client, body.kind, verb, choice, call)
        if (settled.deadLetters + settled.blocked > 0) return settled
        if (settled.kept !== undefined)
          throw new HttpError(
            409,
            'DEAD_LETTER_NOT_RETRIED',
            `it cannot be retried: ${settled.kept.reason}`,
          )
        const why =
          'all' in body ? `there is nothing to ${verb}` : 'the message was dealt with already'
        throw new HttpError(404, 'NO_SUCH_DEAD_LETTER', why)
      }),
  })
}
