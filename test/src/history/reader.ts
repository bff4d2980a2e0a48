// A simulated client that fetches, for a group or for itself, and accounts for each record in the responses.
import { fetchApi, shareAcknowledgeApi, shareFetchApi } from '@actorlog/protocol/client'
import { RecordBatch, readRecords } from '@actorlog/records'
import { range } from './account.ts'
import type { Answer, Caller, Place } from './caller.ts'
import type { Group } from './group.ts'
import { offsetAt } from './topics.ts'

const GAP = 0
const ACCEPT = 1
const RELEASE = 2
const LARGE_MINIMUM = { minBytes: 1_000_000, maxWaitMs: 1_500 }

export class Reader {
  readonly positions: Map<Place, number> = new Map()
  hasEnded = false
  /** The offset that follows the last response, on whichever connection. */
  readonly #next = new Map<Place, number>()
  readonly #caller: Caller
  readonly #group: Group | undefined
  readonly #hasTwoLanes: boolean
  readonly #isolationLevel: number
  /** By connection: the records that it has got, and the offset that follows in each partition. */
  readonly #connections = new Map<
    object,
    { received: Group['received']; next: Map<Place, number> }
  >()

  constructor(caller: Caller, group?: Group) {
    this.#caller = caller
    this.#group = group
    this.#isolationLevel = caller.setting.pick([0, 1])
    this.#hasTwoLanes =
      group !== undefined && !caller.setting.sharesIds && caller.setting.pick([false, true])
  }

  async seek(place: Place): Promise<void> {
    // A broker cannot tell a short seek from two fetches that overlap.
    if (this.#hasTwoLanes) return
    const caller = this.#caller
    const offsets = range(
      await offsetAt(caller, place, 'start'),
      await offsetAt(caller, place, 'end'),
    )
    this.positions.set(place, caller.setting.pick(offsets))
  }

  /** Resolves to the offsets of the records. With `wantsMore`, its minimum is more than the partition has. */
  async fetch(place: Place, wantsMore = false): Promise<number[]> {
    const caller = this.#caller
    const { account, pick } = caller.setting
    const { offset, origin } = await this.#position(place)
    const goesOn = origin === undefined && this.#next.get(place) === offset
    // Some consumers go on over a second connection, with a Fetch that does not wait.
    const isApart = goesOn && this.#hasTwoLanes && pick([true, false])
    const partitions = [
      {
        partition: place.partition,
        fetchOffset: offset,
        partitionMaxBytes: pick([1, 200, 50_000, 50_000]),
      },
    ]
    const request = {
      maxWaitMs: isApart ? 0 : 30,
      minBytes: 1,
      ...(wantsMore && LARGE_MINIMUM),
      isolationLevel: this.#isolationLevel,
      topics: [{ ...place, partitions }],
    }
    const answer = await caller.call(
      { ...place, isApart },
      fetchApi,
      pick([11, 13]),
      request,
      /OFFSET_OUT_OF_RANGE/,
    )
    const found = answer.response.responses[0]?.partitions[0]
    const own = { client: caller.client, group: this.#group?.name, ...place }
    const { next } = this.#of(answer)
    const positioned = { kind: 'positioned', ...own, offset, ...(origin && { origin }) }
    // The first offset of `sent` shows the position too, and a fetch without records has no effect.
    if (goesOn ? !isApart && !next.has(place) : next.get(place) !== offset)
      account.may(answer, positioned, { ...this.#unknown(), origin: undefined })
    if (answer.error !== undefined || found === undefined) {
      next.set(place, offset)
      this.#next.delete(place)
      this.positions.set(place, await offsetAt(caller, place, 'start'))
      return []
    }
    const { records, end } = contentOf(found.records)
    this.#received(answer, place, range(offset, end - 1), records)
    this.positions.set(place, Math.max(offset, end))
    next.set(place, Math.max(offset, end))
    this.#next.set(place, Math.max(offset, end))
    // The usual connection asks for the same records, and the consumer drops that response.
    if (isApart && records.length > 0 && pick([true, false])) {
      const first = partitions.map((it) => ({ ...it, partitionMaxBytes: 1 }))
      await caller.call(place, fetchApi, 13, {
        ...request,
        maxWaitMs: 30,
        topics: [{ ...place, partitions: first }],
      })
    }
    if (wantsMore && records.some((it) => it >= offset)) {
      const wait = { kind: 'below-minimum', ...own, offset, ...LARGE_MINIMUM }
      account[answer.to - answer.from >= LARGE_MINIMUM.maxWaitMs ? 'must' : 'may'](answer, wait)
    }
    if (this.#isolationLevel === 1 && found.lastStableOffset < found.highWatermark)
      account.may(
        answer,
        { kind: 'held-back', ...own, offset: found.lastStableOffset },
        this.#unknown(),
      )
    return records.filter((it) => it >= offset)
  }

  /** Acquires records in a new share session, and accepts or releases them as it closes the session. */
  async fetchShared(place: Place, memberId: string): Promise<void> {
    const caller = this.#caller
    const own = { groupId: this.#group?.name ?? '', memberId }
    const topicsWith = <T>(acknowledgementBatches: T[]) => [
      {
        topicId: place.topicId,
        partitions: [{ partitionIndex: place.partition, acknowledgementBatches }],
      },
    ]
    const limits = {
      maxWaitMs: 100,
      minBytes: 1,
      maxRecords: 10,
      batchSize: 10,
      forgottenTopicsData: [],
    }
    const answer = await caller.call(place, shareFetchApi, 1, {
      ...own,
      ...limits,
      shareSessionEpoch: 0,
      topics: topicsWith([]),
    })
    const found = answer.response.responses[0]?.partitions[0]
    const offsets = (found?.acquiredRecords ?? []).flatMap((it) =>
      range(Number(it.firstOffset), Number(it.lastOffset)),
    )
    const { records } = contentOf(found?.records)
    this.#received(answer, place, offsets, records)
    const batches = offsets.map((it) => ({
      firstOffset: it,
      lastOffset: it,
      acknowledgeTypes: [records.includes(it) ? caller.setting.pick([ACCEPT, RELEASE]) : GAP],
    }))
    const closing = await caller.call(place, shareAcknowledgeApi, 1, {
      ...own,
      shareSessionEpoch: -1,
      topics: topicsWith(batches),
    })
    const names = { client: caller.client, group: own.groupId, ...place }
    // A member is not told where its group begins, or how often a record may be delivered.
    caller.setting.account.may(
      { from: answer.from, to: closing.to },
      { kind: 'positioned', ...names },
    )
    for (const { firstOffset: offset, acknowledgeTypes } of batches) {
      const [type] = acknowledgeTypes
      if (type === GAP) continue
      const outcome = type === ACCEPT ? 'accepted' : 'released'
      caller.setting.account.must(closing, { kind: 'acknowledged', ...names, offset, outcome })
      if (type === RELEASE)
        caller.setting.account.may(closing, { kind: 'archived', ...names, offset })
    }
  }

  async #position(place: Place): Promise<{ offset: number; origin?: string }> {
    const known = this.positions.get(place)
    if (known !== undefined) return { offset: known }
    const committed = (await this.#group?.fetchOffset(this.#caller, place)) ?? -1
    if (committed >= 0) return { offset: committed, origin: 'commit' }
    const origin = this.#caller.setting.pick(['start', 'start', 'end'] as const)
    return { offset: await offsetAt(this.#caller, place, origin), origin }
  }

  #received(answer: Answer<unknown>, place: Place, offsets: number[], records: number[]): void {
    const { client, setting } = this.#caller
    const { received } = this.#group ?? this.#of(answer)
    for (const offset of offsets) {
      const key = `${place.topicId} ${place.partition} ${offset}`
      const sent = { kind: 'sent', client, group: this.#group?.name, ...place, offset }
      const earlier = received.get(key) ?? []
      // A consumer that still runs may have dropped what it had fetched, unless the group has committed that.
      const isDone =
        this.#group?.type === 'share' || offset < (this.#group?.highest.get(place) ?? 0)
      const isAgain = earlier.some((it) => isDone || it.hasEnded)
      const isRefetch = earlier.length > 0 && !isAgain
      const unknown = this.#unknown()
      if ('group' in unknown && earlier.length > 0) unknown['isRefetch'] = !isRefetch
      // The coordinator on another broker reports only the first and the last commit of a run.
      const isByCommit =
        isAgain && this.#group?.type !== 'share' && !earlier.some((it) => it.hasEnded)
      if (isByCommit && setting.cluster.brokers.length > 1)
        Object.assign(unknown, { isAgain: false, isRefetch: true })
      // A range may include the markers of transactions, and what compaction has removed.
      if (records.includes(offset))
        setting.account.must(answer, { ...sent, isAgain, isRefetch }, unknown)
      else setting.account.may(answer, sent, unknown)
      received.set(key, [...earlier, this])
    }
  }

  /** A Fetch names no group, so a broker cannot always tell consumers with one client id apart. */
  #unknown(): Record<string, unknown> {
    const isAmbiguous =
      this.#caller.setting.sharesIds && this.#group !== undefined && this.#group.type !== 'share'
    return isAmbiguous ? { group: undefined, isAgain: false } : {}
  }

  #of({ connection }: Answer<unknown>): { received: Group['received']; next: Map<Place, number> } {
    const known = this.#connections.get(connection) ?? { received: new Map(), next: new Map() }
    this.#connections.set(connection, known)
    return known
  }
}

/** The offsets of the records in the whole batches, and the offset after the last of those batches. */
function contentOf(bytes: unknown): { records: number[]; end: number } {
  const content = { records: [] as number[], end: 0 }
  if (!(bytes instanceof Uint8Array)) return content
  for (
    let at = 0;
    RecordBatch.wholeSizeBytes(bytes, at, bytes.length) > 0;
    at += RecordBatch.sizeBytes(bytes, at)
  ) {
    content.end = RecordBatch.nextOffset(bytes, at)
    if (!RecordBatch.isControl(bytes, at))
      content.records.push(...readRecords(bytes, at).records.map(({ offset }) => offset))
  }
  return content
}
