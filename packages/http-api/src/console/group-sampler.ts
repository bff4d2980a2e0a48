// Follows groups over time: their lag in records and in seconds, and their rebalances, for which brokers have no event.

import type { Client, GroupDescription } from '@actorlog/client'
import { lagOf, WHOLE_LAG } from '@actorlog/operations/groups'
import { firstRecord } from '@actorlog/operations/records'
import { plural } from '@actorlog/user-io/text'
import type { EventHistory } from './event-history.ts'
import { Series } from './series.ts'
import { findTopic } from './topic-id.ts'

const GROUPS_MAX = 20
const INTERVAL_MS = 2_000
const INTERVAL_MS_PER_PARTITION = 5
const TIMEOUT_MS = 5_000

/** The history of one group. */
export interface GroupHistory {
  readonly records: Series
  readonly seconds: Series
  membership?: string
  topics?: readonly string[]
  /** The last record whose time was looked up; it changes only with a commit. */
  next?: { readonly place: string; readonly timestamp: number }
}

/** Samples the groups that were looked at last, and as many others as the bound allows. */
export class GroupSampler {
  readonly #events: EventHistory
  readonly #groups = new Map<string, GroupHistory>()
  #viewed: readonly string[] = []
  #hasMeasured = false

  constructor(events: EventHistory) {
    this.#events = events
  }

  /** The topics that the sampled groups read. */
  get topics(): string[] {
    return [...this.#groups.values()].flatMap(({ topics = [] }) => topics)
  }

  /** The history so far; the group is sampled from now on. */
  view(group: string): GroupHistory | undefined {
    this.#viewed = [...new Set([group, ...this.#viewed])].slice(0, GROUPS_MAX)
    return this.#groups.get(group)
  }

  async measure(client: Client, signal: AbortSignal): Promise<number> {
    const call = { signal, timeout: TIMEOUT_MS, onUnavailable: () => {} }
    const all = new Set<string>()
    // While a coordinator is silent, its groups keep their history.
    const keepKnown = (): void => {
      for (const group of this.#groups.keys()) all.add(group)
    }
    const listed = await client.admin.listGroups({ ...call, onUnavailable: keepKnown })
    for (const { group } of listed) all.add(group)
    const viewed = this.#viewed.filter((group) => all.has(group))
    const chosen = [...new Set([...viewed, ...all])].slice(0, GROUPS_MAX)
    for (const group of this.#groups.keys()) if (!chosen.includes(group)) this.#groups.delete(group)
    const reportsNew = this.#hasMeasured && all.size <= GROUPS_MAX
    let partitions = 0
    // A group that cannot be described, or whose lag is unknown, has a gap in its history.
    const groups = await client.admin.describeGroups(chosen, {
      ...call,
      ...WHOLE_LAG,
      onError: () => {},
    })
    await Promise.allSettled(
      groups.map(async (described) => {
        const { group } = described
        partitions += described.offsets.length
        const history = this.#groups.get(group) ?? { records: new Series(), seconds: new Series() }
        this.#groups.set(group, history)
        this.#noteRebalance(described, history, reportsNew)
        history.topics = [...new Set(described.offsets.map(({ topic }) => topic))]
        const { lag } = lagOf(described.offsets)
        if (lag === null) return
        const at = Date.now()
        history.records.add(at, Number(lag))
        const since = await waitingSince(client, described, history, signal)
        if (since !== undefined) history.seconds.add(at, Math.max(0, at - since) / 1000)
      }),
    )
    this.#hasMeasured = true
    return Math.max(INTERVAL_MS, partitions * INTERVAL_MS_PER_PARTITION)
  }

  #noteRebalance(described: GroupDescription, history: GroupHistory, reportsNew: boolean): void {
    const { group, state, members } = described
    const assignments = members.map(({ memberId, assignment }) => [memberId, assignment.length])
    const [before, now] = [history.membership, JSON.stringify([state, assignments.sort()])]
    history.membership = now
    if (before === now || (before === undefined && !reportsNew)) return
    const text = `group ${group} has ${plural(members.length, 'member')}`
    this.#events.add({ type: 'group', timestamp: Date.now(), text, note: state, detail: { group } })
  }
}

/** The time of the first uncommitted record in the partition with the largest lag. */
async function waitingSince(
  client: Client,
  { offsets }: GroupDescription,
  history: GroupHistory,
  signal: AbortSignal,
): Promise<number | undefined> {
  const [worst] = offsets.toSorted((a, b) => Number((b.lag ?? 0n) - (a.lag ?? 0n)))
  if (worst === undefined || (worst.lag ?? 0n) === 0n) return Date.now()
  const { topic, partition, committed: offset = 0n, logEndOffset: end } = worst
  if (end === undefined) return undefined
  // A topic that was created again has another record at the same offset.
  const { topicId } = await findTopic(client.admin, { topic }, { signal, timeout: TIMEOUT_MS })
  const place = `${topicId} ${topic}-${partition}@${offset}`
  if (history.next?.place !== place) {
    const record = await firstRecord(client, { topic, partition, offset }, end, {
      signal,
      timeout: TIMEOUT_MS,
    })
    if (record !== undefined) history.next = { place, timestamp: record.timestamp.getTime() }
  }
  return history.next?.place === place ? history.next.timestamp : undefined
}
