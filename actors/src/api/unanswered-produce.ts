// A Produce with acks=0 has no response. If it fails, the broker closes the connection.
import { errorOf } from '@actorlog/protocol'
import type { AppendAnswer } from '../protocols/partition-protocol.ts'

/** The outcome, whose text goes to the log and into the facts. */
export function closeAfterFailure(
  errorCode: number,
  reply?: AppendAnswer,
): { readonly close: string } {
  const reason = reply?.recordErrors[0]?.message ?? reply?.errorMessage
  const failure = `produce with acks=0 failed with ${errorOf(errorCode).name}`
  return { close: reason ? `${failure}: ${reason}` : failure }
}
