// One broker's log on a disk with every kind of fault: acknowledged records are there in the end, or the ledger excuses
// their loss. Faults declared safe must excuse nothing.

import { assert } from '@actorlog/assert'
import { ONE_UUID } from '@actorlog/bytes'
import { type AnyFaultKind, faultKinds } from '@actorlog/chaos/faults'
import type { JsonFields } from '@actorlog/chaos/plan'
import type { PowerLoss, Processes, ProcessState, World } from '@actorlog/chaos/world'
import { FileError, type Files, type Random } from '@actorlog/io-interfaces'
import { BatchBuilder, RecordBatch, stepBatch } from '@actorlog/records'
import {
  Log,
  OFFSET_CHECKPOINTS,
  readOffsetCheckpoint,
  StorageError,
  writeOffsetCheckpoint,
} from '@actorlog/storage'
import t from 'tap'
import { TestKernel } from '../testing/test-kernel.ts'
import type { DiskPart } from '../world/parts.ts'
import { openDisks } from './index.ts'

const FOLDER = '/data/orders-0'
const POINTS = `/data/${OFFSET_CHECKPOINTS.recoveryPoint}`
const CONFIG = {
  segmentBytes: 1500,
  segmentMs: 1_000_000,
  rollJitterMs: 0,
  segmentIndexBytes: 1 << 20,
  indexIntervalBytes: 200,
  producerIdExpirationMs: 86_400_000,
}
const NOW = { leaderEpoch: 0, timestamp: 1_000 }
const ROUND_MS = 10

/** A broker that only appends to its log, and stops at the first failed write. */
class Machine {
  readonly kernel: TestKernel
  readonly disks: DiskPart
  readonly acknowledged: { readonly offset: number; readonly crc: number }[] = []
  readonly fired: string[] = []
  #state: ProcessState = 'down'
  #door: Files | undefined
  #log: Log | undefined
  #rounds = 0

  constructor(seed: number) {
    this.kernel = new TestKernel(seed)
    this.disks = openDisks(this.kernel, 1)
    this.start()
  }

  get world(): World {
    const { kernel, disks } = this
    const processes = {
      state: () => this.#state,
      kill: () => this.end(),
      powerFail: (_: number, keeps: PowerLoss, random: Random) => {
        const wasUp = this.end()
        if (wasUp) disks.losePower(1, keeps, random)
        return wasUp
      },
      stop: () => this.end(),
      start: () => this.start(),
    }
    return {
      get nowMs() {
        return kernel.nowUs / 1000
      },
      later: (ms, due) => kernel.plan(Math.round(ms * 1000), due),
      random: (key) => kernel.random(key),
      processes: processes as Partial<Processes> as Processes,
      disks,
    } as Partial<World> as World
  }

  begin(kind: AnyFaultKind, params: JsonFields): () => void {
    const target = kind.aims === 'disks' ? { disk: { broker: 1 } } : { broker: 1 }
    const removal = kind.begin(this.world, {
      id: 'F1',
      params,
      target,
      random: this.kernel.random('fault/F1'),
      fired: (where) => this.fired.push(where),
      brokers: () => [1],
      links: () => [],
    })
    return removal ?? (() => {})
  }

  run(rounds: number): void {
    for (let round = 0; round < rounds; round++) {
      this.kernel.run(ROUND_MS)
      if (this.#log !== undefined) this.#survive(() => this.#work(this.#log as Log))
    }
  }

  start(): boolean {
    if (this.#state !== 'down') return false
    this.#state = 'running'
    this.#survive(() => {
      this.#door = this.disks.door(1)
      if (!this.#door.exists('/data')) {
        this.#door.makeFolder('/data')
        this.#door.syncFolder('/')
      }
      const recoveryPoint = readOffsetCheckpoint(this.#door, POINTS)[0]?.offset ?? 0
      this.#log = Log.open(this.#door, {
        folder: FOLDER,
        topicId: ONE_UUID,
        config: CONFIG,
        recoveryPoint,
        isContiguous: true,
        timestamp: 1,
      }).log
      this.#log.highWatermark = this.#log.endOffset
    })
    return true
  }

  end(): boolean {
    if (this.#state === 'down') return false
    this.#state = 'down'
    this.#log = undefined
    this.disks.leave(1)
    return true
  }

  get isRunning(): boolean {
    return this.#state === 'running'
  }

  /** Offsets of acknowledged records that are missing from the log without an excuse. */
  get unexplained(): readonly number[] {
    const held = new Set<string>()
    for (const { path } of this.disks.files(1)) {
      if (!path.endsWith('.log')) continue
      const bytes = this.disks.read(1, path) as Uint8Array
      for (let at = 0; ;) {
        const step = stepBatch(bytes, at, bytes.length)
        if (typeof step !== 'number' || !RecordBatch.crcMatches(bytes, at)) break
        held.add(`${RecordBatch.baseOffset(bytes, at)} ${RecordBatch.storedCrc(bytes, at)}`)
        at += step
      }
    }
    return this.acknowledged
      .filter(({ offset, crc }) => !held.has(`${offset} ${crc}`))
      .map(({ offset }) => offset)
      .filter((offset) => {
        return !this.disks.excused.some((it) => it.fromOffset <= offset && offset < it.toOffset)
      })
  }

  #work(log: Log): void {
    const round = this.#rounds++
    const builder = new BatchBuilder()
    builder.append(round, null, new Uint8Array(20 + (round % 90)).fill(round))
    const bytes = builder.build()
    const appended = log.append(bytes, NOW)
    assert(appended.error === undefined, 'the log accepts the batch')
    const { baseOffset } = appended
    log.highWatermark = log.endOffset
    this.acknowledged.push({ offset: baseOffset, crc: RecordBatch.storedCrc(bytes, 0) })
    log.read(Math.max(log.logStartOffset, log.endOffset - 1 - (round % 20)), {
      maxBytes: 4096,
      upTo: log.endOffset,
    })
    if (round % 7 !== 0) return
    log.flush()
    const point = { topic: 'orders', partition: 0, offset: log.recoveryPoint }
    writeOffsetCheckpoint(this.#door as Files, POINTS, [point])
  }

  /** A broker stops when its disk fails. */
  #survive(act: () => void): void {
    try {
      act()
    } catch (error) {
      if (!(error instanceof FileError) && !(error instanceof StorageError)) throw error
      this.end()
    }
  }
}

/** Draws each parameter: the mild value, or a random one from its range. */
function drawParams({ params }: AnyFaultKind, random: Random): JsonFields {
  const drawn = Object.entries(params).map(([name, range]) => {
    if (random.below(2) === 0) return [name, range.mild]
    if (range.type === 'number')
      return [name, range.min + random.next() ** 3 * (range.max - range.min)]
    return [
      name,
      range.type === 'flag' ? random.below(2) === 0 : range.of[random.below(range.of.length)],
    ]
  })
  return Object.fromEntries(drawn)
}

const kinds = faultKinds.filter(({ aims, family }) => {
  return (family === 'disk' || family === 'process') && (aims === 'disks' || aims === 'brokers')
})
/** These faults need more than a disk and a power switch. */
const ELSEWHERE = [
  'pause',
  'stutter',
  'slow',
  'stall-actor',
  'crash-actor',
  'crash-in-start',
  'skipped-markers',
]

t.test('after any disk or process fault, every lost record is excused', async (t) => {
  for (const kind of kinds.filter(({ name }) => !ELSEWHERE.includes(name))) {
    let fired = 0
    for (let seed = 0; seed < 6; seed++) {
      const machine = new Machine(seed)
      const random = machine.kernel.random('params')
      machine.run(30)
      for (let time = 0; time < 3; time++) {
        const params = drawParams(kind, random)
        const heal = machine.begin(kind, params)
        machine.run(30 + random.below(60))
        heal()
        machine.start()
        machine.run(10)
        // Twice: the state left by a recovery must suffice for the next one.
        machine.end()
        machine.start()
      }
      const said = `${kind.id} ${kind.name}, seed ${seed}`
      if (machine.unexplained.length > 0) t.fail(`${said} lost ${machine.unexplained}`)
      if (kind.budget === 'safe' && machine.disks.excused.length > 0) {
        t.fail(`${said} is declared safe, but excuses ${JSON.stringify(machine.disks.excused)}`)
      }
      fired += machine.fired.length
    }
    t.ok(fired > 0, `${kind.id} ${kind.name} fired`)
  }
})
