// What the console's routes have in common: they exist only while it is on, and they reach the cluster as a client.

import { ActorlogError, type CallOptions, type Client } from '@actorlog/client'
import {
  mayBeOutage,
  outagesText,
  type PartialAnswer,
  type PartialCall,
  Unavailable,
} from '@actorlog/operations'
import { ExplainedError } from '@actorlog/user-io'
import * as v from 'valibot'
import type { ConsoleContext } from '../../console/context.ts'
import { HttpError } from '../http-error.ts'
import type { ClientContext } from '../route.ts'

const OUTAGES_MS = 1_000

export const topicName: v.GenericSchema<string> = v.pipe(
  v.string(),
  v.nonEmpty('expected the name of a topic'),
  v.maxLength(249),
)

/** A whole number in a query, from 0. */
export const numberText: v.GenericSchema<string, number> = v.pipe(
  v.string(),
  v.regex(/^\d{1,9}$/),
  v.transform(Number),
)

/** The number of a page in a query, from 0. */
export const pageNumber: v.GenericSchema<string | undefined, number> = v.optional(numberText, '0')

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

/** Milliseconds since 1970. */
const timestamp: v.GenericSchema<number> = v.pipe(
  v.number(),
  v.integer(),
  v.minValue(0),
  v.maxValue(8.64e15),
)

/** A place in a log. */
export const position: v.GenericSchema<unknown, { offset: bigint } | { timestamp: number }> =
  v.union([v.strictObject({ offset: offsetText }), v.strictObject({ timestamp })])

/** The options for the calls of one request. */
type ConsoleCall = { readonly signal: AbortSignal; readonly timeout: number }

export function consoleOf(request: ClientContext): ConsoleContext {
  if (request.console !== undefined) return request.console
  const hint = 'start the cluster without --no-console, or with console: true'
  throw new HttpError(404, 'UNKNOWN_ROUTE', 'the console is off', hint)
}

/**
 * Runs `work` with the console's client. What the cluster refuses is the request's error, not the server's. What calls
 * with the options of `partial` could not get is named in the result's field `unavailable`.
 */
export async function withConsoleClient<Result>(
  request: ClientContext & { readonly signal: AbortSignal },
  work: (client: Client, call: ConsoleCall, partial: PartialAnswer) => Promise<Result>,
): Promise<Result> {
  const session = await consoleOf(request).session()
  const { client, call } = await session.use(request.signal).catch((error: unknown) => {
    throw refusalOf(error)
  })
  const unavailable = new Unavailable()
  const options = (): PartialCall => ({ ...call, onUnavailable: unavailable.add })
  try {
    const result = await work(client, call, { values: options, items: options })
    const { text } = unavailable
    return text === undefined || Array.isArray(result) ? result : { ...result, unavailable: text }
  } catch (error) {
    throw await withOutages(error, client)
  }
}

/** For a change that may wait for a controller or for replicas, and so hold up the later requests of its connection. */
export function withOwnClient<Result>(
  request: ClientContext & { readonly signal: AbortSignal },
  work: (client: Client, call: CallOptions) => Promise<Result>,
): Promise<Result> {
  return withConsoleClient(request, async (_shared, call) => {
    const { ownClients } = await consoleOf(request).session()
    return await ownClients.use((client) => work(client, call))
  })
}

/** As `refusalOf`; the hint of a failure that an outage may have caused says what is unavailable. */
export async function withOutages(error: unknown, { admin }: Client): Promise<unknown> {
  const isOutage = error instanceof ActorlogError && mayBeOutage(error)
  const found = isOutage && (await outagesText(admin, OUTAGES_MS))
  if (!found) return refusalOf(error)
  const hint = [error.hint, `unavailable: ${found}`].filter(Boolean).join('; ')
  return new HttpError(503, error.code, error.message, hint)
}

/** Gives an error of the cluster its status; any other stays as it is. */
export function refusalOf(error: unknown): unknown {
  // What the tools of entities and workflows say to an id or a value that is not valid.
  if (error instanceof Error && 'code' in error && error.code === 'ACTOR_INVALID_ARGUMENT')
    return new HttpError(400, error.code, error.message)
  // What was typed into a page is corrected there, so the examples of commands are left out.
  if (error instanceof ExplainedError && error.code === 'USAGE')
    return new HttpError(400, 'INVALID_ARGUMENT', error.message, error.why.join(' ') || undefined)
  if (!(error instanceof ActorlogError)) return error
  const { code, message, hint, retriable } = error
  if (code.startsWith('UNKNOWN_') || code.endsWith('_NOT_FOUND'))
    return new HttpError(404, code, message, hint)
  return new HttpError(retriable || code === 'TIMED_OUT' ? 503 : 400, code, message, hint)
}
