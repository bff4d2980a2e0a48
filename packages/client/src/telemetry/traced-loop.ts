// Spans for a `for await` loop over a consumer. Each lasts from the delivery of an item until the loop asks again.
// The span is active in the body of a loop over the consumer itself, but not behind a user's generator.

import type { RecordHeaders } from '../record-headers.ts'
import type { Operation, OperationStart } from './operation.ts'
import type { Telemetry } from './telemetry.ts'
import { traceIn } from './trace-headers.ts'

/** What a span says of a record. */
interface Delivered {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint | number
  readonly key: unknown
  readonly value: unknown
  readonly headers: RecordHeaders
}

/** As many as an SDK keeps by default. */
const LINKS_MAX = 128

export function recordStart(record: Delivered, group: string | undefined): OperationStart {
  const { topic, partition, offset, key } = record
  const trace = traceIn(record.headers)
  const isTombstone = record.value === null
  return {
    type: 'process',
    name: 'process',
    topic,
    partition,
    offset,
    key,
    isTombstone,
    group,
    trace,
  }
}

/** A span has one parent, so that of a batch links to the senders instead. */
export function batchStart(
  records: readonly Delivered[],
  group: string | undefined,
): OperationStart {
  // The batch of a share consumer may have records of several partitions.
  const [first] = records
  const topic = records.every((it) => it.topic === first?.topic) ? first?.topic : undefined
  const isOfOne = topic !== undefined && records.every((it) => it.partition === first?.partition)
  const partition = isOfOne ? first?.partition : undefined
  const traces = records
    .slice(0, LINKS_MAX)
    .map(({ headers }) => traceIn(headers))
    .filter((it) => it !== undefined)
  const links = [...new Map(traces.map((trace) => [trace['traceparent'], trace])).values()]
  return { type: 'process', name: 'process', topic, partition, group, count: records.length, links }
}

/** Without telemetry it only passes the calls on. */
export class TracedLoop<Item> implements AsyncIterator<Item> {
  readonly #items: AsyncIterator<Item>
  readonly #host: { readonly telemetry: Telemetry | undefined }
  readonly #startOf: (item: Item) => OperationStart
  #operation: Operation | undefined
  #detach: (() => void) | undefined

  constructor(
    items: AsyncIterator<Item>,
    host: { readonly telemetry: Telemetry | undefined },
    startOf: (item: Item) => OperationStart,
  ) {
    this.#items = items
    this.#host = host
    this.#startOf = startOf
  }

  next(): Promise<IteratorResult<Item>> {
    const { telemetry } = this.#host
    return telemetry === undefined ? this.#items.next() : this.#next(telemetry)
  }

  async return(): Promise<IteratorResult<Item>> {
    this.#end()
    return (await this.#items.return?.()) ?? { done: true, value: undefined }
  }

  async #next(telemetry: Telemetry): Promise<IteratorResult<Item>> {
    this.#end()
    const result = await this.#items.next()
    if (result.done === true) return result
    const operation = telemetry.begin(this.#startOf(result.value))
    this.#operation = operation
    const attach = (): void => {
      if (this.#operation === operation) this.#detach ??= telemetry.attach(operation)
    }
    return {
      done: false,
      // The loop reads this just before its body: no other code of ours runs in the body's async context.
      get value() {
        attach()
        return result.value
      },
    }
  }

  #end(): void {
    this.#detach?.()
    this.#operation?.end()
    this.#detach = this.#operation = undefined
  }
}
