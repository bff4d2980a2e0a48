// What an operator does to a topic while an application uses it.
import type { ParamRange } from '@actorlog/chaos/faults'
import { pick } from '@actorlog/chaos/plan'
import type { Admin, NewTopic } from '@actorlog/client'
import type { LibraryStage } from '../library-workload.ts'
import { Service } from '../process/service.ts'
import { choice } from './choices.ts'

/** The parameters that allow changes. */
export type ChangeParams = {
  readonly rate: number
  readonly change: string
  readonly retention?: string
}

export const CHANGE: ParamRange = choice('none', 'none', 'add-partitions', 'recreate')
export const RETENTION: ParamRange = choice('none', 'none', 'delete-records', 'time')

const CHANGE_EVERY_SECONDS = 10
const PARTITIONS_MAX = 5
const LOOK_MS = 500

/** The settings of a topic with this `retention`. */
export function retentionConfig(retention: string): Readonly<Record<string, string>> {
  if (retention !== 'time') return {}
  return { 'retention.ms': '1500', 'internal.segment.bytes': '1024', 'file.delete.delay.ms': '0' }
}

/** The operator of one topic. */
export class TopicChanges {
  readonly #stage: LibraryStage
  readonly #topic: string
  readonly #rate: number
  readonly #kinds: readonly string[]
  readonly #operator: Service<Admin> | undefined

  /** `again` is how a deleted topic is created again; by default, as it was at first. */
  constructor(
    stage: LibraryStage,
    topic: string,
    { rate, change, retention }: ChangeParams,
    again?: NewTopic,
  ) {
    this.#stage = stage
    this.#topic = topic
    this.#rate = rate
    this.#kinds = [change, ...(retention === 'delete-records' ? [retention] : [])].filter(
      (kind) => kind !== 'none',
    )
    if (this.#kinds.length === 0) return
    this.#operator = new Service(stage, async (client) => client.admin)
    if (change === 'recreate')
      this.#createWhenMissing(again ? [again] : stage.topics.filter(({ name }) => name === topic))
  }

  /** Now and then, an operation of the workload comes with a change. */
  operate(ordinal: number): void {
    const random = this.#stage.random(`change/${ordinal}`)
    if (this.#operator?.calls !== 0 || random.next() * CHANGE_EVERY_SECONDS * this.#rate >= 1)
      return
    const topic = this.#topic
    const kind = pick(this.#kinds, random)
    const partitions = this.#stage.partitions(topic)
    const deletions = this.#stage.logs(topic).flatMap(({ isDeleted, partition, records }) => {
      const last = records.at(-1)
      return isDeleted || last === undefined
        ? []
        : [{ topic, partition, before: BigInt(last.offset) }]
    })
    this.#operator.use(async (admin, process) => {
      process.tell(`${kind} ${topic}`)
      if (kind === 'recreate') await admin.deleteTopics([topic])
      else if (kind === 'delete-records') await admin.deleteRecords(deletions)
      else if (partitions < PARTITIONS_MAX) await admin.createPartitions(topic, partitions + 1)
    })
  }

  /** Also after a deletion that a fault has delayed or repeated. */
  #createWhenMissing(topics: readonly NewTopic[]): void {
    if (this.#stage.partitions(this.#topic) === 0 && this.#operator?.calls === 0)
      this.#operator.use((admin) => admin.createTopics(topics, { ifNotExists: true }))
    this.#stage.later(LOOK_MS, () => this.#createWhenMissing(topics))
  }
}
