// What a partition says about an append.
import { errorCodes } from '@actorlog/protocol'
import { BATCH_BYTES_MAX, type BatchVerdict } from '@actorlog/records'
import type { AppendAnswer } from '../protocols/partition-protocol.ts'

/** The message for a batch beyond `BATCH_BYTES_MAX`. */
export const BEYOND_ANY_SETTING: string = `a batch has at most ${BATCH_BYTES_MAX / 2 ** 20} MiB, whatever max.message.bytes allows`

/** Nothing was appended. */
export function refused(
  errorCode: number,
  { leaderId, leaderEpoch }: { leaderId: number; leaderEpoch: number },
): AppendAnswer {
  return {
    errorCode,
    errorMessage: null,
    recordErrors: [],
    baseOffset: -1,
    endOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    leaderId,
    leaderEpoch,
  }
}

/** The batch itself is wrong. */
export function rejected(
  { errorCode, errorMessage, recordErrors }: BatchVerdict,
  leader: { leaderId: number; leaderEpoch: number },
): AppendAnswer {
  return { ...refused(errorCode, leader), errorMessage, recordErrors }
}

/** It is in the log. */
export interface Appended {
  readonly baseOffset: number
  readonly endOffset: number
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
}

export function appended({
  baseOffset,
  endOffset,
  logAppendTimeMs,
  logStartOffset,
}: Appended): AppendAnswer {
  return {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    recordErrors: [],
    baseOffset,
    endOffset,
    logAppendTimeMs,
    logStartOffset,
    leaderId: -1,
    leaderEpoch: -1,
  }
}
