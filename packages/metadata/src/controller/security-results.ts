// Results that the decisions on ACLs, credentials and quotas have in common.
import { errorCodes } from '@actorlog/protocol'

/** The result for one item of a request. */
export interface ItemResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** As in Kafka: the records of a request are one batch. */
export const RECORDS_PER_REQUEST_MAX = 10_000

export const SUCCESS: ItemResult = { errorCode: errorCodes.NONE, errorMessage: null }

export const TOO_MANY_RECORDS: ItemResult = {
  errorCode: errorCodes.POLICY_VIOLATION,
  errorMessage: `One request may change at most ${RECORDS_PER_REQUEST_MAX} entries.`,
}
