// An administrator works beside the load: topics are created, extended, changed and deleted, leaders are elected, and
// everything is described. These topics are its own; for the others it only elects leaders.

import type { Dialect } from '@actorlog/chaos/clients'
import type { JsonFields } from '@actorlog/chaos/plan'
import type { AdminRequest } from '@actorlog/chaos/world'
import {
  describeClusterApi,
  describeConfigsApi,
  describeGroupsApi,
  describeTopicPartitionsApi,
  listGroupsApi,
} from '@actorlog/protocol/client'
import { Administrator } from '../clients/administrator.ts'
import { Lives } from '../clients/lives.ts'
import { DIALECTS } from './choices.ts'
import { partitionsOf } from './load.ts'
import { Pace } from './pace.ts'
import type { RunningWorkload, Stage, WorkloadKind } from './workload.ts'

/** The parameters of an administrator. */
export interface AdministrationParams extends JsonFields {
  /** Requests per second of virtual time. */
  readonly rate: number
  /** The number of names for its topics: with few, a name is soon reused. */
  readonly names: number
  readonly dialect: Dialect
}

type Draw = { below(bound: number): number }

const MS_PER_SECOND = 1000
const REPLICAS_MAX = 3
const PARTITIONS_MAX = 4
const TOPIC_RESOURCE = 2
const LIMIT = 100

/** Runs an administrator. */
export const administration: WorkloadKind<AdministrationParams> = {
  name: 'administration',
  summary:
    'topics come, grow, change and go beside the load; leaders are elected, all is described',
  params: {
    rate: { type: 'number', min: 0.1, max: 10, mild: 0.5 },
    names: { type: 'number', min: 1, max: 5, mild: 1 },
    dialect: DIALECTS,
  },
  start: (stage, plan) => new Administration(stage, plan.id, plan.params),
}

class Administration implements RunningWorkload {
  readonly #stage: Stage
  readonly #id: string
  readonly #params: AdministrationParams
  readonly #administrator: Lives<Administrator>
  readonly #requests: Pace

  constructor(stage: Stage, id: string, params: AdministrationParams) {
    this.#stage = stage
    this.#id = id
    this.#params = params
    this.#administrator = new Lives(
      stage,
      params.dialect,
      (parts) => new Administrator(parts, stage.history, id),
    )
    this.#requests = new Pace(stage, {
      key: 'op',
      gapMs: MS_PER_SECOND / params.rate,
      act: (random, ordinal) => {
        const { client } = this.#administrator
        if (client !== undefined && stage.wants(ordinal)) this.#act(client, random)
      },
    })
  }

  calm(): void {
    this.hold()
  }

  hold(): void {
    this.#requests.hold()
  }

  unsettled(): readonly string[] {
    return []
  }

  close(): void {
    this.hold()
    this.#administrator.close()
  }

  #act(administrator: Administrator, random: Draw): void {
    if (random.below(3) === 0) this.#describe(administrator, random)
    else administrator.ask(this.#request(random))
  }

  #request(random: Draw): AdminRequest {
    const topic = `${this.#id}-passing-${random.below(this.#params.names)}`
    const count = 1 + random.below(PARTITIONS_MAX)
    switch (random.below(6)) {
      case 0:
      case 1: {
        const replicas = 1 + random.below(Math.min(REPLICAS_MAX, this.#stage.brokers))
        return { type: 'createTopic', topic, partitions: count, replicas }
      }
      case 2:
        return { type: 'deleteTopic', topic }
      case 3:
        return { type: 'createPartitions', topic, count: count + 1 }
      case 4: {
        const values = { 'retention.ms': random.below(2) === 0 ? null : '86400000' }
        return { type: 'alterConfig', topic, values }
      }
      default: {
        const places = partitionsOf(this.#stage)
        const place = places[random.below(places.length)] ?? { topic, partition: 0 }
        return { type: 'electLeaders', ...place }
      }
    }
  }

  #describe(administrator: Administrator, random: Draw): void {
    const name = this.#stage.topics[random.below(this.#stage.topics.length)]?.name ?? ''
    const request = { type: 'describe', topic: name }
    switch (random.below(5)) {
      case 0: {
        const resource = {
          resourceType: TOPIC_RESOURCE,
          resourceName: name,
          configurationKeys: null,
        }
        const body = () => ({ resources: [resource] })
        return administrator.call(describeConfigsApi, body, request, ({ results }) => results)
      }
      case 1: {
        const body = () => ({ topics: [{ name }], responsePartitionLimit: LIMIT, cursor: null })
        return administrator.call(describeTopicPartitionsApi, body, request, ({ topics }) => topics)
      }
      case 2:
        return administrator.call(
          describeGroupsApi,
          () => ({ groups: ['group-W1', 'group-W2', 'group-W3'] }),
          request,
          ({ groups }) => groups,
        )
      case 3:
        return administrator.call(
          listGroupsApi,
          () => ({}),
          request,
          (answer) => [answer],
        )
      default:
        return administrator.call(
          describeClusterApi,
          () => ({}),
          request,
          (answer) => [answer],
        )
    }
  }
}
