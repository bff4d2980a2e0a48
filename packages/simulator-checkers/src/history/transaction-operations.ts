// The operations of clients that use transactions.
import type { Called } from './operation.ts'

/** A producer takes over a transactional id. */
export interface InitOperation extends Called {
  readonly f: 'init'
  readonly transactionalId: string
}

/** A record's value, which is unique in the run, and its partition. */
export interface PlacedValue {
  readonly partition: number
  readonly value: string
}

/** One transaction: `ok` if its commit was acknowledged, `fail` if no commit was ever sent. */
export interface TransactionOperation extends Called {
  readonly f: 'transaction'
  readonly transactionalId: string
  /** The index of the `init` that gave its producer the id. */
  readonly init: number
  /** False for the protocol of KIP-890, with an epoch for each transaction. */
  readonly isOldProtocol: boolean
  readonly values: readonly PlacedValue[]
  /** The text of the offset that it commits, if it commits one. Each transactional id has a group of its own. */
  readonly mark: string | undefined
  /** Sent after its abort, like a request that was delayed. */
  readonly lateValue: string | undefined
  /** When the commit was first sent. */
  commitAtUs: number | undefined
}

/** What a reader of committed records and stable offsets has found. */
export interface CommittedReadOperation extends Called {
  readonly f: 'committedRead'
  /** It reads everything, after all producers were fenced; `fail` if it could not, with the reason as its error. */
  readonly isFinal: boolean
  values: readonly string[]
  /** By transactional id; '' where there is no offset. */
  marks: Readonly<Record<string, string>>
}
