// Members of a share group (KIP-932) work off all partitions as a queue. They accept most records, and release, reject,
// renew or forget the others; they join and leave at random times, and the first one always stays.

import type { ClientParts } from '@actorlog/chaos/clients'
import { Coordinator, type CoordinatorOptions } from '@actorlog/chaos/clients'
import type { JsonFields } from '@actorlog/chaos/plan'
import { errorCodes } from '@actorlog/protocol'
import { describeShareGroupOffsetsApi } from '@actorlog/protocol/client'
import type { ShareOffsetsOperation } from '@actorlog/simulator-checkers/history'
import { Lives } from '../clients/lives.ts'
import { placeName } from '../clients/place.ts'
import { ShareMember } from '../clients/share-member.ts'
import { Load, partitionsOf } from './load.ts'
import { Pace } from './pace.ts'
import type { RunningWorkload, Stage, WorkloadKind } from './workload.ts'

const REQUEST_MS = 5_000
/** The broker asks share coordinators and leaders in turn. */
const DESCRIBE_MS = 25_000
const LOOK_EVERY_MS = 500

/** The parameters of a share group. Its lock duration and delivery limit are the brokers' settings. */
export interface ShareGroupParams extends JsonFields {
  readonly members: number
  /** The average time between members joining or leaving; 0: all stay. */
  readonly churnMs: number
  readonly maxRecords: number
  /** Acquire mode `record_limit`. */
  readonly isStrict: boolean
  /** The longest time between a fetch and its acknowledgements. */
  readonly workMs: number
  /** Of 100 records, how many are not simply accepted. */
  readonly troublePercent: number
  /** Operations of the producer per second of virtual time. */
  readonly rate: number
}

/** The requests of its clients, for the faults that act on requests. */
export const SHARE_GROUP_CALLS: NonNullable<WorkloadKind['calls']> = {
  often: ['Produce'],
  seldom: ['FindCoordinator', 'ShareGroupHeartbeat', 'ShareFetch', 'ShareAcknowledge'],
}

/** Locks, acknowledgements, the share coordinator. */
export const shareGroup: WorkloadKind<ShareGroupParams> = {
  name: 'share-group',
  needsKafka4: () => true,
  summary:
    'members of a share group acquire records and acknowledge them, while members come and go',
  params: {
    members: { type: 'number', min: 2, max: 5, mild: 2 },
    churnMs: { type: 'number', min: 500, max: 10_000, mild: 0 },
    maxRecords: { type: 'number', min: 10, max: 500, mild: 100 },
    isStrict: { type: 'flag', mild: false },
    workMs: { type: 'number', min: 1, max: 500, mild: 50 },
    troublePercent: { type: 'number', min: 0, max: 30, mild: 10 },
    rate: { type: 'number', min: 1, max: 30, mild: 5 },
  },
  calls: SHARE_GROUP_CALLS,
  isWriter: true,
  start: (stage, plan) => new ShareGroup(stage, plan.id, plan.params),
}

class ShareGroup implements RunningWorkload {
  readonly #stage: Stage
  readonly #id: string
  readonly #params: ShareGroupParams
  readonly #coordinatorOptions: CoordinatorOptions
  readonly #load: Load
  readonly #members: (Lives<ShareMember> | undefined)[]
  readonly #churn: Pace | undefined
  #isCalm = false
  #observer: ClientParts | undefined
  #isClosed = false
  /** From the newest description of the group. */
  #lags = new Map<string, number>()

  constructor(stage: Stage, id: string, params: ShareGroupParams) {
    this.#stage = stage
    this.#id = id
    this.#params = params
    const group = `group-${id}`
    this.#coordinatorOptions = {
      group,
      requestMs: REQUEST_MS,
      found: (broker) => stage.coordinatorFound(group, broker),
    }
    this.#load = new Load(stage, {
      ...{ workload: id, producers: 1, rate: params.rate, valuesMax: 5, valueBytes: 64, acks: -1 },
      ...{ isIdempotent: true, inFlightMax: 1, codec: 'none', dialect: 'newest' },
    })
    this.#members = Array.from({ length: params.members }, () => this.#newMember())
    if (params.churnMs <= 0) return
    this.#churn = new Pace(stage, {
      key: 'share-churn',
      gapMs: params.churnMs,
      act: (random) => this.#turn(1 + random.below(this.#members.length - 1)),
    })
  }

  calm(): void {
    this.#isCalm = true
    this.#churn?.hold()
  }

  hold(): void {
    this.#load.hold()
    this.#observer = this.#stage.openClient('newest')
    this.#describe(this.#observer, new Coordinator(this.#observer, this.#coordinatorOptions))
  }

  /** In the end the group has finished every record, unless faults have taken data that it depends on. */
  unsettled(): readonly string[] {
    const { group } = this.#coordinatorOptions
    const sends = this.#load.isQuiet ? [] : [`sends of workload ${this.#id} are still pending`]
    if (!this.#stage.isCoordinated(group) || !this.#stage.areDisksIntact()) return sends
    const behind = partitionsOf(this.#stage)
      .map(placeName)
      .filter((name) => this.#lags.get(name) !== 0)
    return behind.length === 0
      ? sends
      : [...sends, `${group} has not finished ${behind.join(', ')}`]
  }

  close(): void {
    this.#isClosed = true
    this.#churn?.hold()
    this.#load.close()
    this.#observer?.caller.close()
    for (const each of this.#members) each?.close()
  }

  #describe(observer: ClientParts, coordinator: Coordinator): void {
    if (this.#isClosed) return
    const { history } = this.#stage
    const { group } = this.#coordinatorOptions
    const fields = { client: observer.client, workload: this.#id, ordinal: 0, group }
    const body = { groups: [{ groupId: group, topics: null }] }
    coordinator.call(
      describeShareGroupOffsetsApi,
      () => body,
      DESCRIBE_MS,
      (end) => {
        const described = 'response' in end ? end.response.groups[0] : undefined
        coordinator.heard(described?.errorCode ?? errorCodes.NONE)
        if (described?.errorCode === errorCodes.NONE && !this.#isClosed) {
          const offsets = described.topics.flatMap(({ topicName: topic, partitions }) =>
            partitions.map(({ partitionIndex: partition, startOffset, lag }) => ({
              topic,
              partition,
              startOffset,
              lag,
            })),
          )
          this.#lags = new Map(offsets.map((it) => [placeName(it), it.lag]))
          history.end(
            history.called<ShareOffsetsOperation>({ f: 'shareOffsets', ...fields, offsets }),
            'ok',
          )
        }
        this.#stage.later(LOOK_EVERY_MS, () => this.#describe(observer, coordinator))
      },
    )
  }

  #newMember(): Lives<ShareMember> {
    const stage = this.#stage
    const { maxRecords, isStrict, workMs, troublePercent } = this.#params
    const options = {
      ...this.#coordinatorOptions,
      ...{ workload: this.#id, brokers: stage.brokers, maxRecords, isStrict, workMs },
      topics: stage.topics.map(({ name }) => name),
      troubleRate: () => (this.#isCalm ? 0 : troublePercent / 100),
    }
    return new Lives(stage, 'newest', (parts) => new ShareMember(parts, stage.history, options))
  }

  /** Removes or adds a member. */
  #turn(at: number): void {
    const member = this.#members[at]?.release()
    member?.leave()
    this.#members[at] = member === undefined ? this.#newMember() : undefined
  }
}
