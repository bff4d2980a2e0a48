// The processor of the workload `processor` when it draws `keyBy`, a table, hopping windows or sessions.
import type { ConsumedRecord, Producer } from '@actorlog/client'
import {
  type ProcessorContext,
  type ProcessorDefinition,
  processor,
} from '@actorlog/stateful-system'
import {
  ADVANCE_MS,
  GAP_MS,
  type JobOutput,
  type JobShape,
  newKeyOf,
} from '../checkers/c86-job-output.ts'
import { eventTimeOf, WINDOW_MS } from '../checkers/c86-processor-output.ts'
import type { LibraryStage } from '../library-workload.ts'
import { isVisible } from '../logs/committed-log.ts'
import { textOf } from '../logs/log-recorder.ts'
import { Service } from '../process/service.ts'
import type { Release } from './deployment.ts'
import { KEYS } from './feeder.ts'

type Bytes = Uint8Array | null
type Context = ProcessorContext<{ rows: string }>
type Input = ConsumedRecord<Bytes | string, Bytes> & { readonly inputKey?: Bytes }

const ROWS = 60
const ROW_EVERY_MS = 3
const WINDOWS: Readonly<Record<string, { size: number; advance?: number } | { gap: number }>> = {
  windows: { size: WINDOW_MS },
  hopping: { size: WINDOW_MS, advance: ADVANCE_MS },
  sessions: { gap: GAP_MS },
}

/** Whether the outputs need the checks of a job; otherwise one run without faults decides them all. */
export function isJob({ state, keyBy, table }: JobShape): boolean {
  return keyBy !== 'none' || table || state === 'hopping' || state === 'sessions'
}

/** Where the number of partitions can change, the judge needs to know whose state an output is of. */
export function originOf(
  { partition }: Pick<Context, 'partition'>,
  change: string,
): { readonly partition?: number } {
  return change === 'add-partitions' || change === 'recreate' ? { partition } : {}
}

export function job(
  name: string,
  common: { readonly input: string; readonly sessionTimeout: number; readonly stopTimeout: number },
  { state, keyBy, table, change }: JobShape & { readonly change: string },
  { padding, outsideCall }: Release,
): ProcessorDefinition {
  const window = WINDOWS[state]
  const send = (context: Context, key: Input['key'], output: Omit<JobOutput, 'key'>): void =>
    context.send(`${name}-output`, {
      value:
        JSON.stringify({
          ...output,
          ...originOf(context, change),
          key: typeof key === 'string' ? key : textOf(key),
        }) + (output.input === undefined ? '' : padding),
    })
  const inputOf = (context: Context, record: Input): NonNullable<JobOutput['input']> => {
    const { topic, partition, offset, value } = record
    const row = table ? context.tables.rows.get(record.inputKey ?? record.key) : undefined
    const place = { topic, partition, offset: Number(offset) }
    return { ...place, value: textOf(value), row: row === undefined ? null : textOf(row) }
  }
  const rows = {
    topic: `${name}-table`,
    timestamp: ({ value }: Input): number => Number(textOf(value)),
  }
  return processor<string, { count: number }, string, { rows: string }>(name, {
    ...common,
    idleTimeout: keyBy === 'idle' ? '1s' : '1d',
    timestamp: ({ value }) => eventTimeOf(textOf(value)),
    ...(table && { tables: { rows } }),
    ...(keyBy !== 'none' && { keyBy: ({ value }) => newKeyOf(textOf(value)) }),
    ...(state !== 'none' && { state: () => ({ count: 0 }) }),
    ...(state === 'sessions' && {
      merge(earlier, later) {
        earlier.count += later.count
      },
    }),
    process(own, record) {
      const span = [this.window?.start ?? 0, this.window?.end ?? 0] as const
      const count = state === 'none' ? 0 : ++own.count
      send(this, record.key, { span, count, input: inputOf(this, record) })
      return outsideCall(`${record.topic}-${record.partition} offset ${record.offset} in ${span}`)
    },
    ...(window !== undefined && {
      window,
      late(record, missed) {
        for (const { start, end } of missed)
          send(this, record.key, {
            span: [start, end],
            count: 'late',
            input: inputOf(this, record),
          })
      },
      closed({ count }, { key, start, end }) {
        send(this, key, { span: [start, end], count })
      },
    }),
  })
}

/** Fills the table before the input has records: its rows, then others in an aborted transaction. */
export class TableWriter {
  readonly #stage: LibraryStage
  readonly #service: Service<Producer>
  #isWritten = false

  constructor(stage: LibraryStage) {
    this.#stage = stage
    const options = { transactionalId: `${stage.id}-table`, transactionTimeout: '5s' } as const
    this.#service = new Service(stage, async (client) => client.producer(options))
  }

  /** Whether all rows are committed; tries again if not. */
  fill(): boolean {
    const topic = `${this.#stage.id}-table`
    if (this.#service.calls > 0) return false
    const records = this.#stage.logs(topic).flatMap((log) => log.records)
    if (this.#isWritten) return records.every((it) => isVisible(it) || it.status === 'aborted')
    const rowsFrom = (first: number) =>
      Array.from({ length: ROWS }, (_, at) => ({
        key: `k${at % KEYS}`,
        value: `${first + at * ROW_EVERY_MS}`,
      }))
    this.#service.use(async (producer) => {
      await producer.transaction((transaction) => transaction.sendBatch(topic, rowsFrom(0)))
      const aborted = await producer.transaction()
      await aborted.sendBatch(topic, rowsFrom(1))
      await aborted.abort()
      this.#isWritten = true
    })
    return false
  }
}
