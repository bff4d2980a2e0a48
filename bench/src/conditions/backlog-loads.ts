// The loads of processors. A backlog appears at once in one partition of a running processor, and is done when the
// last output is committed.
import assert from 'node:assert/strict'
import type { ProcessorDefinition } from 'actorlog/actors'
import { withSystem } from './entity-loads.ts'
import { type Load, MIB, type Needs, pause, type Setting, type Stage } from './load.ts'

const KEYS = 1000
const VALUE = 'x'.repeat(100)
const LAST = 'last'
/** With its key and its place in a batch. */
const RECORD_BYTES = 115
const RECORDS_WITH_HANDLER = 1000
/** The most that a partition fetches at once, and the most records that it puts into one commit. */
const FETCH_BYTES = MIB
const COMMIT_RECORDS = 20_000

/** One processor, which reads `in` and perhaps `left`, and writes `out`. */
interface Backlog {
  readonly name: string
  readonly records: number
  /** The outputs and changes of state for one record of the backlog. */
  readonly written: number
  define(stage: Stage, handle: () => Promise<void> | undefined): ProcessorDefinition
  /** The values in `out`, once a key has had these numbers of records before and after a round. */
  outputs(before: number, after: number): string[]
}

const copies = (before: number, after: number): string[] =>
  Array.from({ length: after - before }, (_, at) => (before + at + 1 < after ? VALUE : LAST))

const BACKLOGS: readonly Backlog[] = [
  {
    name: 'map',
    records: 100_000,
    written: 1,
    define: ({ product }, handle) =>
      product.processor('map', {
        input: 'in',
        process(_state, { key, value }) {
          this.send('out', { key, value })
          return handle()
        },
      }),
    outputs: copies,
  },
  {
    name: 'count',
    records: 100_000,
    written: 0,
    define: ({ product }, handle) =>
      product.processor('count', {
        input: 'in',
        state: () => ({ count: 0 }),
        process(state, { key, value }) {
          state.count++
          if (String(value) === LAST) this.send('out', { key, value: String(state.count) })
          return handle()
        },
      }),
    outputs: (_before, after) => [String(after)],
  },
  {
    name: 'join',
    records: 50_000,
    written: 2,
    define: ({ product }, handle) =>
      product.processor('join', {
        input: ['left', 'in'],
        window: { within: '1d' },
        join(_left, { key, value }) {
          this.send('out', { key, value })
          return handle()
        },
      }),
    outputs: copies,
  },
]

function recordsOf(backlog: Backlog, { handlerMs }: Setting): number {
  return handlerMs === undefined ? backlog.records : RECORDS_WITH_HANDLER
}

function needsOf(backlog: Backlog, setting: Setting): Needs {
  const records = recordsOf(backlog, setting)
  const fetches = Math.ceil((records * RECORD_BYTES) / FETCH_BYTES)
  const commits = Math.max(1, Math.ceil((records * backlog.written) / COMMIT_RECORDS))
  // A commit sends its records (1) and then ends (1). Fetches and commits overlap, except the first and the last.
  const roundTrips = Math.max(fetches + 2, 1 + 2 * commits)
  // The coordinator notes the partitions, the records are written, and so are the decision, the markers and the end.
  return { roundTrips, writes: 5 * commits, handlerCalls: records }
}

async function run(backlog: Backlog, stage: Stage): Promise<void> {
  const { observer, setting } = stage
  const { handlerMs, idlePartitions = 0, hasOneKey } = setting
  const inputs = backlog.name === 'join' ? ['left', 'in'] : ['in']
  await observer.admin.createTopics(
    [
      ...inputs.map((name) => ({ name, partitions: 1 + idlePartitions })),
      { name: 'out', partitions: 1 },
    ],
    { timeout: '2m' },
  )
  const keys = Array.from({ length: hasOneKey === true ? 1 : KEYS }, (_, at) => `k-${at}`)
  const recordsWith = (value: string) => keys.map((key) => ({ key, value, partition: 0 }))
  if (inputs.includes('left')) await observer.producer().sendBatch('left', recordsWith('left'))
  const writer = observer.producer({ transactionalId: 'backlog' })
  await using reader = observer.consumer({
    topics: 'out',
    from: 'earliest',
    isolation: 'read_committed',
  })
  const batches = reader.batches()[Symbol.asyncIterator]()
  let total = 0
  /** Writes so many records for each key, and gives the work that shows them to the processor. */
  const prepare = async (each: number): Promise<Parameters<Stage['measure']>[0]> => {
    const transaction = await writer.transaction()
    const records = Array.from({ length: each }, (_, at) =>
      recordsWith(at + 1 < each ? VALUE : LAST),
    )
    await transaction.sendBatch('in', records.flat())
    const expected = backlog.outputs(total, total + each)
    total += each
    return async (reached) => {
      const committed = transaction.commit()
      const seen = new Map<string, number>()
      const count = expected.length * keys.length
      for (let done = 0; done < count; reached(done / count))
        for (const record of (await batches.next()).value.records) {
          const key = String(record.key)
          const at = seen.get(key) ?? 0
          assert.equal(String(record.value), expected[at])
          seen.set(key, at + 1)
          done++
        }
      await committed
    }
  }
  await withSystem(stage, async (system) => {
    let handle = (): Promise<void> | undefined => undefined
    await system.run(backlog.define(stage, () => handle()))
    await (await prepare(1))(() => {})
    if (handlerMs !== undefined) handle = () => pause(handlerMs)
    for (let round = 0; round < stage.rounds; round++)
      await stage.measure(await prepare(recordsOf(backlog, setting) / keys.length))
  })
}

export const BACKLOG_LOADS: readonly Load[] = BACKLOGS.map((backlog) => ({
  name: backlog.name,
  ignores: [],
  needs: (setting) => needsOf(backlog, setting),
  run: (stage) => run(backlog, stage),
}))
