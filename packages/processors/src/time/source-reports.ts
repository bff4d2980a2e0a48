// With `keyBy`: tells every partition of the repartition topic how far a task's sources have come, since each gets only
// some of their records.
import { partitionsOf, type TopicIdentity } from '@actorlog/stateful-engine/cluster'
import type { Task } from '@actorlog/stateful-engine/program'
import { encodeReport, type SourceReport } from '../records/repartition-record.ts'
import type { Source } from './source.ts'

type Report = Omit<SourceReport, 'topic' | 'partition'>

const NOTHING: Report = { offset: 0n, streamTime: Number.NEGATIVE_INFINITY, isWaiting: false }

/** One for each task. */
export class SourceReports {
  readonly #task: Task
  readonly #sources: readonly Source[]
  readonly #blockedTime: () => number
  readonly #sent = new Map<Source, Report>()

  /** `blockedTime` gives the earliest time of the records that `keyBy` has failed on; infinite without one. */
  constructor(task: Task, sources: readonly Source[], blockedTime: () => number) {
    this.#task = task
    this.#sources = sources
    this.#blockedTime = blockedTime
  }

  /** The sources that have come further than the partitions know. */
  get unreported(): Source[] {
    return this.#sources.filter((source) => {
      const now = this.#reportOf(source)
      const { offset, streamTime, isWaiting } = this.#sent.get(source) ?? NOTHING
      return now.offset !== offset || now.streamTime !== streamTime || now.isWaiting !== isWaiting
    })
  }

  /** How far the task's partition of an input has come. */
  streamTime(input: string): number {
    for (const { topic, time } of this.#sources)
      if (topic.name === input) return Math.min(time, this.#blockedTime())
    return NOTHING.streamTime
  }

  send(repartition: TopicIdentity): void {
    for (const source of this.unreported) {
      const report = this.#reportOf(source)
      this.#sent.set(source, report)
      const value = encodeReport({
        topic: source.topic.name,
        partition: this.#task.partition,
        ...report,
      })
      for (const { partition } of partitionsOf(repartition))
        this.#task.send(repartition.name, { partition, value })
    }
  }

  /** An offset of -1 says that records before the source's position are still to come. */
  #reportOf({ topic, input, isWaiting }: Source): Report {
    const offset = this.#blockedTime() < Number.POSITIVE_INFINITY ? -1n : input.position
    return { offset, streamTime: this.streamTime(topic.name), isWaiting }
  }
}
