// The operations of members of share groups (KIP-932).
import type { Called } from './operation.ts'

/** One offset that a member holds. */
export interface AcquiredRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Undefined if the offset has no readable record for the application. */
  readonly value: string | undefined
  readonly deliveryCount: number
}

interface InSession extends Called {
  readonly group: string
  /** The same for all requests of one share session. */
  readonly session: string
}

/** One ShareFetch. */
export interface AcquireOperation extends InSession {
  readonly f: 'acquire'
  records: readonly AcquiredRecord[]
  /** The duration of the locks, from the response. */
  lockMs: number
}

/** The acknowledgements of one partition in one request: all succeed, or none. */
export interface AcknowledgeOperation extends InSession {
  readonly f: 'acknowledge'
  readonly records: readonly (AcquiredRecord & {
    readonly type: 'gap' | 'accept' | 'release' | 'reject' | 'renew'
  })[]
}

/** One record of a dead-letter topic, as text. */
export interface DeadLetter {
  readonly partition: number
  readonly offset: number
  readonly key: string | null
  readonly value: string | null
  readonly headers: Readonly<Record<string, string | null>>
}

/** One read of a group's dead-letter topic, from its beginning to its end. */
export interface DeadLettersOperation extends Called {
  readonly f: 'deadLetters'
  readonly group: string
  readonly deadLetterTopic: string
  readonly partitions: number
  readonly copiesRecords: boolean
  letters: readonly DeadLetter[]
}

/** One DescribeShareGroupOffsets. */
export interface ShareOffsetsOperation extends Called {
  readonly f: 'shareOffsets'
  readonly group: string
  /** -1 where it is not known. */
  offsets: readonly {
    readonly topic: string
    readonly partition: number
    readonly startOffset: number
    readonly lag: number
  }[]
}
