// Turns the errors of operations on brokers into the library's own.

import { OperationError } from '@actorlog/broker'
import { ActorlogError } from '@actorlog/client'

/** Throws a refusal as an ActorlogError with the same code, and any other error as it is. */
export function rethrowForLibrary(cause: unknown): never {
  if (!(cause instanceof OperationError)) throw cause
  const { code, message, hint } = cause
  throw new ActorlogError(code, message, { cause, ...(hint === undefined ? {} : { hint }) })
}
