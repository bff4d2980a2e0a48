// The errors of the HTTP API, and which status the errors of a cluster's operations get.

import { ExplainedError } from '@actorlog/user-io'
import { VerbRefused } from './verbs.ts'

type ErrorStatus = 400 | 401 | 403 | 404 | 409 | 413 | 429 | 500 | 503 | 504

/** Sent as `{ error, code, hint }`. */
export class HttpError extends Error {
  override readonly name = 'HttpError'
  readonly status: ErrorStatus
  readonly code: string
  readonly hint: string | undefined

  constructor(status: ErrorStatus, code: string, message: string, hint?: string) {
    super(message)
    this.status = status
    this.code = code
    this.hint = hint
  }
}

/** By the `code` of an error; any other code that starts with UNKNOWN_ is 404, and the rest are 500. */
const statuses: Readonly<Record<string, ErrorStatus>> = {
  INVALID_ARGUMENT: 400,
  AMBIGUOUS_ACTOR: 400,
  SIMULATION_ONLY: 400,
  BROKER_NOT_AVAILABLE: 409,
  BROKER_NOT_EMPTY: 409,
  INVALID_REPLICATION_FACTOR: 409,
  NON_EMPTY_GROUP: 409,
  OFFSETS_NOT_USED: 409,
  PORT_IN_USE: 409,
  TIMED_OUT: 504,
  LIMIT_REACHED: 429,
}

/** The form in which any error is sent. */
export function httpErrorOf(error: unknown): HttpError {
  if (error instanceof HttpError) return error
  if (error instanceof VerbRefused) {
    return error.reason === 'notFound'
      ? new HttpError(404, 'UNKNOWN_BROKER', error.message)
      : new HttpError(400, 'INVALID_ARGUMENT', error.message)
  }
  if (error instanceof ExplainedError) {
    const code = error.code === 'USAGE' ? 'INVALID_ARGUMENT' : error.code
    const hint = [...error.why, ...error.tries].join(' ') || undefined
    return new HttpError(
      statuses[code] ?? (code.startsWith('UNKNOWN_') ? 404 : 503),
      code,
      error.message,
      hint,
    )
  }
  if (!(error instanceof Error)) return new HttpError(500, 'INTERNAL', String(error))
  const code = 'code' in error && typeof error.code === 'string' ? error.code : 'INTERNAL'
  const hint = 'hint' in error && typeof error.hint === 'string' ? error.hint : undefined
  const status = statuses[code] ?? (code.startsWith('UNKNOWN_') ? 404 : 500)
  return new HttpError(status, code, error.message, hint)
}
