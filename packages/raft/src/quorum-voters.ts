// The control records that list the voters in the log (kraft.version 1, KIP-853).
import type { VotersRecord, VotersRecordVoter } from '@actorlog/protocol/client'
import { decodeControlBody, votersRecord } from '@actorlog/protocol/control-bodies'
import { controlTypeOf, type LogRecord } from '@actorlog/records'

/** The voters with their directories and endpoints, as a KRAFT_VOTERS record lists them. */
export type QuorumVoters = VotersRecord['voters']

/** One voter. */
export type QuorumVoter = VotersRecordVoter

/** The levels of kraft.version that this software supports. */
export const KRAFT_VERSIONS: QuorumVoter['kRaftVersionFeature'] = {
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
}

/** A voter set and the offset from which it applies: a KRAFT_VOTERS record takes effect as soon as it is written. */
export interface VoterChange {
  /** Of the record; −1 for voters that the directory was formatted with. */
  readonly offset: number
  readonly voters: QuorumVoters
}

/** The voters that the last KRAFT_VOTERS record of a control batch names. */
export function votersOf(records: readonly LogRecord[]): QuorumVoters | undefined {
  const last = records.findLast(({ key }) => controlTypeOf(key) === 'kraft-voters')
  if (last === undefined || last.value === null) return undefined
  return decodeControlBody(votersRecord, last.value).voters
}
