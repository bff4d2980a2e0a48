// What the requests of an application show about its client and its settings, whatever becomes of its records.
import { apiKeyOf } from '@actorlog/protocol'
import {
  type Answer,
  partitionName,
  type RefusedVersion,
  type Step,
  type Timed,
  type WireEvent,
} from './events.ts'

/** For each kind of entry. */
const ENTRIES_MAX = 1_000

/** Something that happened `count` times, first at `atMs`. */
export type Repeated<What> = Timed<What> & { count: number }

/** The commits of a group that were refused with one error. */
export type RefusedCommits = Repeated<{
  readonly group: string
  readonly errorCode: number
  /** Of the latest ones. */
  readonly times: number[]
}>

/** The notes of one run. */
export class ProtocolNotes {
  /** By API and version. */
  readonly refusedVersions: Map<string, Repeated<RefusedVersion>> = new Map()
  /** By group and error. */
  readonly refusedCommits: Map<string, RefusedCommits> = new Map()
  /** The groups of which a broker has accepted a commit. */
  readonly committedGroups: Set<string> = new Set()
  /** By topic; the first fetch with records of a transaction, or else the first. */
  readonly uncommittedReads: Map<string, Timed<{ isTransactional: boolean }>> = new Map()
  /** The replicas of each topic, as the application was told. */
  readonly replicas: Map<string, number> = new Map()
  /** By partition, what its consumer was told last; until it fetches from it. */
  readonly answers: Map<string, Timed<Answer>> = new Map()
  /** The application has asked for the list of all topics, so it need not name those that it uses. */
  listsAllTopics = false
  /** A producer has begun to add offsets to its transaction, and has not gone on. */
  unsentOffsets: Step | undefined

  observe(event: WireEvent, atMs: number): void {
    if (event.type === 'versionRefused')
      count(this.refusedVersions, `${event.api} ${event.version}`, { ...event, atMs })
    else if (event.type === 'other') this.#requested(apiKeyOf(event.apiKey ?? -1)?.name, atMs)
    else if (event.type === 'replicas') put(this.replicas, event.topic, event.count)
    else if (event.type === 'allTopicsListed') this.listsAllTopics = true
    else if (event.type === 'answered')
      for (const each of event.answers) put(this.answers, partitionName(each), { ...each, atMs })
    else if (event.type === 'readUncommitted') {
      const { topic, isTransactional } = event
      const known = this.uncommittedReads.get(topic)
      if (known === undefined || (isTransactional && !known.isTransactional))
        put(this.uncommittedReads, topic, { atMs, isTransactional })
    } else if (event.type === 'committed') {
      const {
        group,
        accepted,
        refused: [first],
      } = event
      if (accepted > 0 && this.committedGroups.size < ENTRIES_MAX) this.committedGroups.add(group)
      if (first === undefined) return
      const key = `${group} ${first.errorCode}`
      count(this.refusedCommits, key, { group, errorCode: first.errorCode, atMs, times: [] })
      const times = this.refusedCommits.get(key)?.times ?? []
      if (times.push(atMs) > ENTRIES_MAX) times.shift()
    }
  }

  #requested(api: string | undefined, atMs: number): void {
    if (api === 'AddOffsetsToTxn')
      this.unsentOffsets = {
        atMs,
        text: 'AddOffsetsToTxn was sent, and no TxnOffsetCommit followed',
        failure: { api: 'TxnOffsetCommit', error: 'NOT_SENT' },
      }
    else if (api === 'TxnOffsetCommit' || api === 'EndTxn' || api === 'InitProducerId')
      this.unsentOffsets = undefined
  }
}

function put<Value>(map: Map<string, Value>, key: string, value: Value): void {
  if (map.size < ENTRIES_MAX || map.has(key)) map.set(key, value)
}

function count<What>(map: Map<string, Repeated<What>>, key: string, first: Timed<What>): void {
  const known = map.get(key)
  if (known === undefined) put(map, key, { ...first, count: 1 })
  else known.count += 1
}
