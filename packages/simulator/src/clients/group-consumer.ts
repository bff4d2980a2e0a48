// A consumer of a group: when it is assigned partitions, it fetches the committed offsets, reads from there, and
// commits its progress; before it gives partitions up, it commits once more.

import type { ClientParts } from '@actorlog/chaos/clients'
import { Coordinator } from '@actorlog/chaos/clients'
import type { History } from '@actorlog/simulator-checkers/history'
import { GroupOffsets } from './group-offsets.ts'
import { LateClaims } from './late-claims.ts'
import { Member, type MemberOptions } from './member.ts'
import { type Place, type Position, placeName } from './place.ts'
import { Reader, type ReaderOptions } from './reader.ts'

/** The options of a group's consumer. */
export interface GroupConsumerOptions
  extends Omit<MemberOptions, 'assigned' | 'revoked'>,
    Omit<ReaderOptions, 'via'> {
  /** The interval between commits. */
  readonly commitMs: number
  /** Commits and sends its group requests only after others may have its partitions: they must be refused. */
  readonly isHeedless: boolean
  /** Called for each coordinator that is found. */
  found(broker: number): void
}

/** One consumer. */
export class GroupConsumer {
  readonly #parts: ClientParts
  readonly #options: GroupConsumerOptions
  readonly #member: Member
  readonly #offsets: GroupOffsets
  readonly #claims: LateClaims
  readonly #reader: Reader
  /** The last committed offset of each partition. */
  #committed = new Map<string, number>()
  #cancelTimer: () => void = () => {}
  #cancelLateWords: () => void = () => {}

  constructor(parts: ClientParts, history: History, options: GroupConsumerOptions) {
    this.#parts = parts
    this.#options = options
    const coordinator = new Coordinator(parts, options)
    this.#offsets = new GroupOffsets(parts, history, coordinator, options)
    this.#claims = new LateClaims(parts, history, coordinator, options)
    this.#reader = new Reader(parts, history, { ...options, via: 'group' })
    this.#member = new Member(parts, history, coordinator, {
      ...options,
      assigned: (places) => this.#begin(places),
      revoked: (isLost, done) => this.#giveUp(isLost, done),
    })
  }

  /** True while it is a member of the group, or when it never will be again. */
  get isSettled(): boolean {
    return this.#member.isIn || this.#member.isGone
  }

  /** The partitions assigned to it. */
  get places(): readonly Place[] {
    return this.#member.places
  }

  get isGone(): boolean {
    return this.#member.isGone
  }

  /** Its current generation; -1 when it is not a member. */
  get generation(): number {
    return this.#member.isIn ? this.#member.identity.generation : -1
  }

  /** Leaves the group gracefully. */
  leave(): void {
    this.#member.leave(() => this.close())
  }

  close(): void {
    this.#cancelTimer()
    this.#cancelLateWords()
    this.#member.close()
    this.#reader.close()
  }

  #begin(places: readonly Place[]): void {
    const { generation } = this.#member.identity
    this.#offsets.read(places, (positions) => {
      if (!this.#member.isIn || this.#member.identity.generation !== generation) return
      if (positions === undefined) {
        this.#later(this.#options.retryMs, () => this.#begin(places))
        return
      }
      // A group without commits starts at the beginning.
      const from = positions.map(({ topic, partition, offset }) => {
        return { topic, partition, offset: Math.max(0, offset) }
      })
      this.#committed = new Map(from.map((each) => [placeName(each), each.offset]))
      this.#reader.assign(from)
      this.#commitLater()
    })
  }

  #giveUp(isLost: boolean, done: () => void): void {
    this.#cancelTimer()
    const read = this.#uncommitted()
    this.#reader.assign([])
    const who = this.#member.identity
    if (this.#options.isHeedless) {
      this.#cancelLateWords = this.#parts.doors.timer(this.#options.commitMs, () => {
        this.#claims.make(who)
        if (read.length > 0) this.#offsets.commit(read, who, () => {})
      })
      return done()
    }
    if (isLost || read.length === 0) return done()
    this.#offsets.commit(read, who, done)
  }

  #commitLater(): void {
    this.#later(this.#options.commitMs, () => {
      const read = this.#uncommitted()
      if (read.length === 0) return this.#commitLater()
      for (const each of read) this.#committed.set(placeName(each), each.offset)
      const { generation } = this.#member.identity
      this.#offsets.commit(read, this.#member.identity, () => {
        if (this.#member.identity.generation === generation) this.#commitLater()
      })
    })
  }

  #uncommitted(): readonly Position[] {
    return this.#reader.positions
      .filter((each) => this.#committed.get(placeName(each)) !== each.offset)
      .map(({ topic, partition, offset }) => ({ topic, partition, offset }))
  }

  #later(ms: number, due: () => void): void {
    this.#cancelTimer()
    this.#cancelTimer = this.#parts.doors.timer(ms, due)
  }
}
