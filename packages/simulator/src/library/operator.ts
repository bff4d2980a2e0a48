// Does what the report of a hanging transaction asks of an operator, who knows the outcome from the brokers' logs. So a
// workload makes progress only if the library finishes such a transaction, or reports it rightly.
import type { Marker } from '@actorlog/chaos/world'
import { ActorlogError, type Client } from '@actorlog/client'
import { type HangingReport, judgeReport, markersOf } from './checkers/c78-hanging-reports.ts'
import type { LibraryStage, Violation } from './library-workload.ts'
import { Service } from './process/service.ts'

const LOOK_MS = 500

/** For one workload. */
export class Operator {
  readonly #violations: Violation[]
  readonly #stage: LibraryStage
  readonly #skipped: readonly Marker[]
  #service: Service<Client> | undefined
  #readNotices = 0
  #open: HangingReport[] = []
  #isClosed = false

  constructor(stage: LibraryStage, skipped: readonly Marker[], violations: Violation[]) {
    this.#stage = stage
    this.#skipped = skipped
    this.#violations = violations
  }

  start(): void {
    this.#stage.onClose(() => {
      this.#isClosed = true
    })
    this.#look()
  }

  #look(): void {
    if (this.#isClosed) return
    const stage = this.#stage
    for (const { event, atUs } of stage.notices.slice(this.#readNotices))
      if (event.type === 'transactionHanging') this.#judge(event, atUs)
    this.#readNotices = stage.notices.length
    const [report] = this.#open
    if (report !== undefined) {
      this.#service ??= new Service(stage, async (client) => client)
      if (this.#service.calls === 0) this.#service.use((client) => this.#decide(client, report))
    }
    stage.later(LOOK_MS, () => this.#look())
  }

  #judge(report: HangingReport, atUs: number): void {
    const violation = judgeReport(report, this.#skipped, atUs)
    this.#violations.push(violation)
    if (violation.excuse !== undefined) this.#open.push(report)
  }

  async #decide({ admin }: Client, report: HangingReport): Promise<void> {
    const { topic, partition, offset: startOffset } = report
    const transaction = { topic, partition, startOffset }
    try {
      const producers = await admin.describeProducers([{ topic, partition }])
      const open = producers.find((it) => it.transactionStartOffset === startOffset)
      // The first marker with a later epoch than the records is theirs.
      const marker =
        open && markersOf(report, this.#skipped).find((it) => it.producerEpoch > open.producerEpoch)
      // The skipped marker shows that it has ended, also where its transactional id has expired.
      if (marker?.committed === true) await admin.commitTransaction(transaction, { force: true })
      else if (marker !== undefined) await admin.abortTransaction(transaction, { force: true })
    } catch (error) {
      // It is tried again, until the transaction is no longer open.
      if (error instanceof ActorlogError) return
      throw error
    }
    this.#open = this.#open.filter((it) => it !== report)
  }
}
