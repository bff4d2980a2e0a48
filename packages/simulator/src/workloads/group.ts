// Consumers of one group share all partitions, read, and commit what they have read. Members join and leave at random
// times; the first one always stays, so that the group can stabilize.

import type { Dialect } from '@actorlog/chaos/clients'
import { Coordinator } from '@actorlog/chaos/clients'
import type { JsonFields } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import type { CodecName } from '@actorlog/records'
import { AbsentMember } from '../clients/absent-member.ts'
import type { Appetite } from '../clients/appetite.ts'
import { GroupConsumer } from '../clients/group-consumer.ts'
import { GroupMonitor } from '../clients/group-monitor.ts'
import { Lives } from '../clients/lives.ts'
import { OffsetKeeper } from '../clients/offset-keeper.ts'
import { placeName } from '../clients/place.ts'
import { APPETITES, CODECS, DIALECTS } from './choices.ts'
import { Load, partitionsOf } from './load.ts'
import { LoneMembers } from './lone-members.ts'
import { Pace } from './pace.ts'
import type { RunningWorkload, Stage, WorkloadKind } from './workload.ts'

/** The parameters of a group. */
export interface GroupParams extends JsonFields {
  readonly members: number
  /** The average time between members joining or leaving; 0: all stay. */
  readonly churnMs: number
  readonly sessionMs: number
  readonly rebalanceMs: number
  readonly heartbeatMs: number
  readonly commitMs: number
  /** Members keep their partitions across restarts (KIP-345). */
  readonly isStatic: boolean
  /** Two members use the same instance id, so that one must be fenced. Only with static members. */
  readonly hasTwin: boolean
  /** Operations of the producer per second of virtual time. */
  readonly rate: number
  readonly codec: CodecName
  readonly dialect: Dialect
  readonly usesSessions: boolean
  readonly appetite: Appetite
  /** Members commit after they have given up their partitions instead of before. */
  readonly isHeedless: boolean
  /** The average time between reads of the group's offsets by a monitor; 0: there is none. */
  readonly looksMs: number
  /** The average time between members that join and never send SyncGroup; 0: there are none. */
  readonly absentMs: number
  /** The average time between operations on the offsets of a group without members; 0: there are none. */
  readonly byHandMs: number
  /** The average time between arrivals of members with a group of their own; 0: there are none. */
  readonly aloneMs: number
}

const REQUEST_MS = 5_000
const RETRY_MS = 100
const FETCH_WAIT_MS = 500
const VALUES_MAX = 5
const VALUE_BYTES = 64
/** Only a few offsets are read, over and over: that way one that goes back is noticed. */
const PLACES_LOOKED_AT = 2
/** Half of the manual operations read an offset; one in this many deletes the group, and another one an offset. */
const DEEDS = 10

/** Members, commits, rebalances. */
export const group: WorkloadKind<GroupParams> = {
  name: 'group',
  summary: 'consumers of a group read and commit, while members come and go',
  params: {
    members: { type: 'number', min: 1, max: 6, mild: 1 },
    // Faster churn would keep the group rebalancing all the time.
    churnMs: { type: 'number', min: 1_000, max: 20_000, mild: 0 },
    sessionMs: { type: 'number', min: 6_000, max: 20_000, mild: 10_000 },
    rebalanceMs: { type: 'number', min: 2_000, max: 15_000, mild: 10_000 },
    heartbeatMs: { type: 'number', min: 300, max: 3_000, mild: 1_000 },
    commitMs: { type: 'number', min: 100, max: 5_000, mild: 1_000 },
    isStatic: { type: 'flag', mild: false },
    hasTwin: { type: 'flag', mild: false },
    rate: { type: 'number', min: 1, max: 30, mild: 2 },
    codec: CODECS,
    dialect: DIALECTS,
    usesSessions: { type: 'flag', mild: false },
    appetite: APPETITES,
    isHeedless: { type: 'flag', mild: false },
    looksMs: { type: 'number', min: 50, max: 5_000, mild: 0 },
    absentMs: { type: 'number', min: 2_000, max: 40_000, mild: 0 },
    byHandMs: { type: 'number', min: 100, max: 5_000, mild: 0 },
    aloneMs: { type: 'number', min: 300, max: 10_000, mild: 0 },
  },
  calls: {
    often: ['Produce', 'Fetch'],
    seldom: [
      'FindCoordinator',
      'JoinGroup',
      'SyncGroup',
      'Heartbeat',
      'OffsetCommit',
      'OffsetFetch',
      'DeleteGroups',
      'OffsetDelete',
    ],
  },
  isWriter: true,
  start: (stage, plan) => new Group(stage, plan.id, plan.params),
}

class Group implements RunningWorkload {
  readonly #stage: Stage
  readonly #id: string
  readonly #params: GroupParams
  readonly #load: Load
  readonly #members: (Lives<GroupConsumer> | undefined)[]
  readonly #churn: Pace | undefined
  readonly #monitor: Lives<GroupMonitor> | undefined
  readonly #looks: Pace | undefined
  /** At most one at a time. */
  #absent: AbsentMember | undefined
  readonly #absences: Pace | undefined
  readonly #keeper: Lives<OffsetKeeper> | undefined
  readonly #keeping: Pace | undefined
  readonly #alone: LoneMembers | undefined

  constructor(stage: Stage, id: string, params: GroupParams) {
    this.#stage = stage
    this.#id = id
    this.#params = params
    const { rate, codec, dialect, isHeedless } = params
    this.#load = new Load(stage, {
      workload: id,
      producers: 1,
      rate,
      valuesMax: VALUES_MAX,
      valueBytes: VALUE_BYTES,
      acks: -1,
      isIdempotent: true,
      inFlightMax: 1,
      codec,
      dialect,
      isHeedless,
    })
    this.#members = Array.from({ length: params.members }, (_, at) => this.#newMember(at))
    if (params.looksMs > 0) {
      this.#monitor = this.#newMonitor()
      this.#looks = new Pace(stage, {
        key: 'look',
        gapMs: params.looksMs,
        act: (random) => this.#look(random),
      })
    }
    // Older plans lack the parameter.
    if (params.absentMs > 0)
      this.#absences = new Pace(stage, {
        key: 'absent',
        gapMs: params.absentMs,
        act: () => this.#loseOne(),
      })
    if (params.byHandMs > 0) {
      this.#keeper = new Lives(
        stage,
        dialect,
        (parts) => new OffsetKeeper(parts, stage.history, this.#way(`${this.#group}-by-hand`)),
      )
      this.#keeping = new Pace(stage, {
        key: 'by-hand',
        gapMs: params.byHandMs,
        act: (random) => this.#keep(random),
      })
    }
    if (params.aloneMs > 0) this.#alone = new LoneMembers(stage, id, params.aloneMs)
    if (params.churnMs <= 0) return
    this.#churn = new Pace(stage, {
      key: 'churn',
      gapMs: params.churnMs,
      // The first member always stays.
      act: (random) => this.#turn(random.below(this.#members.length)),
    })
  }

  /** The last one to leave hands its partitions to those who stay: nobody joins later to cause another rebalance. */
  calm(): void {
    this.#absences?.hold()
    this.#alone?.calm()
    if (this.#churn === undefined) return
    this.#churn.hold()
    const last = this.#members.findLastIndex((lives) => (lives?.client?.places.length ?? 0) > 0)
    if (last > 0) this.#turn(last)
  }

  hold(): void {
    this.#looks?.hold()
    this.#keeping?.hold()
    this.#alone?.hold()
    this.#load.hold()
  }

  /** The group is stable when all members are in the same generation and no partition is left to one that is gone. */
  unsettled(): readonly string[] {
    const sends = this.#load.isQuiet ? [] : [`sends of workload ${this.#id} are still pending`]
    const others = [...sends, ...(this.#alone?.unsettled() ?? [])]
    const consumers = this.#members.flatMap((lives) => lives?.client ?? [])
    const words = this.#unrest(consumers)
    return words === undefined || !this.#stage.isCoordinated(this.#group)
      ? others
      : [...others, words]
  }

  #unrest(consumers: readonly GroupConsumer[]): string | undefined {
    if (consumers.some(({ isSettled }) => !isSettled))
      return `a member of ${this.#group} has not joined`
    const members = consumers.filter(({ isGone }) => !isGone)
    const generations = new Set(members.map(({ generation }) => generation))
    if (generations.size > 1)
      return `members of ${this.#group} are in different generations: ${[...generations].join(', ')}`
    const owned = new Set(members.flatMap(({ places }) => places.map(placeName)))
    const left = partitionsOf(this.#stage).filter((place) => !owned.has(placeName(place)))
    if (left.length === 0 || members.length === 0) return undefined
    return `no live member of ${this.#group} owns ${left.map(placeName).join(', ')}`
  }

  close(): void {
    this.#churn?.hold()
    this.#load.close()
    for (const each of this.#members) each?.close()
    this.#looks?.hold()
    this.#monitor?.close()
    this.#absences?.hold()
    this.#absent?.close()
    this.#keeping?.hold()
    this.#keeper?.close()
    this.#alone?.close()
  }

  get #group(): string {
    return `group-${this.#id}`
  }

  #newMember(at: number): Lives<GroupConsumer> {
    const { commitMs, usesSessions, appetite } = this.#params
    const { isStatic, hasTwin, isHeedless, members, dialect } = this.#params
    const name = hasTwin && at === members - 1 ? 0 : at
    const options = {
      ...this.#membership(),
      instance: isStatic ? `${this.#group}-${name}` : undefined,
      ...{ commitMs, usesSessions, appetite, isHeedless },
      isolation: 'uncommitted',
      rack: this.#stage.racks[at % this.#stage.racks.length],
      waitMs: FETCH_WAIT_MS,
      retryMs: RETRY_MS,
    } as const
    return new Lives(
      this.#stage,
      // Old versions do not support static members.
      isStatic ? 'newest' : dialect,
      (parts) => new GroupConsumer(parts, this.#stage.history, options),
    )
  }

  #newMonitor(): Lives<GroupMonitor> {
    const { dialect } = this.#params
    return new Lives(
      this.#stage,
      dialect,
      (parts) => new GroupMonitor(parts, this.#stage.history, this.#way()),
    )
  }

  /** The options that all members share. */
  #membership() {
    const { sessionMs, heartbeatMs } = this.#params
    // Members learn of a rebalance by a heartbeat: with a shorter timeout they would always be too late.
    const rebalanceMs = Math.max(this.#params.rebalanceMs, 2 * heartbeatMs)
    const topics = this.#stage.topics.map((topic) => topic.name)
    return { ...this.#way(), topics, sessionMs, rebalanceMs, heartbeatMs }
  }

  /** Adds a member that the others wait for in vain. */
  #loseOne(): void {
    if (this.#absent?.isOver === false) return
    const parts = this.#stage.openClient(this.#params.dialect)
    const options = this.#membership()
    const coordinator = new Coordinator(parts, options)
    const absent = new AbsentMember(parts, this.#stage.history, coordinator, options)
    parts.onCrash(() => absent.close())
    this.#absent = absent
  }

  /** How clients find the group's coordinator. */
  #way(group = this.#group) {
    const found = (broker: number) => this.#stage.coordinatorFound(group, broker)
    return { workload: this.#id, group, requestMs: REQUEST_MS, found }
  }

  #look(random: Random): void {
    const place = partitionsOf(this.#stage)[random.below(PLACES_LOOKED_AT)]
    if (place !== undefined) this.#monitor?.client?.look(place, random.below(3) === 0)
  }

  #keep(random: Random): void {
    const place = partitionsOf(this.#stage)[random.below(PLACES_LOOKED_AT)]
    const keeper = this.#keeper?.client
    if (place === undefined || keeper === undefined) return
    const what = random.below(DEEDS)
    if (what === 0) keeper.forgetAll()
    else if (what === 1) keeper.forget(place)
    else if (what < DEEDS / 2) keeper.commit(place)
    else keeper.look(place)
  }

  /** Removes or adds a member. */
  #turn(at: number): void {
    if (at === 0) return
    const consumer = this.#members[at]?.release()
    if (consumer !== undefined && !consumer.isGone) {
      consumer.leave()
      this.#members[at] = undefined
    } else {
      this.#members[at] = this.#newMember(at)
    }
  }
}
