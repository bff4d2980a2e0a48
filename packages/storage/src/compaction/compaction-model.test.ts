// Random histories against a plain list: after each round exactly the newest record of each key is left, tombstones
// survive until their delete horizon, read_committed consumers miss nothing else, and producers can continue.

import { assert } from '@actorlog/assert'
import { searchSize } from '@actorlog/assert/long-tests'
import {
  type DiskModel,
  type Files,
  limitOpenFiles,
  MemoryFiles,
  modelledFiles,
} from '@actorlog/io-interfaces'
import { type CodecName, endTransactionBatch } from '@actorlog/records'
import * as fc from 'fast-check'
import t from 'tap'
import type { Log } from '../index.ts'
import { FOLDER, open } from '../log.test.kit.ts'
import { compact, type Pair, pairsBatch, readCommitted, type SeenRecord } from './round.test.kit.ts'

const RUNS = Number(process.env['RUNS'] ?? searchSize(30, 300))
const RETENTION_MS = 100

type Step =
  | {
      readonly kind: 'append'
      readonly pairs: readonly Pair[]
      readonly codec: CodecName
      readonly producer: number
    }
  | { readonly kind: 'end'; readonly type: 'abort' | 'commit'; readonly producer: number }
  | {
      readonly kind: 'compact'
      readonly keysMax: number
      readonly stepBytes: number
      readonly afterMs: number
    }
  | { readonly kind: 'roll' | 'stop' | 'kill' }

const pair = fc.record({
  key: fc.constantFrom('a', 'b', 'c', 'd', 'e', 'long enough to matter', null),
  value: fc.oneof({ weight: 3, arbitrary: fc.string({ maxLength: 30 }) }, fc.constant(null)),
})
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('append' as const),
      pairs: fc.array(pair, { minLength: 1, maxLength: 5 }),
      codec: fc.constantFrom<CodecName[]>('none', 'none', 'gzip', 'snappy', 'lz4', 'zstd'),
      // -1: none, 1 and 2: idempotent, 3 and 4: in transactions.
      producer: fc.constantFrom(-1, -1, 1, 2, 3, 4),
    }),
  },
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('end' as const),
      type: fc.constantFrom('abort' as const, 'commit' as const),
      producer: fc.constantFrom(3, 4),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('compact' as const),
      keysMax: fc.constantFrom(1, 2, 3, 100),
      stepBytes: fc.constantFrom(1, 300, 1e9),
      afterMs: fc.constantFrom(0, 60, 150),
    }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constantFrom('roll', 'roll', 'stop', 'kill') }) },
) as fc.Arbitrary<Step>

interface Known extends SeenRecord {
  readonly producer: number
  state: 'open' | 'aborted' | 'committed'
  /** The delete horizon of a tombstone: from then on, a round may drop it. */
  horizon?: number
}

/** A log, and a model of what it must hold. */
class History {
  /** The disk as a new process sees it: without the open files of the one before. */
  readonly #mount: () => Files
  #files: Files
  #log: Log
  #records: Known[] = []
  #now = 1_000
  readonly #sequences = new Map<number, number>()
  rounds = 0

  constructor(model?: DiskModel) {
    const disk = new MemoryFiles()
    this.#mount = () => limitOpenFiles(model ? modelledFiles(disk, model) : disk, model ? 50 : 3)
    this.#files = this.#mount()
    this.#log = open(this.#files).log
  }

  take(step: Step): void {
    switch (step.kind) {
      case 'append':
        return this.#append(step.pairs, step.codec, step.producer)
      case 'end':
        return this.#end(step.type, step.producer)
      case 'roll':
        return this.#log.roll(this.#now)
      case 'compact':
        this.#now += step.afterMs
        this.#log.roll(this.#now)
        return this.#compact(step)
      default:
        return this.#reopen(step.kind === 'stop')
    }
  }

  check(): void {
    const seen = readCommitted(this.#log)
    const found = JSON.stringify(seen)
    const upTo = this.#log.lastStableOffset
    const wanted = this.#records
      .filter(({ state, offset }) => state === 'committed' && offset < upTo)
      .map(({ offset, timestamp, key, value }) => ({ offset, timestamp, key, value }))
    const wish = JSON.stringify(wanted)
    assert(found === wish, 'a read_committed consumer sees the model', { found, wish })
  }

  #append(pairs: readonly Pair[], codec: CodecName, producer: number): void {
    const sequence = this.#sequences.get(producer) ?? 0
    const wish = { producerId: producer, sequence, transactional: producer > 2, codec }
    const batch = pairsBatch(pairs, { ...wish, timestamp: this.#now })
    const result = this.#log.append(batch, { leaderEpoch: 0, timestamp: this.#now })
    assert(result.error === undefined, 'a producer can continue', { error: result.error })
    assert(!result.duplicate, 'a new batch is not taken for a duplicate')
    this.#sequences.set(producer, sequence + pairs.length)
    this.#log.highWatermark = this.#log.endOffset
    const state = producer > 2 ? 'open' : 'committed'
    for (const [index, { key, value }] of pairs.entries()) {
      const offset = result.baseOffset + index
      this.#records.push({ offset, timestamp: this.#now + index, key, value, producer, state })
    }
  }

  #end(type: 'abort' | 'commit', producer: number): void {
    const marker = { type, producerId: producer, producerEpoch: 0, coordinatorEpoch: 1 }
    const batch = endTransactionBatch({ ...marker, timestamp: this.#now })
    const options = { leaderEpoch: 0, timestamp: this.#now, origin: 'coordinator' as const }
    assert(this.#log.append(batch, options).error === undefined, 'a transaction marker is accepted')
    this.#log.highWatermark = this.#log.endOffset
    for (const record of this.#records) {
      if (record.producer !== producer || record.state !== 'open') continue
      record.state = type === 'abort' ? 'aborted' : 'committed'
    }
  }

  #compact({ keysMax, stepBytes }: Step & { kind: 'compact' }): void {
    const before = this.#log.segments()
    const wish = { timestamp: this.#now, deleteRetentionMs: RETENTION_MS, keysMax, stepBytes }
    if (compact(this.#log, wish) === undefined) return
    this.rounds++
    const end = this.#log.compaction.firstDirtyOffset as number
    this.#forget(end, before.findLast(({ baseOffset }) => baseOffset < end)?.endOffset ?? 0)
  }

  /** Keys were mapped up to `end`, batches rewritten up to `rewritten`. */
  #forget(end: number, rewritten: number): void {
    const newest = new Map<string, number>()
    for (const { state, key, offset } of this.#records) {
      if (state === 'committed' && key !== null && offset < end) newest.set(key, offset)
    }
    this.#records = this.#records.filter((record) => {
      const { state, key, value, offset, horizon } = record
      if (offset >= rewritten) return true
      if (state === 'aborted') return false
      if (offset >= end) return true
      if (key === null || offset < (newest.get(key) ?? -1)) return false
      return value !== null || horizon === undefined || this.#now < horizon
    })
    for (const record of this.#records) {
      if (record.offset < rewritten && record.value === null) {
        record.horizon ??= this.#now + RETENTION_MS
      }
    }
  }

  /** Producer state must be recoverable from batches alone: after an unclean shutdown there may be no snapshot. */
  #reopen(cleanShutdown: boolean): void {
    const firstDirtyOffset = this.#log.compaction.firstDirtyOffset
    const producers = this.#producers()
    if (cleanShutdown) this.#log.close()
    else this.#removeSnapshots()
    this.#files = this.#mount()
    const { log, report } = open(this.#files, {
      cleanShutdown,
      timestamp: this.#now,
      ...(firstDirtyOffset === undefined ? {} : { firstDirtyOffset }),
    })
    assert(report.bytesCut === 0 && report.segmentsDropped === 0, 'recovery finds no damage')
    assert(log.endOffset === this.#log.endOffset, 'a restart keeps the log end offset')
    this.#log = log
    log.highWatermark = log.endOffset
    assert(this.#producers() === producers, 'producers', { found: this.#producers(), producers })
  }

  #producers(): string {
    const known = this.#log
      .producers()
      .filter(({ lastSequence }) => lastSequence >= 0)
      .map(({ producerId, producerEpoch, lastSequence, transactionStartOffset }) => {
        return `${producerId}/${producerEpoch}: ${lastSequence} ${transactionStartOffset}`
      })
    return known.sort().join(', ')
  }

  #removeSnapshots(): void {
    for (const name of this.#files.list(FOLDER).files) {
      if (name.endsWith('.snapshot')) this.#files.remove(`${FOLDER}/${name}`)
    }
  }
}

t.test('a compacted log keeps the newest value of each key at its original offset', async (t) => {
  let rounds = 0
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const history = new History()
      for (const one of steps) {
        history.take(one)
        if (one.kind !== 'append') history.check()
      }
      rounds += history.rounds
    }),
    { numRuns: RUNS },
  )
  t.ok(rounds > RUNS, `${rounds} rounds in ${RUNS} runs`)
})

for (const model of ['case-insensitive', 'windows'] as const) {
  t.test(`and so it does on a disk that is ${model}`, async (t) => {
    let rounds = 0
    const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const history = new History(model)
      for (const one of steps) {
        history.take(one)
        if (one.kind !== 'append') history.check()
      }
      rounds += history.rounds
    })
    await fc.assert(property, { numRuns: 20 })
    t.ok(rounds > 20, `${rounds} rounds`)
  })
}
