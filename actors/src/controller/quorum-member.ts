// This replica's membership of the quorum: performs what `Raft` decides, on the log and towards the other members, and
// tells its controller what has been committed. Lives inside the controller's actor.
import type { Uuid } from '@actorlog/bytes'
import type { MetadataImage } from '@actorlog/metadata'
import {
  type QuorumVoters,
  Raft,
  type RaftEffect,
  type RaftRequest,
  type RaftResponse,
  type RaftTimeouts,
  withRecords,
  withSnapshotBytes,
} from '@actorlog/raft'
import type { ActorRef, Context, ReplyTo } from '@actorlog/runtime'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import { gateAnswer, gateRequest } from '../protocols/gate-request.ts'
import type { MetadataLog, Synced } from './metadata-log.ts'

/** For the quorum's own requests. Raft gives them up earlier, but learns from late responses how long to wait. */
const QUORUM_TIMEOUT_MS = 8_000

/** The identity of this member. */
export interface MemberOptions {
  readonly nodeId: number
  readonly clusterId: string
  readonly voters: readonly number[]
  readonly directoryId: Uuid
  readonly listsVoters: boolean
  readonly endpoints: QuorumVoters[number]['endpoints']
  readonly joins: boolean
  readonly timeouts: RaftTimeouts
}

/** The member's callbacks to its controller. */
export interface MemberEvents {
  /** Everything below is committed. */
  committed(highWatermark: number): void
  /** The leader has sent a snapshot, which replaces all previous state. */
  restored(image: MetadataImage): void
  /** This member leads, and everything from earlier epochs is committed. */
  activated(): void
  roleChanged(role: RaftEffect<never> & { type: 'changeRole' }): void
}

/** A request to another member, remembered until it is answered. */
export interface Sent {
  readonly to: number
  readonly correlationId: number
  readonly api: RaftResponse['api']
}

/** The messages that a member sends to itself. */
export interface MemberMessages {
  sent(message: { readonly parts: readonly Uint8Array[]; readonly carry: Sent }): void
  raftDue(message: object): void
  syncDue(message: object): void
  synced(message: Synced): void
}

type QuorumReply = ReplyTo<{ readonly response: RaftResponse }>
type Effect = RaftEffect<Waiter>
type Of<Type extends Effect['type']> = Extract<Effect, { type: Type }>

/** The recipient of an answer from raft: a member of the quorum, or a local decision. */
type Waiter =
  { readonly type: 'quorum'; readonly replyTo: QuorumReply } | { readonly type: 'decision' }

/** Raft on top of the metadata log. Every call performs all effects before it returns. */
export class QuorumMember {
  readonly raft: Raft<Waiter>
  readonly #options: MemberOptions
  readonly #log: MetadataLog
  readonly #events: MemberEvents
  readonly #context: Context<MemberMessages>
  readonly #gates = new Map<number, ActorRef<GateProtocol>>()
  #performing = 0
  readonly #afterwards: (() => void)[] = []

  constructor(
    options: MemberOptions,
    log: MetadataLog,
    events: MemberEvents,
    context: Context<MemberMessages>,
  ) {
    this.#options = options
    this.#log = log
    this.#events = events
    this.#context = context
    const draw = () => context.random.next()
    this.raft = new Raft<Waiter>({ ...options, draw }, log, log.quorumState)
  }

  /** The gate of the leader, unless that is this member or unknown. */
  get leaderGate(): ActorRef<GateProtocol> | undefined {
    const { leaderId } = this.raft
    return leaderId === undefined ? undefined : this.#gates.get(leaderId)
  }

  isConnectedTo(id: number): boolean {
    return this.#gates.has(id)
  }

  start(): void {
    this.#perform(this.raft.start(this.#context.now))
  }

  ask(request: RaftRequest, replyTo: QuorumReply): void {
    this.#perform(this.raft.ask(request, { type: 'quorum', replyTo }, this.#context.now))
  }

  answered({ to, correlationId, api }: Sent, parts: readonly Uint8Array[]): void {
    const response = { api, body: gateAnswer(api, parts) } as RaftResponse
    this.#perform(this.raft.answered(to, correlationId, response, this.#context.now))
  }

  unanswered({ to, correlationId }: Sent): void {
    this.#perform(this.raft.unanswered(to, correlationId, this.#context.now))
  }

  due(): void {
    this.#perform(this.raft.due(this.#context.now))
  }

  /** Syncs everything appended in this turn, while followers already receive it. */
  sync(): void {
    if (this.raft.role === 'leader') this.#perform(this.raft.flushing(this.#context.now))
    this.#log.sync()
  }

  synced({ endOffset, error }: Synced): void {
    if (error !== undefined) throw error
    this.#perform(this.raft.synced(endOffset, this.#context.now))
  }

  listVoters(absent: number | undefined): void {
    this.#perform(this.raft.listVoters(absent, this.#context.now))
  }

  resign(): void {
    this.#perform(this.raft.resign(this.#context.now))
  }

  /** Appends as leader; false when nothing was written. */
  append(batch: Uint8Array, recordCount: number): boolean {
    const before = this.#log.endOffset
    const waiter: Waiter = { type: 'decision' }
    this.#perform(this.raft.append(batch, recordCount, waiter, this.#context.now))
    return this.#log.endOffset > before
  }

  /** Another member's gate; undefined when that member is down. */
  peerChanged(id: number, gate: ActorRef<GateProtocol> | undefined): void {
    const { now } = this.#context
    if (gate === undefined) this.#gates.delete(id)
    else this.#gates.set(id, gate)
    this.#perform(gate === undefined ? this.raft.lost(id, now) : this.raft.found(id, now))
  }

  /** Performs effects in order; calls that an effect leads to are made after the last of them. */
  #perform(effects: readonly Effect[]): void {
    this.#performing++
    for (const effect of effects) this.#performOne(effect)
    this.#performing--
    while (this.#performing === 0) {
      const next = this.#afterwards.shift()
      if (next === undefined) return
      next()
    }
  }

  #performOne(effect: Effect): void {
    const context = this.#context
    switch (effect.type) {
      case 'sync':
        return context.atTurnEnd({ type: 'syncDue' })
      case 'send':
        return this.#send(effect)
      case 'reply':
        return this.#reply(effect.waiter, effect.response)
      case 'replyWithRecords': {
        const records = this.#log.read(effect.offset, effect.maxBytes)
        const body = withRecords(effect.response, records)
        return this.#reply(effect.waiter, { api: 'fetch', body })
      }
      case 'replyWithSnapshot': {
        const bytes = this.#log.readSnapshot(effect.id, effect.position, effect.maxBytes)
        const body = withSnapshotBytes(effect.response, bytes)
        return this.#reply(effect.waiter, { api: 'fetchSnapshot', body })
      }
      case 'commit':
        return this.#events.committed(effect.highWatermark)
      case 'activate':
        this.#afterwards.push(() => {
          // A leader that was removed from the voters resigns with the very commit that would make it active.
          if (this.raft.isActive) this.#events.activated()
        })
        return
      case 'changeRole':
        return this.#events.roleChanged(effect)
      case 'startTimer':
        return context.startTimer('raft', Math.max(0, effect.at - context.now), { type: 'raftDue' })
      // The fate of an append shows in the high watermark, or in the loss of leadership.
      case 'answerAppend':
      case 'stop':
        return
      default:
        return this.#write(effect)
    }
  }

  #write(effect: Of<LogEffect>): void {
    const log = this.#log
    const { timestamp } = this.#context
    switch (effect.type) {
      case 'persist':
        log.persist(effect.state, this.#options.voters)
        return this.#perform(effect.then)
      case 'append':
        return log.append(effect.batch, effect.baseOffset, effect.epoch, timestamp)
      case 'appendLeaderChange':
        return log.appendLeaderChange(effect, timestamp)
      case 'appendVoters':
        return log.appendVoters(effect, timestamp)
      case 'appendAsFollower':
        return log.appendAsFollower(effect.records, this.raft.epoch, timestamp)
      case 'truncate':
        return log.truncate(effect.endOffset, timestamp)
      case 'writeSnapshot':
        return log.writeSnapshot(effect.id, effect.position, effect.bytes)
      case 'installSnapshot':
        return this.#events.restored(log.installSnapshot(effect.id, timestamp))
      default:
        return effect satisfies never
    }
  }

  #send({ to, correlationId, request }: Of<'send'>): void {
    const gate = this.#gates.get(to)
    const carry: Sent = { to, correlationId, api: request.api }
    // That member is down: the same as a missing answer.
    if (gate === undefined) return void this.#afterwards.push(() => this.unanswered(carry))
    const message = gateRequest(request.api, this.#options.nodeId, request.body)
    const options = { timeoutMs: QUORUM_TIMEOUT_MS, carry: carry }
    this.#context.ask(gate, message, 'sent', options)
  }

  #reply(waiter: Waiter, response: RaftResponse): void {
    if (waiter.type === 'quorum') this.#context.reply(waiter.replyTo, { response })
  }
}

/** Effects that change the disk. */
type LogEffect =
  | 'persist'
  | 'append'
  | 'appendLeaderChange'
  | 'appendVoters'
  | 'appendAsFollower'
  | 'truncate'
  | 'writeSnapshot'
  | 'installSnapshot'
