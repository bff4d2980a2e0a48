// Follows where each group stands in each partition: what it has committed, and what it was sent.
import type { ClientEventOf, Place } from '@actorlog/actors'
import type { Tell } from './history-event.ts'
import type { Members } from './members.ts'
import { OffsetRanges } from './offset-ranges.ts'
import { keyOf, RecentMap } from './tables.ts'

/** One group in one partition. */
export interface GroupOffset {
  readonly topicId: string
  readonly sent: OffsetRanges
  /** Undefined if it is not known, as after a commit in a transaction, which may still abort. */
  committed?: number | undefined
  committedBy?: string
}

/** The offsets of one cluster's groups. */
export class GroupOffsets {
  readonly #tell: Tell
  readonly #members: Members
  readonly #all: RecentMap<GroupOffset>

  constructor(tell: Tell, members: Members, onLimit: (dropped: GroupOffset) => void) {
    this.#tell = tell
    this.#members = members
    this.#all = new RecentMap(onLimit)
  }

  of(group: string, { topicId, partition }: Place): GroupOffset {
    const key = keyOf(topicId, partition, group, this.#members.lifeOf(group))
    const offset = this.#all.get(key) ?? { topicId, sent: new OffsetRanges() }
    this.#all.set(key, offset)
    return offset
  }

  committed(event: ClientEventOf<'committed'>): void {
    const { client, group, memberId, firstOffset, offset, transactionalId } = event
    const state = this.of(group, event)
    const { committed: before = -1, committedBy } = state
    state.committed = transactionalId === undefined ? offset : undefined
    state.committedBy = client
    // Many consumers commit by a timer, also when nothing has changed.
    if (firstOffset === before && offset === before && committedBy === client) return
    const member = this.#members.find(event)
    this.#tell({
      ...{ kind: 'committed', client, group, firstOffset, offset, transactionalId },
      ...placeOf(event),
      member: member?.client === client ? member.number : undefined,
      isByMember: memberId !== '',
      previousOffset: firstOffset < before ? before : undefined,
    })
  }

  deleted(event: ClientEventOf<'offsetDeleted'>): void {
    const { client, group } = event
    this.of(group, event).committed = undefined
    this.#tell({ kind: 'offset-deleted', client, group, ...placeOf(event) })
  }
}

export function placeOf({ topic, topicId, partition }: Place): Place {
  return { topic, topicId, partition }
}
