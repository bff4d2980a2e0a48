// What the console's routes have in common: they exist only while it is on, and they reach the cluster as a client.

import { ActorlogError, type CallOptions, type Client } from '@actorlog/client'
import * as v from 'valibot'
import type { ConsoleContext } from '../../console/context.ts'
import { HttpError } from '../http-error.ts'
import type { ClientContext } from '../route.ts'

export const topicName: v.GenericSchema<string> = v.pipe(
  v.string(),
  v.nonEmpty('expected the name of a topic'),
  v.maxLength(249),
)

/** The number of a page in a query, from 0. */
export const pageNumber: v.GenericSchema<string | undefined, number> = v.optional(
  v.pipe(v.string(), v.regex(/^\d{1,9}$/), v.transform(Number)),
  '0',
)

/** A whole number that fits the protocol's 32 bits. */
export const int32: v.GenericSchema<number> = v.pipe(
  v.number(),
  v.integer(),
  v.minValue(0),
  v.maxValue(2 ** 31 - 1),
)

/** As a string, because a JSON number cannot hold every offset. */
export const offsetText: v.GenericSchema<string, bigint> = v.pipe(
  v.string(),
  v.regex(/^\d{1,18}$/, 'expected an offset'),
  v.transform((text) => BigInt(text)),
)

/** A place in a log. */
export const position: v.GenericSchema<unknown, { offset: bigint } | { timestamp: number }> =
  v.union([
    v.strictObject({ offset: offsetText }),
    v.strictObject({
      timestamp: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(8.64e15)),
    }),
  ])

export function consoleOf(request: ClientContext): ConsoleContext {
  if (request.console !== undefined) return request.console
  const hint = 'start the cluster without --no-console, or with console: true'
  throw new HttpError(404, 'UNKNOWN_ROUTE', 'the console is off', hint)
}

/** Runs `work` with the console's client. What the cluster refuses is the request's error, not the server's. */
export async function withConsoleClient<Result>(
  request: ClientContext & { readonly signal: AbortSignal },
  work: (client: Client, call: CallOptions) => Promise<Result>,
): Promise<Result> {
  const session = await consoleOf(request).session()
  try {
    const { client, call } = await session.use(request.signal)
    return await work(client, call)
  } catch (error) {
    throw refusalOf(error)
  }
}

/** Gives an error of the cluster its status; any other stays as it is. */
export function refusalOf(error: unknown): unknown {
  // What the tools of entities and workflows say to an id or a value that is not valid.
  if (error instanceof Error && 'code' in error && error.code === 'ACTOR_INVALID_ARGUMENT')
    return new HttpError(400, error.code, error.message)
  if (!(error instanceof ActorlogError)) return error
  const { code, message, hint, retriable } = error
  if (code.startsWith('UNKNOWN_') || code.endsWith('_NOT_FOUND'))
    return new HttpError(404, code, message, hint)
  return new HttpError(retriable || code === 'TIMED_OUT' ? 503 : 400, code, message, hint)
}
