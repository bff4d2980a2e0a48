// Random operations against a plain list of batches: the log always holds what the list holds.

import { assert } from '@actorlog/assert'
import { searchSize } from '@actorlog/assert/long-tests'
import {
  type DiskModel,
  type Files,
  limitOpenFiles,
  MemoryFiles,
  modelledFiles,
} from '@actorlog/io-interfaces'
import { RecordBatch } from '@actorlog/records'
import * as fc from 'fast-check'
import t from 'tap'
import type { Log } from './index.ts'
import { batch, filled, join, NOW, open, readBytes } from './log.test.kit.ts'

const RUNS = searchSize(30, 150)

type Step =
  | { readonly kind: 'append'; readonly counts: readonly number[]; readonly valueBytes: number }
  | { readonly kind: 'follow'; readonly gap: number; readonly count: number }
  | { readonly kind: 'truncate' | 'advance' | 'read'; readonly at: number; readonly size: number }
  | { readonly kind: 'roll' | 'flush' | 'stop' | 'kill' | 'restart' }

const portion = fc.nat(1_000)
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant('append' as const),
      counts: fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 1, maxLength: 4 }),
      valueBytes: fc.nat(150),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('follow' as const),
      gap: fc.constantFrom(0, 0, 1, 7, 2 ** 31),
      count: fc.integer({ min: 1, max: 6 }),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constantFrom(
        'truncate' as const,
        'advance' as const,
        'read' as const,
        'read' as const,
      ),
      at: portion,
      size: portion,
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom(
        'roll' as const,
        'flush' as const,
        'stop' as const,
        'kill' as const,
        'restart' as const,
      ),
    }),
  },
)

/** A log and its model, a list of batches. */
class Pair {
  /** A low limit on open files, so that they are reopened all the time. */
  readonly #mount: () => Files
  #files: Files
  #log: Log
  #batches: Uint8Array[] = []
  #logStart = 0
  #end = 0
  #recoveryPoint = 0

  constructor(model?: DiskModel) {
    const disk = new MemoryFiles()
    this.#mount = () => limitOpenFiles(model ? modelledFiles(disk, model) : disk, model ? 50 : 2)
    this.#files = this.#mount()
    this.#log = open(this.#files).log
  }

  get endOffset(): number {
    return this.#log.endOffset
  }

  take(step: Step): unknown {
    switch (step.kind) {
      case 'append':
        return this.#append(
          step.counts.map((count) => batch({ count, valueBytes: step.valueBytes })),
        )
      case 'follow':
        return this.#follow(step.gap, step.count)
      case 'truncate':
        return this.#truncate(this.#offsetAt(step.at))
      case 'advance':
        return this.#advance(this.#offsetAt(step.at))
      case 'read':
        return this.#read(this.#offsetAt(step.at), this.#offsetAt(step.size), step.size)
      case 'roll':
        return this.#log.roll(1_000)
      case 'flush':
        this.#log.flush()
        this.#recoveryPoint = this.#log.recoveryPoint
        return undefined
      case 'stop':
        return this.#open(true)
      case 'kill':
        return this.#open(false)
      case 'restart':
        return this.#restart()
    }
  }

  check(): void {
    assert(this.#log.endOffset === this.#end, 'the end', {
      found: this.#log.endOffset,
      end: this.#end,
    })
    assert(this.#log.logStartOffset === this.#logStart, 'the start')
    const visible = this.#batches.filter((one) => RecordBatch.lastOffset(one, 0) >= this.#logStart)
    const found = readBytes(this.#log, { maxBytes: 400 })
    assert(Buffer.compare(found, join(visible)) === 0, 'the batches')
    const sizes = this.#log.segments().reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
    assert(this.#log.sizeBytes === sizes && sizes === join(this.#batches).length, 'the size')
  }

  #append(batches: Uint8Array[]): void {
    for (const result of this.#log.appendAll(batches, NOW)) {
      assert(result.error === undefined && result.baseOffset === this.#end, 'the next offset')
      this.#end = result.lastOffset + 1
    }
    this.#batches.push(...batches)
  }

  #follow(gap: number, count: number): void {
    const batches = Array.from({ length: count }, (_, index) =>
      batch({ count: 2, baseOffset: this.#end + gap + index * 2, leaderEpoch: 0 }),
    )
    const result = this.#log.appendAsFollower(join(batches), {
      leaderEpochLimit: 0,
      timestamp: 1_000,
    })
    assert(result.batches === count && result.stopped === undefined, 'a follower takes all')
    this.#batches.push(...batches)
    this.#end += gap + count * 2
  }

  #truncate(target: number): void {
    const kept = this.#batches.filter((one) => RecordBatch.lastOffset(one, 0) < target)
    const cut = this.#batches[kept.length]
    const first = cut === undefined ? target : RecordBatch.baseOffset(cut, 0)
    this.#end = Math.min(target, first, this.#end)
    this.#batches = kept
    this.#logStart = Math.min(this.#logStart, this.#end)
    assert(this.#log.truncateTo(target, NOW) === this.#end, "a truncation ends at the model's end")
    this.#recoveryPoint = this.#log.recoveryPoint
    this.#log.removeDropped(3)
  }

  #advance(target: number): void {
    this.#log.advanceLogStart(target)
    this.#logStart = Math.max(this.#logStart, target)
  }

  #read(from: number, upTo: number, maxBytes: number): void {
    const bytes = readBytes(this.#log, { from, to: upTo, maxBytes })
    const wanted = this.#batches.filter(
      (one) => RecordBatch.lastOffset(one, 0) >= from && RecordBatch.lastOffset(one, 0) < upTo,
    )
    assert(Buffer.compare(bytes, join(from < upTo ? wanted : [])) === 0, 'what a read returns')
  }

  #restart(): void {
    const offset = this.#end + 10
    this.#log.truncateFullyAndStartAt(offset, NOW)
    this.#batches = []
    this.#logStart = offset
    this.#end = offset
    this.#recoveryPoint = offset
  }

  #open(cleanShutdown: boolean): void {
    const activeBase = this.#log.segments().at(-1)?.baseOffset ?? 0
    if (cleanShutdown) this.#log.close()
    // A killed process holds no files open, which on Windows would block their names.
    else this.#files = this.#mount()
    const { log, report } = open(this.#files, {
      cleanShutdown,
      recoveryPoint: this.#recoveryPoint,
      logStartOffset: this.#logStart,
    })
    this.#log = log
    assert(report.bytesCut === 0, 'recovery finds no damage')
    if (cleanShutdown) this.#recoveryPoint = log.recoveryPoint
    // A gap at the very end is on disk only as the name of an empty segment. Kafka's LogLoader too takes the end from
    // the last segment: the offset after its last batch, or else its base offset.
    const last = this.#batches.at(-1)
    const known = Math.max(activeBase, last === undefined ? 0 : RecordBatch.nextOffset(last, 0))
    if (known >= this.#logStart) this.#end = known
    else {
      // Nothing readable is left: the log restarts at its start offset.
      this.#batches = []
      this.#end = this.#logStart
    }
    this.#recoveryPoint = Math.min(this.#recoveryPoint, this.#end)
  }

  #offsetAt(portion: number): number {
    return this.#logStart + Math.floor(((this.#end - this.#logStart) * portion) / 1_000)
  }
}

/** The log ended in a gap, all of its batches were deleted, and the process was killed. */
const ENDS_IN_GAP: Step[] = [
  { kind: 'append', counts: [1], valueBytes: 0 },
  { kind: 'follow', gap: 2 ** 31, count: 1 },
  { kind: 'truncate', at: 1, size: 0 },
  { kind: 'advance', at: 1, size: 0 },
  { kind: 'kill' },
]

/** The log has the offset 0, lacks the offset 1, and is cut at 2. */
const CUT_AFTER_GAP: Step[] = [
  { kind: 'append', counts: [1], valueBytes: 0 },
  { kind: 'follow', gap: 1, count: 2 },
  { kind: 'truncate', at: 334, size: 0 },
]
const ROLLS_AFTER_GAP: Step[] = [...CUT_AFTER_GAP, { kind: 'roll' }, { kind: 'stop' }]

t.test('a reopened log keeps a gap at its end only if it has rolled there', async (t) => {
  const endAfter = (...steps: Step[]) => {
    const pair = new Pair()
    for (const one of [...CUT_AFTER_GAP, ...steps]) pair.take(one)
    return pair.endOffset
  }
  for (const kind of ['stop', 'kill'] as const) {
    t.equal(endAfter({ kind }), 1)
    t.equal(endAfter({ kind: 'roll' }, { kind }), 2)
  }
})

t.test('any history of operations leaves the batches of a plain list', async (t) => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const pair = new Pair()
      for (const one of steps) {
        pair.take(one)
        pair.check()
      }
    }),
    { numRuns: RUNS, examples: [[ENDS_IN_GAP], [ROLLS_AFTER_GAP]] },
  )
  t.pass(`${RUNS} runs`)
})

t.test("a follower that fetches slices of any size ends up with its leader's log", async (t) => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 100, max: 3_000 }), { minLength: 1 }), (sizes) => {
      const leader = filled(50)
      const { log } = open()
      for (let turn = 0; log.endOffset < leader.endOffset; turn++) {
        const maxBytes = sizes[turn % sizes.length] as number
        const options = { maxBytes, upTo: leader.endOffset, minOneBatch: true }
        const slice = leader.read(log.endOffset, options)
        const bytes = new Uint8Array(slice?.sizeBytes ?? 0)
        slice?.readInto(bytes)
        log.appendAsFollower(bytes, { leaderEpochLimit: 0, timestamp: 1_000 })
      }
      assert(Buffer.compare(readBytes(log), readBytes(leader)) === 0, 'the same bytes')
      assert(
        JSON.stringify(log.segments()) === JSON.stringify(leader.segments()),
        'the same segments',
      )
    }),
    { numRuns: 50 },
  )
  t.pass()
})

for (const model of ['case-insensitive', 'windows'] as const) {
  t.test(`and so it does on a disk that is ${model}`, async () => {
    const property = fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
      const pair = new Pair(model)
      for (const one of steps) {
        pair.take(one)
        pair.check()
      }
    })
    await fc.assert(property, { numRuns: 40 })
  })
}
