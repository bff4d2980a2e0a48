// When a record of the inbox was stored, by this process's clock, with which timers are compared.
//
// The inbox has its leader's timestamps, whose clock may be wrong. So before a record is believed to be old, or from
// the future, a record that means nothing is written to measure the difference. An inbox whose setting could not be
// changed has the senders' timestamps; those are kept within the time in which the record is known to have arrived.
import type { FetchedRecord } from '@actorlog/client'
import { discard } from '@actorlog/stateful-engine/cluster'
import { encodeCommand, partitionOf } from '@actorlog/stateful-engine/messages'
import type { Input, Task } from '@actorlog/stateful-engine/program'

/** Clocks that differ by less are taken to agree. */
const TOLERANCE_MS = 500
const MEASURE_EVERY_MS = 60_000
const MEASURE_TIMEOUT_MS = 2000
/** How often an idle inbox with the senders' timestamps is found to be read to its end. */
const READ_CHECK_MS = 1000

/** The times of one partition's records. */
export class InboxClock {
  /** That of the last record. */
  hasSenderTimes: boolean
  readonly #task: Task
  /** The leader's clock less ours. */
  #aheadMs = 0
  /** By the wall clock, a jump of which calls for a new measurement too. */
  #measuredAt = 0
  #isMeasuring = false
  /** All that was stored before is taken. */
  #readTo = 0
  #checkAt = 0

  constructor(task: Task, hasSenderTimes: boolean) {
    this.hasSenderTimes = hasSenderTimes
    this.#task = task
  }

  /** Between `earliest` and `now`. Undefined while that is found out, after which the task is woken. */
  timeOf(
    record: Pick<FetchedRecord, 'timestampMs' | 'rare'>,
    input: Input,
    earliest: number,
    now: number,
  ): number | undefined {
    const stamp = record.timestampMs
    this.hasSenderTimes = record.rare?.timestampType === undefined
    if (this.hasSenderTimes) {
      const known = Math.min(Math.max(earliest, this.#readTo), now)
      // A time that cannot be true must not make the records behind it later.
      const isPossible = stamp > 0 && stamp <= now + TOLERANCE_MS
      return isPossible ? Math.min(Math.max(stamp, known), now) : known || now
    }
    const time = stamp - this.#aheadMs
    if (Math.abs(time - now) > TOLERANCE_MS) {
      if (!this.#isMeasuring && Math.abs(now - this.#measuredAt) >= MEASURE_EVERY_MS)
        void this.#measure(input)
      if (this.#isMeasuring) return undefined
    }
    return Math.min(Math.max(time, earliest), now)
  }

  /** The input has no record at hand. */
  idle(input: Input, now: number): void {
    if (!this.hasSenderTimes) return
    if (this.#checkAt === 0 || this.#checkAt > now + READ_CHECK_MS) this.#checkAt = now
    if (!input.hasReachedTime(this.#checkAt)) return
    this.#readTo = this.#checkAt
    this.#checkAt = now + READ_CHECK_MS
    this.#task.wake(READ_CHECK_MS)
  }

  async #measure({ topic }: Input): Promise<void> {
    const { client, partition } = this.#task
    const { clock } = client.doors
    this.#isMeasuring = true
    const value = encodeCommand({ command: 'retry', sequence: 0 })
    let producer: ReturnType<typeof client.producer> | undefined
    try {
      producer = client.producer({
        acks: 1,
        idempotent: false,
        deliveryTimeout: MEASURE_TIMEOUT_MS,
        allowAutoTopicCreation: false,
      })
      const sentAt = clock.timestamp()
      const stored = await producer.send(topic.name, {
        partition,
        key: idIn(partition, topic.partitions),
        value,
      })
      const stamp = stored.timestamp.getTime()
      // The least difference that explains it.
      const aheadMs = stamp - Math.min(Math.max(stamp, sentAt), clock.timestamp())
      this.#aheadMs = Math.abs(aheadMs) > TOLERANCE_MS ? aheadMs : 0
    } catch {
      // The last measurement stands. The next commit reports what is wrong with the cluster.
    }
    discard(producer)
    this.#isMeasuring = false
    this.#measuredAt = clock.timestamp()
    this.#task.wake()
  }
}

/** A record with the id of another partition would be a dead letter. */
function idIn(partition: number, partitions: number): string {
  for (let number = 0; ; number++)
    if (partitionOf(`clock-${number}`, partitions) === partition) return `clock-${number}`
}
