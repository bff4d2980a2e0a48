// The facts about a failed command or test. Their fields are those of `exec --json` and of `GET /v1/facts`.
import type { MemberRemoval } from '@actorlog/broker'

interface Consumer {
  readonly client: string
  /** Left out: the consumer has no group, or several groups share its client id. */
  readonly group: string | undefined
  readonly topic: string
}

interface Producer {
  readonly client: string
  readonly transactionalId: string
  readonly topic: string
}

/** Why records reached no consumer. `unread-causes.ts` has the evidence for each. */
export type UnreadCause =
  | 'retention'
  | 'delete-records'
  | 'topic-deleted'
  | 'open-transaction'
  | 'later-offset'
  | 'stopped-fetching'
  | 'other-partitions'
  | 'missing-partition'
  | 'still-joining'
  | 'no-partition'
  | 'never-fetched'
  | 'topic-came-later'
  | 'pattern'
  | 'no-subscription'
  | 'never-joined'
  | 'left-group'
  | 'only-looked-up'
  | 'no-consumer'

/** A cause, with the consumer that it is about. */
export interface Explanation {
  readonly cause: UnreadCause
  readonly otherClient?: string
  /** With `no-consumer`: a client that has connected, and has named no topic. */
  readonly idleClient?: string
  readonly group?: string | undefined
}

/** Each kind is explained in the manual's reference, under "The lines of `exec`". */
export type Fact =
  | {
      readonly kind: 'closed-connection'
      readonly client: string | undefined
      readonly reason: string
      readonly fault: string
      readonly times: number
    }
  | {
      readonly kind: 'refused-request'
      readonly client: string
      readonly api: string
      readonly error: string
      readonly topic: string | undefined
      readonly group: string | undefined
      readonly transactionalId: string | undefined
      readonly reason: string | undefined
      /** The request came from a member that its coordinator had removed. */
      readonly removal?: MemberRemoval
      readonly times: number
    }
  | {
      readonly kind: 'refused-schema-request'
      readonly request: string
      readonly subject: string | undefined
      readonly error: string
      readonly reason: string
      readonly times: number
    }
  | ({ readonly kind: 'open-transaction' | 'aborted-transaction' } & Producer)
  | ({ readonly kind: 'began-at-end'; readonly records: number } & Consumer)
  | ({ readonly kind: 'resumed-at-commit' | 'earlier-records' } & Consumer)
  | ({
      readonly kind: 'empty-topic'
      /** The topic has records from before the mark, and the consumer began behind them. */
      readonly hasEarlierRecords?: true
    } & Consumer)
  | {
      readonly kind: 'unfinished-join'
      readonly client: string
      readonly group: string
      readonly waitedMs: number
      readonly otherClient: string | undefined
      readonly isOtherDisconnected: boolean | undefined
    }
  | {
      readonly kind: 'no-partition'
      readonly client: string
      readonly group: string
      readonly otherClient: string
      /** Of the records that the other member got, if it got any. */
      readonly topic: string | undefined
      /** The member had only partitions of this topic, to which it had not subscribed. */
      readonly unsubscribedTopic?: string
    }
  | ({
      readonly kind: 'repeated-records' | 'refetched-records'
      /** All in which the group was sent records again. The other fields are about the last time. */
      readonly partitions: readonly number[]
      readonly partition: number
      readonly firstOffset: number
      readonly lastOffset: number
      readonly times: number
    } & Consumer)
  | ({
      readonly kind: 'archived-records'
      readonly cause: 'rejected' | 'delivery-limit'
      /** In all partitions. The partition and the offsets are those of the last time. */
      readonly records: number
      readonly partition: number
      readonly firstOffset: number
      readonly lastOffset: number
    } & Consumer)
  | {
      readonly kind: 'auto-created-topic'
      readonly client: string
      readonly topic: string
      readonly isAgain: boolean
    }
  | ({ readonly kind: 'removed-by-timing' } & (
      | { readonly cause: 'retention' | 'compaction'; readonly topic: string }
      | { readonly cause: 'disconnected'; readonly group: string; readonly client: string }
    ))
  | ({
      readonly kind: 'missing-partition'
      readonly partition: number
      readonly partitionCount: number
    } & Consumer)
  | { readonly kind: 'missing-topic'; readonly client: string; readonly topic: string }
  | ({
      readonly kind: 'unread-records'
      readonly client: string
      readonly topic: string
      readonly records: number
      /** Those of their partitions that nobody has fetched, if consumers have fetched others. */
      readonly partitions: readonly number[] | undefined
    } & Partial<Explanation>)

/** A fact, and when it last happened. */
export interface Found {
  readonly fact: Fact
  readonly at: number
}

/** The items under their keys. Each part of a key may contain any character. */
export function groupBy<Item>(
  items: readonly Item[],
  parts: (item: Item) => readonly unknown[],
): Map<string, [Item, ...Item[]]> {
  const groups = new Map<string, [Item, ...Item[]]>()
  for (const item of items) {
    const key = keyOf(...parts(item))
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [item])
    else group.push(item)
  }
  return groups
}

export function keyOf(...parts: readonly unknown[]): string {
  return JSON.stringify(parts)
}

export function sum<Item>(items: readonly Item[], value: (item: Item) => number): number {
  return items.reduce((total, item) => total + value(item), 0)
}

/** 0 for no items. */
export function largest<Item>(items: readonly Item[], value: (item: Item) => number): number {
  return items.reduce((most, item) => Math.max(most, value(item)), 0)
}
