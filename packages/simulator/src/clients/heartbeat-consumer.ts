// A member of a consumer group (KIP-848) or a streams group (KIP-1071). Each heartbeat is a `claim` of the partitions
// that it owns; what the response adds is `assigned`, and what it takes away is committed and then `revoked`.

import type { ClientParts } from '@actorlog/chaos/clients'
import { Coordinator, type CoordinatorOptions } from '@actorlog/chaos/clients'
import { errorCodes, errorOf } from '@actorlog/protocol'
import type {
  AssignedOperation,
  ClaimOperation,
  History,
} from '@actorlog/simulator-checkers/history'
import { GroupOffsets } from './group-offsets.ts'
import type { HeartbeatProtocol, HeartbeatResult } from './heartbeat-protocol.ts'
import type { GroupOptions, Identity } from './member-requests.ts'
import { type Place, type Position, placeName } from './place.ts'
import { Reader, type ReaderOptions } from './reader.ts'

/** The first version of OffsetCommit with member epochs. */
const MEMBER_EPOCH_SINCE = 9

/** The options of such a consumer. */
export interface HeartbeatConsumerOptions
  extends GroupOptions,
    CoordinatorOptions,
    Omit<ReaderOptions, 'via'> {
  /** Undefined for a dynamic member. */
  readonly instance: string | undefined
  readonly commitMs: number
  /** How long it takes to give partitions up; heartbeats go on meanwhile. */
  readonly revokeMs: number
  /** After giving partitions up, it commits for them once more with the epoch in which it owned them. */
  readonly commitsLate?: boolean
}

/** After these errors, a client is no longer a member. */
const REMOVED: ReadonlySet<number> = new Set([
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.FENCED_MEMBER_EPOCH,
  errorCodes.FENCED_INSTANCE_ID,
  errorCodes.GROUP_ID_NOT_FOUND,
])

/** One consumer. */
export class HeartbeatConsumer {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #options: HeartbeatConsumerOptions
  readonly #coordinator: Coordinator
  readonly #offsets: GroupOffsets
  readonly #reader: Reader
  readonly #protocol: HeartbeatProtocol
  #epoch = 0
  #owned: readonly Place[] = []
  /** Still owned, but no longer read. */
  #revoking: readonly Place[] = []
  /** The late commit that waits for a later epoch. */
  #late: { readonly positions: readonly Position[]; readonly who: Identity } | undefined
  #isGone = false
  #ordinal = 0
  readonly #committed = new Map<string, number>()
  readonly #timers = new Map<string, () => void>()

  constructor(
    parts: ClientParts,
    history: History,
    options: HeartbeatConsumerOptions,
    protocolOf: (coordinator: Coordinator) => HeartbeatProtocol,
  ) {
    this.#parts = parts
    this.#history = history
    this.#options = options
    this.#coordinator = new Coordinator(parts, options)
    this.#protocol = protocolOf(this.#coordinator)
    this.#offsets = new GroupOffsets(parts, history, this.#coordinator, {
      ...options,
      commitVersionMin: MEMBER_EPOCH_SINCE,
    })
    this.#reader = new Reader(parts, history, { ...options, via: 'group' })
    parts.caller.refresh()
    this.#later('heartbeat', 0, () => this.#heartbeat())
    this.#commitLater()
  }

  /** 0 when it is not a member. */
  get epoch(): number {
    return this.#epoch
  }

  get places(): readonly Place[] {
    return this.#owned
  }

  /** Leaves without waiting for its last commit. */
  leave(): void {
    this.#commit(() => {})
    this.#drop(this.#owned)
    this.#stop()
    this.#protocol.leave(this.#identity.memberId, () => this.close())
  }

  close(): void {
    this.#stop()
    this.#reader.close()
  }

  #stop(): void {
    this.#isGone = true
    for (const cancel of this.#timers.values()) cancel()
  }

  get #identity(): Identity {
    const memberId = `client-${this.#parts.client}`
    return { generation: this.#epoch, memberId, instance: this.#options.instance }
  }

  /** The fields that all of its operations have. */
  #operation(): Pick<
    ClaimOperation,
    'client' | 'workload' | 'ordinal' | 'group' | 'member' | 'generation'
  > {
    const { workload, group } = this.#options
    const { memberId: member, generation } = this.#identity
    return {
      client: this.#parts.client,
      workload,
      ordinal: this.#ordinal++,
      group,
      member,
      generation,
    }
  }

  #heartbeat(): void {
    const sender = { memberId: this.#identity.memberId, epoch: this.#epoch, owned: this.#owned }
    const claim = this.#history.called<ClaimOperation>({
      f: 'claim',
      ...this.#protocol.claim(sender),
      ...this.#operation(),
      partitions: this.#owned,
    })
    this.#protocol.heartbeat(sender, (end) => {
      let pauseMs = this.#options.retryMs
      if ('failure' in end) {
        this.#history.end(claim, end.failure === 'unsent' ? 'fail' : 'info', { error: end.failure })
      } else if (end.response.errorCode === errorCodes.NONE) {
        this.#history.end(claim, 'ok')
        pauseMs = end.response.heartbeatIntervalMs
        if (!this.#isGone) this.#follow(end.response)
      } else {
        const { errorCode } = end.response
        this.#history.end(claim, 'fail', { error: errorOf(errorCode).name })
        this.#coordinator.heard(errorCode)
        if (REMOVED.has(errorCode)) {
          this.#drop(this.#owned)
          this.#epoch = 0
        }
      }
      this.#later('heartbeat', pauseMs, () => this.#heartbeat())
    })
  }

  #follow({ memberEpoch, assigned }: HeartbeatResult): void {
    const { revokeMs, commitsLate } = this.#options
    if (this.#late !== undefined && this.#late.who.generation < this.#epoch) {
      this.#offsets.commit(this.#late.positions, this.#late.who, () => {})
      this.#late = undefined
    }
    this.#epoch = memberEpoch
    const listed = new Set(assigned.map(placeName))
    const revoked = this.#owned.filter((place) => !listed.has(placeName(place)))
    if (revoked.length > 0 && this.#revoking.length === 0) {
      this.#revoking = revoked
      this.#later('revoke', revokeMs, () => {
        if (commitsLate) {
          const names = new Set(revoked.map(placeName))
          const positions = this.#reader.positions.filter((each) => names.has(placeName(each)))
          if (positions.length > 0) this.#late = { positions, who: this.#identity }
        }
        this.#commit(() => {
          if (this.#revoking === revoked) this.#drop(revoked)
        })
        this.#stopReading(revoked)
      })
    }
    const held = new Set(this.#owned.map(placeName))
    const added = assigned.filter((place) => !held.has(placeName(place)))
    if (added.length === 0) return
    this.#owned = [...this.#owned, ...added]
    this.#record('assigned', added)
    this.#begin(added)
  }

  /** Reads from the committed offsets on. */
  #begin(added: readonly Place[]): void {
    const wanted = (): readonly Place[] =>
      added.filter((place) => this.#owned.includes(place) && !this.#revoking.includes(place))
    if (wanted().length === 0) return
    this.#offsets.read(wanted(), (positions) => {
      if (this.#isGone) return
      if (positions === undefined) {
        this.#later(`begin ${added.map(placeName)}`, this.#options.retryMs, () =>
          this.#begin(added),
        )
        return
      }
      const names = new Set(wanted().map(placeName))
      // A group without commits starts at the beginning.
      const from = positions
        .filter((each) => names.has(placeName(each)))
        .map(({ topic, partition, offset }) => ({ topic, partition, offset: Math.max(0, offset) }))
      for (const each of from) this.#committed.set(placeName(each), each.offset)
      this.#reader.assign([...this.#reader.positions, ...from])
    })
  }

  #drop(places: readonly Place[]): void {
    if (places.length === 0) return
    this.#timers.get('revoke')?.()
    this.#stopReading(places)
    this.#revoking = []
    this.#owned = this.#owned.filter((place) => !places.includes(place))
    this.#record('revoked', places)
  }

  #stopReading(places: readonly Place[]): void {
    const names = new Set(places.map(placeName))
    this.#reader.assign(this.#reader.positions.filter((each) => !names.has(placeName(each))))
  }

  #record(f: AssignedOperation['f'], places: readonly Place[]): void {
    const partitions = places.map(({ topic, partition }) => ({ topic, partition }))
    const operation = { f, ...this.#operation(), partitions, isIncremental: true } as const
    this.#history.end(this.#history.called<AssignedOperation>(operation), 'ok')
  }

  #commit(done: () => void): void {
    const read = this.#reader.positions.filter(
      (each) => this.#committed.get(placeName(each)) !== each.offset,
    )
    for (const each of read) this.#committed.set(placeName(each), each.offset)
    if (read.length === 0) done()
    else this.#offsets.commit(read, this.#identity, done)
  }

  #commitLater(): void {
    this.#later('commit', this.#options.commitMs, () => this.#commit(() => this.#commitLater()))
  }

  #later(name: string, ms: number, due: () => void): void {
    this.#timers.get(name)?.()
    if (!this.#isGone) this.#timers.set(name, this.#parts.doors.timer(ms, due))
  }
}
