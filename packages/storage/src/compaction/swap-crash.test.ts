// Compaction under every failure: each disk call fails once, and power fails at each. No newest value is lost, no
// deleted one reappears, nothing is invented, and later rounds end where undisturbed ones do.

import { assert } from '@actorlog/assert'
import { searchSize } from '@actorlog/assert/long-tests'
import {
  type FileCall,
  FileError,
  type FileFault,
  type FileOperation,
  type Files,
  faultyFiles,
  MemoryFiles,
  type Random,
} from '@actorlog/io-interfaces'
import t from 'tap'
import { type Log, StorageError } from '../index.ts'
import { FOLDER, open } from '../log.test.kit.ts'
import { compact, pairsBatch, readCommitted, type SeenRecord } from './round.test.kit.ts'

const RETENTION_MS = 100
/** Runs per crash point: what survives a power loss is random. */
const LIVES = Number(process.env['LIVES'] ?? 1)

/** A compacted log on a faulty disk, and what was written to it. */
class Owner {
  readonly #disk = new MemoryFiles({ powerLoss: true })
  readonly #files: Files
  fault: (call: FileCall) => FileFault | undefined = () => undefined
  #log: Log | undefined
  /** Includes records whose append is in flight. */
  #written: SeenRecord[] = []
  #acknowledged = 0
  #durable = 0
  #recoveryPoint = 0
  #firstDirtyOffset: number | undefined

  constructor() {
    this.#disk.makeFolder(FOLDER)
    this.#disk.syncFolder('/')
    this.#disk.syncFolder('/data')
    this.#files = faultyFiles(this.#disk, (call) => this.fault(call))
  }

  open(): Log {
    const { log } = open(this.#files, {
      recoveryPoint: this.#recoveryPoint,
      ...(this.#firstDirtyOffset === undefined ? {} : { firstDirtyOffset: this.#firstDirtyOffset }),
    })
    log.highWatermark = log.endOffset
    this.#log = log
    return log
  }

  /** Appends a batch of `key=value` pairs, a key alone being a tombstone; with `rolls`, seals the segment after it. */
  append(words: string, rolls = false): void {
    const log = this.#log as Log
    const pairs = words.split(' ').map((word) => {
      const [key = '', value] = word.split('=')
      return { key, value: value === undefined ? null : value.repeat(30) }
    })
    for (const [index, pair] of pairs.entries()) {
      this.#written.push({ offset: log.endOffset + index, timestamp: 1_000 + index, ...pair })
    }
    const result = log.append(pairsBatch(pairs), { leaderEpoch: 0, timestamp: 1_000 })
    assert(result.error === undefined, 'the script appends what a log takes')
    this.#acknowledged = this.#written.length
    log.highWatermark = log.endOffset
    if (rolls) log.roll(1_000)
  }

  flush(): void {
    const log = this.#log as Log
    log.flush()
    this.#recoveryPoint = log.recoveryPoint
    this.#durable = this.#written.length
  }

  compact(timestamp: number): void {
    const log = this.#log as Log
    compact(log, {
      timestamp,
      deleteRetentionMs: RETENTION_MS,
      beforeSwap: (paths) => {
        this.#files.syncInBackground([...paths, FOLDER], (error) => {
          if (error !== undefined) throw error
        })
      },
    })
    this.#files.syncFolder(FOLDER)
    this.#firstDirtyOffset = log.compaction.firstDirtyOffset
    log.removeDropped(5, timestamp)
  }

  losePower(random?: Random): void {
    this.#disk.losePower(random)
  }

  /** Opens the log without faults; returns a description of what is wrong, or undefined. */
  verdict(lostPower: boolean): string | undefined {
    this.fault = () => undefined
    const log = this.open()
    const seen = readCommitted(log)
    const known = new Set(this.#written.map((record) => JSON.stringify(record)))
    const invented = seen.find((record) => !known.has(JSON.stringify(record)))
    if (invented !== undefined) return `invented: ${JSON.stringify(invented)}`
    const must = this.#written.slice(0, lostPower ? this.#durable : this.#acknowledged)
    const fault = lost(must, seen)
    if (fault !== undefined) return fault
    const again = readCommitted(this.open())
    if (JSON.stringify(again) !== JSON.stringify(seen)) return 'a second restart reads another log'
    return this.#finish(seen)
  }

  /** Once every delete horizon has passed, two rounds leave only the newest values and the last record. */
  #finish(seen: readonly SeenRecord[]): string | undefined {
    const log = this.#log as Log
    log.roll(1_000)
    for (const timestamp of [10_000, 20_000]) {
      this.append('end=1', true)
      compact(log, { timestamp, deleteRetentionMs: RETENTION_MS })
    }
    const wanted = new Map<string | null, string | null>()
    for (const { key, value } of seen) wanted.set(key, value)
    wanted.set('end', '1'.repeat(30))
    const found = readCommitted(log).map(({ key, value }) => [key, value])
    const values = [...wanted].filter(([, value]) => value !== null)
    const sorted = (pairs: unknown[]) =>
      JSON.stringify(pairs.map((one) => JSON.stringify(one)).sort())
    if (sorted(found) === sorted(values)) return undefined
    return `after all: ${JSON.stringify(found)}, not ${JSON.stringify(values)}`
  }
}

/** Reports a newest value that is missing, or an older one that reappeared. */
function lost(written: readonly SeenRecord[], seen: readonly SeenRecord[]): string | undefined {
  const newest = new Map(written.map((record) => [record.key, record]))
  for (const [key, record] of newest) {
    const last = seen.findLast((one) => one.key === key)
    if (last === undefined ? record.value === null : last.offset >= record.offset) continue
    return `${key}: ${JSON.stringify(last)} instead of ${JSON.stringify(record)}`
  }
  return undefined
}

/** Values, tombstones, merged segments, and rounds before and after the delete horizons. */
function script(owner: Owner): void {
  owner.open()
  owner.append('a=1 b=1 c=1', true)
  owner.append('a=2 gone=1', true)
  owner.append('b=2 a=3 d=1', true)
  owner.append('gone c=2', true)
  owner.append('e=1 f=1')
  owner.flush()
  owner.compact(2_000)
  owner.append('a=4 gone2=1', true)
  owner.append('f d=2 gone2', true)
  owner.append('b=3')
  owner.compact(2_050)
  owner.flush()
  owner.append('c=3 e=2', true)
  owner.compact(2_200)
  owner.append('a=5')
  owner.flush()
  owner.compact(2_400)
}

function runScript(owner: Owner): void {
  try {
    script(owner)
  } catch (error) {
    if (!(error instanceof StorageError) && !(error instanceof FileError)) throw error
  }
}

function draws(seed: number): Random {
  let state = (seed + 1) * 48_271
  const below = (bound: number): number => {
    state = (state * 48_271) % 2_147_483_647
    return state % bound
  }
  return {
    below,
    next: () => below(1 << 20) / (1 << 20),
    bytes: (length) => new Uint8Array(length),
  }
}

/** Calls without side effects: a power loss there equals one at the previous call. */
const HARMLESS: ReadonlySet<FileOperation> = new Set(['close', 'exists', 'list', 'read', 'size'])

function operationsOf(): FileOperation[] {
  const owner = new Owner()
  const operations: FileOperation[] = []
  owner.fault = ({ operation }) => {
    operations.push(operation)
    return undefined
  }
  script(owner)
  t.equal(owner.verdict(false), undefined, 'without faults')
  return operations
}

/** The distance between the crash points that are tried. */
const STRIDE = searchSize(11, 1)
const OPERATIONS = operationsOf()
const EVERY = [...OPERATIONS.keys()]
const CHANGES = EVERY.filter((index) => !HARMLESS.has(OPERATIONS[index] as FileOperation))

/** `fail` runs the script into a fault at call `index` and returns whether power was lost. */
function tryAll(
  name: string,
  indexes: readonly number[],
  fail: (owner: Owner, index: number, life: number) => boolean,
): void {
  t.test(name, async (t) => {
    for (let life = 0; life < LIVES; life++) {
      for (const index of indexes.filter((_, at) => at % STRIDE === 0)) {
        const owner = new Owner()
        const verdict = owner.verdict(fail(owner, index, life))
        if (verdict !== undefined) t.fail(`call ${index}, life ${life}: ${verdict}`)
      }
    }
    t.ok(indexes.length > 100, `1 in ${STRIDE} of ${indexes.length * LIVES} crash points`)
  })
}

tryAll('a log reopens without loss after any single failed disk call', EVERY, (owner, index) => {
  owner.fault = (call) => (call.index === index ? { code: 'EIO' } : undefined)
  runScript(owner)
  return false
})

tryAll('a process crash at any disk call loses no acknowledged record', CHANGES, (owner, index) => {
  owner.fault = (call) => (call.index >= index ? { code: 'EIO' } : undefined)
  runScript(owner)
  return false
})

tryAll('a power loss at any disk call loses no synced record', CHANGES, (owner, index) => {
  owner.fault = (call) => (call.index >= index ? { code: 'EIO' } : undefined)
  runScript(owner)
  owner.losePower()
  return true
})

tryAll('a power loss that keeps a part loses no synced record', CHANGES, (owner, index, life) => {
  owner.fault = (call) =>
    call.index >= index ? { code: 'EIO', writtenBytes: call.sizeBytes } : undefined
  runScript(owner)
  owner.losePower(draws(index * 100 + life))
  return true
})
