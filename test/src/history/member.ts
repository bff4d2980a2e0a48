// A simulated member of a group. It sends heartbeats by itself, and accounts for its assignments and its end.
import {
  consumerGroupHeartbeatApi,
  heartbeatApi,
  joinGroupApi,
  leaveGroupApi,
  shareGroupHeartbeatApi,
  syncGroupApi,
} from '@actorlog/protocol/client'
import {
  decodeAssignment,
  encodeAssignment,
  encodeSubscription,
} from '@actorlog/protocol/consumer-protocol'
import { assignmentText, type Fields, type Period } from './account.ts'
import type { Caller, Place } from './caller.ts'
import type { Group } from './group.ts'
import { Reader } from './reader.ts'

export const SESSION_MS = 6_000
export const HEARTBEAT_MS = 400
const REBALANCE_MS = 20_000
/** After this time, the timing 'fast' removes a member without a connection. */
const DISCONNECTED_MS = 1_000
const TIMER_DELAY_MS = 500

export class Member {
  readonly caller: Caller
  readonly group: Group
  readonly reader: Reader
  id: string
  epoch = 0
  /** Undefined until it has joined. */
  assigned: readonly Place[] | undefined
  /** When the last heartbeat was sent that has changed nothing. */
  steadyAt = 0
  readonly #places: readonly Place[]
  readonly #topic: string
  readonly #startedAt: number
  readonly #heartbeats: Promise<void>
  #turn: Promise<void> = Promise.resolve()
  #isStopped = false

  constructor(caller: Caller, group: Group, places: readonly Place[], id: string) {
    this.caller = caller
    this.group = group
    this.reader = new Reader(caller, group)
    this.id = group.type === 'classic' ? '' : id
    this.#places = places
    this.#topic = places[0]?.topic ?? ''
    this.#startedAt = caller.setting.now()
    this.#heartbeats = this.#run()
    this.#heartbeats.catch(caller.setting.fail)
  }

  /** The member keeps its partitions during the work. */
  betweenHeartbeats(work: () => Promise<void>): Promise<void> {
    this.#turn = this.#turn.then(work)
    return this.#turn
  }

  /** Resolves when the coordinator no longer has the member. */
  async end(how: 'leave' | 'crash' | 'silence' | 'eviction', admin: Caller): Promise<void> {
    const { caller } = this
    const { account, now, sleep, timing } = caller.setting
    this.#isStopped = true
    await this.#heartbeats
    this.reader.hasEnded = true
    if (how === 'eviction' && this.group.type === 'classic') {
      const { coordinator, name: groupId } = this.group
      const answer = await admin.call(coordinator, leaveGroupApi, 4, {
        groupId,
        members: [{ memberId: this.id }],
      })
      const byClient = admin.client === caller.client ? undefined : admin.client
      account.must(answer, { ...this.#event('left'), byClient })
      await caller.refused(
        coordinator,
        heartbeatApi,
        3,
        { groupId, memberId: this.id, generationId: this.epoch },
        /UNKNOWN_MEMBER_ID/,
      )
      return caller.close()
    }
    if (how === 'leave') {
      const reason =
        this.group.type === 'classic' ? caller.setting.pick([undefined, 'it is done']) : undefined
      account.must(await this.#leave(reason), {
        ...this.#event('left'),
        byClient: undefined,
        reason,
      })
      return caller.close()
    }
    const from = now()
    await this.#beat()
    if (how === 'crash') {
      caller.close()
      account.must({ from, to: now() + TIMER_DELAY_MS }, this.#event('disconnected'))
    }
    const isEarly = how === 'crash' && timing === 'fast'
    const waitMs = isEarly ? DISCONNECTED_MS : SESSION_MS
    await sleep(waitMs + TIMER_DELAY_MS)
    const removal = isEarly
      ? { cause: 'disconnected' }
      : { cause: 'session-timeout', timeoutMs: SESSION_MS }
    account.must({ from: from + waitMs, to: now() }, { ...this.#event('removed'), ...removal })
    caller.close()
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      await this.betweenHeartbeats(() => this.#beat())
      await this.caller.setting.sleep(HEARTBEAT_MS)
    }
  }

  async #beat(): Promise<void> {
    const [at, epoch, assigned] = [this.caller.setting.now(), this.epoch, this.assigned]
    await (this.group.type === 'classic' ? this.#beatClassic() : this.#beatNewer())
    this.steadyAt = epoch === this.epoch && assigned === this.assigned ? at : 0
  }

  async #beatClassic(): Promise<void> {
    const { caller } = this
    const { coordinator, name: groupId } = this.group
    const own = () => ({ groupId, memberId: this.id, generationId: this.epoch })
    if (this.assigned !== undefined) {
      const { error } = await caller.call(coordinator, heartbeatApi, 3, own(), /REBALANCE/)
      if (error === undefined) return
    }
    this.steadyAt = 0
    const protocols = [
      { name: 'range', metadata: encodeSubscription({ topics: [this.#topic], userData: null }, 0) },
    ]
    const join = {
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_MS,
      protocolType: 'consumer',
      protocols,
    }
    for (;;) {
      const from = caller.setting.now()
      const { response, error, to } = await caller.call(
        coordinator,
        joinGroupApi,
        caller.setting.pick([3, 5]),
        { ...own(), ...join },
        /MEMBER_ID_REQUIRED/,
      )
      caller.setting.account.may(
        { from, to },
        { ...this.#event('joining'), isAgain: this.assigned !== undefined },
      )
      this.id = response.memberId
      if (error !== undefined) continue
      this.epoch = response.generationId
      const assignments = response.members.map(({ memberId }, nth, { length }) => {
        const partitions = this.#places
          .map((it) => it.partition)
          .filter((it) => (it + this.epoch) % length === nth)
        return {
          memberId,
          assignment: encodeAssignment(
            { assignedPartitions: [{ topic: this.#topic, partitions }], userData: null },
            0,
          ),
        }
      })
      const synced = await caller.call(
        coordinator,
        syncGroupApi,
        3,
        { ...own(), assignments },
        /REBALANCE/,
      )
      if (synced.error === undefined)
        return this.#assign(synced, decodeAssignment(synced.response.assignment).assignedPartitions)
    }
  }

  async #beatNewer(): Promise<void> {
    const answer = await this.#heartbeat(this.epoch)
    const { memberEpoch, assignment } = answer.response
    if (this.epoch === 0)
      this.caller.setting.account.may(answer, { ...this.#event('joining'), isAgain: false })
    if (assignment !== null || this.epoch === 0)
      this.#assign(answer, assignment?.topicPartitions ?? [])
    this.epoch = memberEpoch
  }

  #heartbeat(memberEpoch: number) {
    const { coordinator, name: groupId, type } = this.group
    const request = {
      groupId,
      memberId: this.id,
      memberEpoch,
      ...(memberEpoch === 0 && {
        subscribedTopicNames: [this.#topic],
        rebalanceTimeoutMs: REBALANCE_MS,
      }),
    }
    if (type === 'share') return this.caller.call(coordinator, shareGroupHeartbeatApi, 1, request)
    const assigned = this.assigned ?? []
    const topicPartitions = assigned
      .slice(0, 1)
      .map(({ topicId }) => ({ topicId, partitions: assigned.map((it) => it.partition) }))
    return this.caller.call(coordinator, consumerGroupHeartbeatApi, 1, {
      ...request,
      topicPartitions,
    })
  }

  #leave(reason: string | undefined): Promise<Period> {
    const { coordinator, name: groupId, type } = this.group
    if (type !== 'classic') return this.#heartbeat(-1)
    return reason === undefined
      ? this.caller.call(coordinator, leaveGroupApi, 1, { groupId, memberId: this.id })
      : this.caller.call(coordinator, leaveGroupApi, 5, {
          groupId,
          members: [{ memberId: this.id, reason }],
        })
  }

  #assign(period: Period, topics: readonly { readonly partitions: readonly number[] }[]): void {
    const { account } = this.caller.setting
    const partitions = topics.flatMap((it) => it.partitions)
    const assigned = this.#places.filter((it) => partitions.includes(it.partition))
    const isSame = JSON.stringify(assigned) === JSON.stringify(this.assigned ?? [])
    if (this.assigned === undefined)
      account.must({ from: this.#startedAt, to: period.to }, this.#event('joined'))
    account[isSame ? 'may' : 'must'](period, {
      ...this.#event('assigned'),
      assignment: assignmentText([{ topic: this.#topic, partitions }]),
      partitionCount: partitions.length,
    })
    for (const place of this.#places)
      if (this.group.type === 'classic' || !assigned.includes(place))
        this.reader.positions.delete(place)
    this.assigned = assigned
  }

  #event(kind: string): Fields {
    return { kind, client: this.caller.client, group: this.group.name }
  }
}
