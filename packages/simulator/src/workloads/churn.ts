// A topic that is deleted and created again under the same name, repeatedly, while clients use it: they write, read,
// commit offsets, and must never find anything that an earlier topic of that name has left behind.
//
//   asked for ──its id is new──▶ lived in ──its time is over──▶ deleted ──nobody knows it any more──▶ asked for …

import type { Caller } from '@actorlog/chaos/clients'
import type { JsonFields } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import { History, lifeName } from '@actorlog/simulator-checkers/history'
import { Administrator } from '../clients/administrator.ts'
import { Lives } from '../clients/lives.ts'
import { Reader } from '../clients/reader.ts'
import { Resident } from '../clients/resident.ts'
import { Pace } from './pace.ts'
import type { RunningWorkload, Stage, WorkloadKind } from './workload.ts'

/** The pace of the changes. */
export interface ChurnParams extends JsonFields {
  /** The average time for which clients use one topic. */
  readonly lifeMs: number
  /** Their operations per second of virtual time. */
  readonly rate: number
}

const MS_PER_SECOND = 1000
const REQUEST_MS = 5_000
const REPLICAS_MAX = 3
const PARTITIONS_MAX = 3
const VALUES_MAX = 5
/** How often the topic's existence is checked. */
const LOOK_MS = 300
/** The last version of Fetch without topic ids: its readers continue with a recreated topic of the same name. */
const FETCH_BY_NAME = 12
const FETCH_WAIT_MS = 500
/** A setting that has no effect within a run, and tells topics apart. */
const MARK = 'retention.ms'
const MARK_MIN = 86_400_000

/** Creates, uses and deletes topics. */
export const churn: WorkloadKind<ChurnParams> = {
  name: 'churn',
  // Its producers name topics by id.
  needsKafka4: () => true,
  summary: 'a topic is deleted and made again under its name, and used each time',
  params: {
    lifeMs: { type: 'number', min: 500, max: 10_000, mild: 10_000 },
    rate: { type: 'number', min: 1, max: 20, mild: 2 },
  },
  calls: {
    often: ['Produce', 'Fetch'],
    seldom: ['CreateTopics', 'DeleteTopics', 'OffsetCommit', 'OffsetFetch', 'DescribeConfigs'],
  },
  start: (stage, plan) => new Churn(stage, plan.id, plan.params),
}

/** The next topic, as it is requested until it exists. */
interface Wanted {
  readonly random: Random
  readonly partitions: number
  readonly replicas: number
  readonly config: Readonly<Record<string, string>>
  /** Its creation was acknowledged; otherwise a request whose answer was lost may have created a different one. */
  isMade: boolean
}

/** A topic in use. */
interface Life {
  readonly topicId: string
  readonly partitions: number
  readonly endsAtMs: number
  readonly resident: Lives<Resident>
}

class Churn implements RunningWorkload {
  readonly #stage: Stage
  readonly #id: string
  readonly #params: ChurnParams
  readonly #administrator: Lives<Administrator>
  readonly #looks: Pace
  readonly #deeds: Pace
  /** Reads partition 0 by name, whichever topic currently has that name. */
  readonly #onlooker: Lives<Reader>
  #onlookersWay: Pick<Caller, 'leaderOf'> | undefined
  /** Ids of topics that are deleted, or will be. */
  readonly #past = new Set<string>()
  #wanted: Wanted
  #life: Life | undefined
  /** According to the newest metadata. */
  #topicId: string | undefined
  #isCalm = false

  constructor(stage: Stage, id: string, params: ChurnParams) {
    this.#stage = stage
    this.#id = id
    this.#params = params
    this.#wanted = this.#nextWanted()
    this.#administrator = new Lives(stage, 'newest', (parts) => {
      parts.caller.onMetadata(() => this.#noticed(parts.caller.topicIdOf(this.#topic)))
      return new Administrator(parts, stage.history, id)
    })
    this.#onlooker = new Lives(stage, 'newest', (parts) => {
      this.#onlookersWay = parts.caller
      // Not in the shared history: checkers could not tell topics of the same name apart. `unsettled` checks it.
      const reader = new Reader(parts, new History(() => 0), {
        ...{ workload: id, via: 'assign', isolation: 'uncommitted', usesSessions: true },
        ...{ apiVersion: FETCH_BY_NAME, waitMs: FETCH_WAIT_MS, requestMs: REQUEST_MS },
        retryMs: LOOK_MS,
      })
      reader.assign([{ topic: this.#topic, partition: 0, offset: 0 }])
      return reader
    })
    this.#looks = new Pace(stage, {
      key: 'look',
      gapMs: LOOK_MS,
      act: () => this.#look(),
    })
    this.#deeds = new Pace(stage, {
      key: 'op',
      gapMs: MS_PER_SECOND / params.rate,
      act: (random, ordinal) => {
        if (stage.wants(ordinal)) this.#act(random, ordinal)
      },
    })
  }

  /** Keeps the current topic. */
  calm(): void {
    this.#isCalm = true
    this.#looks.hold()
  }

  hold(): void {
    this.calm()
    this.#deeds.hold()
  }

  unsettled(): readonly string[] {
    const resident = this.#life?.resident.client
    const isQuiet = resident?.isQuiet ?? true
    if (!isQuiet) return [`sends of workload ${this.#id} are still pending`]
    const [endOffset = 0] = (resident?.positions ?? [])
      .filter(({ partition }) => partition === 0)
      .map(({ offset }) => offset)
    const offset = this.#onlooker.client?.positions[0]?.offset ?? endOffset
    // The leader may be a broker that was not healed.
    const isLed = (this.#onlookersWay?.leaderOf(this.#topic, 0) ?? -1) >= 0
    if (!isLed || offset >= endOffset) return []
    return [`the reader of ${this.#topic} by name is at offset ${offset}, not ${endOffset}`]
  }

  close(): void {
    this.hold()
    this.#life?.resident.close()
    this.#onlooker.close()
    this.#administrator.close()
  }

  get #topic(): string {
    return `churned-${this.#id}`
  }

  /** Requests may get lost, so they are repeated. */
  #look(): void {
    const { client } = this.#administrator
    if (client === undefined) return
    const topicId = this.#topicId
    if (this.#life === undefined) {
      if (topicId === undefined) this.#make(client)
      else this.#delete(client, topicId)
    } else if (this.#stage.nowMs >= this.#life.endsAtMs) this.#endLife(this.#life, client)
    client.refresh()
  }

  #noticed(topicId: string | undefined): void {
    this.#topicId = topicId
    if (topicId === undefined || this.#life !== undefined || this.#past.has(topicId)) return
    this.#life = this.#lifeIn(topicId)
  }

  #nextWanted(): Wanted {
    const number = this.#past.size
    const random = this.#stage.random(`life/${number}`)
    return {
      random,
      partitions: 1 + random.below(PARTITIONS_MAX),
      replicas: 1 + random.below(Math.min(REPLICAS_MAX, this.#stage.brokers)),
      // Half of the topics have no settings: on those, leftovers of an earlier topic show.
      config: random.below(2) === 0 ? {} : { [MARK]: String(MARK_MIN + number) },
      isMade: false,
    }
  }

  #make(administrator: Administrator): void {
    if (this.#isCalm) return
    const wanted = this.#wanted
    const { partitions, replicas, config } = wanted
    const topic = this.#topic
    const request = { type: 'createTopic', topic, partitions, replicas, config } as const
    administrator.ask(request, (isDone) => {
      wanted.isMade ||= isDone
      administrator.refresh()
    })
  }

  /** The next one is created immediately, while there are traces of the last one everywhere. */
  #delete(administrator: Administrator, topicId: string): void {
    administrator.ask({ type: 'deleteTopic', topic: this.#topic, topicId }, (isDone) => {
      if (isDone) this.#make(administrator)
    })
  }

  #lifeIn(topicId: string): Life {
    const { random, isMade, partitions, config } = this.#wanted
    const group = `churn-${this.#id}`
    const options = {
      topic: this.#topic,
      topicId,
      name: lifeName(this.#topic, this.#past.size + 1),
      workload: this.#id,
      group,
      requestMs: REQUEST_MS,
      found: (broker: number) => this.#stage.coordinatorFound(group, broker),
      partitions: isMade ? partitions : 1,
      madeWith: isMade ? config : undefined,
    }
    return {
      topicId,
      partitions: options.partitions,
      endsAtMs: this.#stage.nowMs + 2 * this.#params.lifeMs * random.next(),
      resident: new Lives(
        this.#stage,
        'newest',
        (parts) => new Resident(parts, this.#stage.history, options),
      ),
    }
  }

  /** Its clients stop before the topic is deleted, so that they cannot miss anything. */
  #endLife({ topicId, resident }: Life, administrator: Administrator): void {
    resident.close()
    this.#life = undefined
    this.#past.add(topicId)
    this.#wanted = this.#nextWanted()
    this.#delete(administrator, topicId)
  }

  #act(random: Random, ordinal: number): void {
    const resident = this.#life?.resident.client
    if (resident === undefined) return
    switch (random.below(4)) {
      case 0:
        return resident.keepPlace()
      case 1:
        return resident.lookAtSettings()
      default: {
        const partition = random.below(this.#life?.partitions ?? 1)
        const count = 1 + random.below(VALUES_MAX)
        const values = Array.from({ length: count }, (_, at) => `${this.#id}/${ordinal}/${at}`)
        resident.write(ordinal, partition, values)
      }
    }
  }
}
