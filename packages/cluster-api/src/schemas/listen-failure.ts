// The error for a schema registry whose port cannot be opened.

import { ExplainedError } from '@actorlog/user-io'

/** `withFreePort` is the command to try instead. */
export function listenFailure(
  cause: unknown,
  ports: readonly number[],
  withFreePort: string,
): ExplainedError {
  const reason = cause instanceof Error ? cause.message : String(cause)
  const isTaken = reason.includes('EADDRINUSE')
  return new ExplainedError(`cannot serve the schema registry on port ${ports[0]}`, {
    code: isTaken ? 'PORT_TAKEN' : 'CANNOT_LISTEN',
    why: [isTaken ? 'the port is in use by another program' : reason],
    tries: isTaken ? [withFreePort] : [],
    cause,
  })
}
