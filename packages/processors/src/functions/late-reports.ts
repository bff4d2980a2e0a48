// Counts a transaction's late records, and its late or incomplete lookups, and reports each kind when it is committed.
// Not before, since the records are handled again if the commit fails.

import type { ClientEvent, FetchedRecord } from '@actorlog/client'
import { plural } from '@actorlog/io-interfaces/wording'
import { messageOf } from '@actorlog/runtime/actors'
import { warn } from '@actorlog/stateful-engine/cluster'
import type { Task } from '@actorlog/stateful-engine/program'
import { placeOfRecord } from '../records/steps.ts'
import { sourceName } from '../records/watermark.ts'
import type { ProcessorSettings, TableSettings } from '../settings.ts'
import { deadLettersOf } from '../store/internal-topics.ts'
import type { IncompleteLookup } from '../tables/incomplete-lookups.ts'

type LateEvent = Extract<ClientEvent, { type: 'recordsLate' | 'lookupsLate' | 'lookupsIncomplete' }>

/** One for each task. */
export class LateReports {
  readonly #settings: ProcessorSettings
  readonly #task: Task
  /** In this transaction, by source, table or cause. */
  readonly #tallies = new Map<string | object, { count: number }>()

  constructor(settings: ProcessorSettings, task: Task) {
    this.#settings = settings
    this.#task = task
  }

  /** `writer` is the processor that has sent the record, if any. */
  countRecord({ topic, partition, offset }: FetchedRecord, writer: string | undefined): void {
    const { name: processor, owner } = this.#settings
    this.#count(sourceName(topic, partition), (count) => {
      const message = `${owner} got ${plural(count, 'late record')} of ${topic}-${partition}, from offset ${offset} on, and keeps such records in '${deadLettersOf(this.#settings)}'; ${this.#cureFor(topic, writer)}`
      return { type: 'recordsLate', message, processor, topic, partition, offset, count }
    })
  }

  /** `raw` is undefined when a window closes. */
  countLookup(table: TableSettings, raw: FetchedRecord | undefined): void {
    const { name: processor, owner } = this.#settings
    const topic = table.topic.name
    const first = raw === undefined ? 'a window that closed' : placeOfRecord(raw)
    this.#count(table, (count) => {
      const message = `${owner} made ${plural(count, 'lookup')} further back than the history of the table '${topic}', the first for ${first}; such a lookup finds nothing if its key has changed since, so raise 'history'`
      return { type: 'lookupsLate', message, processor, topic, count }
    })
  }

  countIncomplete({ subject, eventOf, isReal }: IncompleteLookup): void {
    this.#count(subject, eventOf, isReal)
  }

  /** A new transaction begins. */
  clear(): void {
    this.#tallies.clear()
  }

  #cureFor(topic: string, writer: string | undefined): string {
    const cure = "raise the window's grace, or take them with the function 'late'"
    if (writer === undefined || !this.#settings.writers.get(topic)?.noWaitFor.includes(writer))
      return cure
    return `move '${writer}' from 'noWaitFor' to 'filledBy', or ${cure}`
  }

  #count(
    subject: string | object,
    eventOf: (count: number) => LateEvent,
    isReal?: () => Promise<boolean>,
  ): void {
    const known = this.#tallies.get(subject)
    if (known !== undefined) return void known.count++
    const tally = { count: 1 }
    this.#tallies.set(subject, tally)
    this.#task.afterCommit((outcome) => {
      const event = eventOf(tally.count)
      const report = (): void => {
        if (isReal === undefined) this.#report(event)
        else void isReal().then((is) => is && this.#report(event))
      }
      if (outcome === 'committed') return report()
      // If the transaction was aborted, the partition's next owner counts these records.
      this.#task.wasCommitted().then(
        (isCommitted) => isCommitted && report(),
        (error: unknown) =>
          warn(`In a transaction whose outcome is unknown (${messageOf(error)}), ${event.message}`),
      )
    })
  }

  #report(event: LateEvent): void {
    const { client, telemetry, partition } = this.#task
    const attributes = {
      'messaging.consumer.group.name': event.processor,
      'messaging.destination.name': event.topic,
      'messaging.destination.partition.id': `${partition}`,
    }
    if (event.type !== 'lookupsIncomplete') telemetry?.count(event.type, attributes, event.count)
    client.emit(event)
  }
}
