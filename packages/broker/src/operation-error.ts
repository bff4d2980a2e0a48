// The error of an operation on a running cluster that was refused, or could not be completed.

/** `code` is stable; `hint` says what to do. */
export class OperationError extends Error {
  override readonly name = 'OperationError'
  readonly code:
    | 'INVALID_ARGUMENT'
    | 'UNKNOWN_ACTOR'
    | 'AMBIGUOUS_ACTOR'
    | 'UNKNOWN_BROKER'
    | 'BROKER_NOT_AVAILABLE'
    | 'BROKER_NOT_EMPTY'
    | 'INVALID_REPLICATION_FACTOR'
    | 'PORT_IN_USE'
    | 'START_FAILED'
    | 'LIMIT_REACHED'
    | 'CLOSED'
  readonly hint: string | undefined

  constructor(code: OperationError['code'], message: string, hint?: string) {
    super(message)
    this.code = code
    this.hint = hint
  }
}
