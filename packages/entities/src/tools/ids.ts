// The ids of a kind for which anything is committed, in pages.
import type { CallOptions, Client, PartialOptions } from '@actorlog/client'
import { checkInteger, checkKeys, invalid } from '@actorlog/runtime/actors'
import {
  KeptEntries,
  type PartitionRead,
  readChangelog,
  readPartitions,
} from '@actorlog/stateful-engine/engine'
import { namesOf } from '@actorlog/stateful-engine/messages'
import type { Stored } from '@actorlog/stateful-engine/program'
import { availablePartitions, lookUpOptions, withinLimits } from '@actorlog/stateful-engine/tools'
import { entityIn } from '../store/records.ts'
import { partitionCount } from './reading.ts'

/** Which ids of a kind are listed. */
export interface EntityIdOptions extends CallOptions {
  /** Only the ids that sort after this one. Pass the `next` of the previous page. */
  readonly after?: string | undefined
  /** Only the ids that begin with this text. */
  readonly prefix?: string | undefined
  /** The most ids of the page, up to 1,000,000. Default 1,000. */
  readonly limit?: number | undefined
}

/** A page of the ids of a kind. */
export interface EntityIdPage {
  /** In the order of JavaScript's `sort()`. */
  readonly ids: string[]
  /** The `after` for the next page; undefined on the last one. */
  readonly next: string | undefined
}

const LIMIT = 1000
const LIMIT_MAX = 1_000_000

/** Reads the whole changelog for each page. It keeps the ids of only as many partitions at a time as fit. */
export function listEntityIds(
  client: Client,
  kind: string,
  options: EntityIdOptions & PartialOptions = {},
): Promise<EntityIdPage> {
  return withinLimits(client, options, async (signal) => {
    checkKeys(
      options,
      ['after', 'prefix', 'limit', 'timeout', 'signal', 'onUnavailable'],
      'A list of ids',
    )
    const { after = '', prefix = '', limit = LIMIT } = options
    checkInteger(limit, 'limit', 1, LIMIT_MAX)
    if (typeof after !== 'string' || typeof prefix !== 'string')
      throw invalid("'after' and 'prefix' take strings.")
    const partitions = await partitionCount(client, kind)
    let first: string[] = []
    const topic = namesOf(kind).changelog
    const lookUp = lookUpOptions(options, signal)
    const readIds = async (read: PartitionRead): Promise<Set<string>> => {
      const idsByKey = new KeptEntries<string>(read, (id) => id.length)
      const each = (key: string, stored: Stored | null): void => {
        const id = stored === null ? undefined : entityIn(key, stored.value)
        if (id === undefined || (id > after && id.startsWith(prefix))) idsByKey.set(key, id)
      }
      await readChangelog(client, { topic, partition: read.partition }, 0n, each, read.signal)
      return new Set(idsByKey.values.values())
    }
    const available = await availablePartitions(client, [topic], partitions, lookUp)
    for await (const ids of readPartitions(available, signal, readIds))
      first = [...first, ...ids].sort().slice(0, limit + 1)
    return { ids: first.slice(0, limit), next: first.length > limit ? first[limit - 1] : undefined }
  })
}
