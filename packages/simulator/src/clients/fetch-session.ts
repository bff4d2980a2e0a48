// The contents of one fetch to one broker. Within a session (KIP-227) requests and answers only contain what has
// changed since the last fetch; without one, every fetch is complete.
//
//   no session ──full──▶ id, epoch 1 ──changes──▶ epoch 2 ──▶ …   any error, or no answer ──▶ no session

import type { Caller } from '@actorlog/chaos/clients'
import { errorCodes } from '@actorlog/protocol'
import type { FetchRequestInput, FetchResponse } from '@actorlog/protocol/client'
import { byTopic, type Position, placeName } from './place.ts'

/** The first versions with sessions, and with topic ids. */
const SESSIONS_SINCE = 7
const IDS_SINCE = 13
/** The epoch of a fetch that neither has nor wants a session. */
const NO_SESSION = -1

interface Told extends Position {
  readonly leaderEpoch: number
}

const NOTHING: ReadonlyMap<string, Told> = new Map()

type Said = Pick<FetchRequestInput, 'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'>

/** The successive fetches of one client to one broker. */
export class FetchSession {
  readonly #caller: Caller
  readonly #isUsed: boolean
  readonly #partitionMaxBytes: number
  #id = 0
  #epoch = 0
  /** What the broker knows of each partition: the fetch offset, and the leader epoch that the client assumes. */
  #told = NOTHING

  constructor(caller: Caller, isUsed: boolean, partitionMaxBytes: number) {
    this.#caller = caller
    this.#isUsed = isUsed
    this.#partitionMaxBytes = partitionMaxBytes
  }

  /** True when partitions missing from an answer are unchanged. */
  get isPartial(): boolean {
    return this.#id !== 0 && this.#epoch > 0
  }

  /** The fields of a fetch for these partitions; marks them as sent. */
  say(positions: readonly Position[], version: number): Said {
    if (!this.#isUsed || version < SESSIONS_SINCE)
      return {
        sessionId: 0,
        sessionEpoch: NO_SESSION,
        topics: this.#listed(positions, version, (each) => this.#wanted(each)),
        forgottenTopicsData: undefined,
      }
    const before = this.isPartial ? this.#told : NOTHING
    const now = new Map<string, Told>()
    const changed: Position[] = []
    for (const position of positions) {
      const { topic, partition, offset } = position
      const leaderEpoch = this.#caller.leaderEpochOf(topic, partition)
      const name = placeName(position)
      const told = before.get(name)
      if (told?.offset !== offset || told.leaderEpoch !== leaderEpoch) changed.push(position)
      now.set(name, { topic, partition, offset, leaderEpoch })
    }
    const forgotten: Position[] = []
    for (const [name, told] of before) if (!now.has(name)) forgotten.push(told)
    this.#told = now
    return {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: this.#listed(changed, version, (each) => this.#wanted(each)),
      forgottenTopicsData:
        forgotten.length === 0
          ? undefined
          : this.#listed(forgotten, version, ({ partition }) => partition),
    }
  }

  /** The answer to the last fetch; undefined when there was none. */
  answered(response: FetchResponse | undefined): void {
    const isKept = response?.errorCode === errorCodes.NONE && response.sessionId !== 0
    this.#id = isKept ? response.sessionId : 0
    this.#epoch = isKept ? this.#epoch + 1 : 0
  }

  /** Groups by topic, which is named by id or by name, depending on the version. */
  #listed<Partition>(
    positions: readonly Position[],
    version: number,
    partitionOf: (position: Position) => Partition,
  ) {
    const usesIds = version >= IDS_SINCE
    return byTopic(positions).map(([topic, its]) => ({
      topic: usesIds ? undefined : topic,
      topicId: usesIds ? this.#caller.topicIdOf(topic) : undefined,
      partitions: its.map(partitionOf),
    }))
  }

  #wanted({ topic, partition, offset }: Position) {
    return {
      partition,
      currentLeaderEpoch: this.#caller.leaderEpochOf(topic, partition),
      fetchOffset: offset,
      partitionMaxBytes: this.#partitionMaxBytes,
    }
  }
}
