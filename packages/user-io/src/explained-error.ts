// A failure in the three parts that a person is shown: what happened, why, and what to try.

/** Everything except the first line. */
export interface ErrorDetail {
  /** A stable error code, for JSON. */
  readonly code: string
  readonly why?: readonly string[]
  /** Commands to copy and paste. */
  readonly tries?: readonly string[]
  readonly cause?: unknown
}

/** A failure that is reported to the user. Its code decides a command's exit code and a route's status. */
export class ExplainedError extends Error {
  override readonly name: string = 'ExplainedError'
  readonly code: string
  readonly why: readonly string[]
  readonly tries: readonly string[]

  constructor(what: string, detail: ErrorDetail) {
    super(what, detail.cause === undefined ? undefined : { cause: detail.cause })
    this.code = detail.code
    this.why = detail.why ?? []
    this.tries = detail.tries ?? []
  }
}

/** What the user gave is malformed. */
export function usageError(what: string, ...tries: readonly string[]): ExplainedError {
  return new ExplainedError(what, { code: 'USAGE', tries })
}
