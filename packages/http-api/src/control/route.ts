// Describes one route of the HTTP API: its schemas validate requests and also become the OpenAPI document.

import type { Cluster } from '@actorlog/broker'
import type { FactsSource } from '@actorlog/cluster-history/facts'
import type { OwnClient } from '@actorlog/listeners/clients'
import type { ResetOptions } from '@actorlog/operations'
import * as v from 'valibot'
import type { ConsoleContext } from '../console/context.ts'
import type { LentClients } from '../console/lent-clients.ts'
import type { MetricsContext } from '../metrics/context.ts'
import { HttpError } from './http-error.ts'

/** What a route can reach if the cluster is any Kafka, and runs elsewhere. */
export interface ClientContext {
  /** Left out: the console is off. */
  readonly console?: ConsoleContext | undefined
}

/** What a route can reach in the process of a cluster. */
export interface ControlContext extends ClientContext {
  readonly cluster: Cluster
  /** What a client needs on a secured cluster. */
  readonly ownClient?: OwnClient | undefined
  /** Shuts the cluster down. */
  readonly stop: (now: boolean) => void
  /** Empties the cluster. */
  readonly reset: (options: ResetOptions) => Promise<void>
}

/** What a route can reach in an `exec` that has only containers. */
export interface FactsContext {
  readonly facts: FactsSource
}

/** The context of a cluster, with what the server adds. */
export interface ServerContext extends ControlContext, FactsContext {
  readonly metrics: MetricsContext
  /** For the routes that work without the console. */
  readonly clients: LentClients
  readonly access: ServerAccess
}

/** Where a server listens, and what it asks of a request. */
export interface ServerAccess {
  readonly port: number
  /** `http://127.0.0.1:PORT`. */
  readonly url: string
  readonly token: string
}

/** A request after validation. */
export interface RouteRequest<Query, Body> {
  /** The values of the path's `:name` parts. */
  readonly params: Readonly<Record<string, string>>
  readonly query: Query
  readonly body: Body
  /** Aborts when the client goes away, or the server closes. */
  readonly signal: AbortSignal
  /** Calls `action` once the response has been sent. */
  afterResponse(action: () => void): void
}

/** The definition of a route. */
export interface RouteDefinition<Query, Body, Context> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  /** In Hono's syntax: `/v1/faults/:id`. */
  readonly path: string
  readonly summary: string
  /** Receives an object of strings. */
  readonly query?: v.GenericSchema<unknown, Query>
  /** Receives the parsed JSON; an empty body is `{}`. */
  readonly body?: v.GenericSchema<unknown, Body>
  /** Left out: 16 KiB. */
  readonly bodyBytesMax?: number
  /** An integer of the body that a number would round arrives as a bigint, instead of as a string of its digits. */
  readonly hasBigints?: true
  /** For the OpenAPI document only. */
  readonly response?: v.GenericSchema
  /** The media type, if `handle` returns a Response that is not JSON. */
  readonly mediaType?: string
  /** Needs no token, and is left out of the OpenAPI document: for files that say nothing about the cluster. */
  readonly isPublic?: true
  /** Returns a value to send as JSON with status 200, or a Response. Errors go through `httpErrorOf`. */
  readonly handle: (request: Context & RouteRequest<Query, Body>) => unknown
}

/** A route whose `handle` takes a request that has not been validated yet. */
export type Route<Context = ServerContext> = RouteDefinition<unknown, unknown, Context>

/** Makes a route that validates query and body before the definition's `handle` sees them. */
export function route<Query = unknown, Body = unknown, Context = ServerContext>(
  definition: RouteDefinition<Query, Body, Context>,
): Route<Context> {
  return {
    ...definition,
    handle: (request) =>
      definition.handle({
        ...request,
        query: validated(definition.query, request.query, 'query'),
        body: validated(definition.body, request.body, 'body'),
      }),
  }
}

function validated<Output>(
  schema: v.GenericSchema<unknown, Output> | undefined,
  input: unknown,
  part: string,
): Output {
  // Without a schema, Output is unknown.
  if (schema === undefined) return input as Output
  const result = v.safeParse(schema, input, { abortEarly: true })
  if (result.success) return result.output
  const [issue] = result.issues
  const path = v.getDotPath(issue)
  throw new HttpError(400, 'INVALID_ARGUMENT', `${path ?? part}: ${problemOf(issue)}`)
}

function problemOf(issue: v.BaseIssue<unknown>): string {
  if (issue.path?.at(-1)?.origin !== 'key') return issue.message
  return issue.expected === 'never' ? 'unknown field' : 'required'
}
