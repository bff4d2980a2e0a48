// Whatever fails for a while, and wherever the task is restarted, each key gets the results of a run without failures.
import { codec, FetchedRecord, RecordHeaders } from '@actorlog/client'
import t from 'tap'
import { PartitionStore } from '../../engine/store/partition-store.ts'
import { processor } from '../definition.ts'
import { Attempts } from '../functions/attempts.ts'
import { KeyedSteps } from '../functions/keyed-steps.ts'
import { StepEffects } from '../functions/step-effects.ts'
import type { ProcessorContext } from '../options.ts'
import { KeyedState, shapeOf } from '../store/keyed-state.ts'
import { KeyQueues } from './key-queues.ts'

const text = (name: string) => ({ name, key: codec.string, value: codec.string })
const INPUTS = [text('left'), text('right')] as const
const RECORDS = 120
const SEEDS = 15

function randomOf(seed: number) {
  let state = seed
  return (bound: number) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0
    return Math.floor((state / 2 ** 32) * bound)
  }
}

function definitionOf(window: object, fails: () => boolean) {
  function say(context: ProcessorContext, key: string, ...words: unknown[]) {
    context.send('out', { key, value: words.join(' ') })
    if (fails()) throw new Error('for now')
  }
  const common = {
    input: INPUTS,
    window: window as { size: number },
    late(this: ProcessorContext, { key, value }: { key: string; value: string }) {
      say(this, key, 'late', value)
    },
  }
  if ('within' in window)
    return processor('p', {
      ...common,
      join({ key, value }, right) {
        say(this, key, value, right.value)
      },
      unmatched({ key, value }) {
        say(this, key, 'lone', value)
      },
    })
  return processor('p', {
    ...common,
    state: () => ({ all: [] as unknown[] }),
    ...('gap' in window && { merge: (a: { all: unknown[] }, b: typeof a) => a.all.push(...b.all) }),
    process({ all }, { key, value }) {
      all.push(value)
      say(this, key, this.window?.start, all)
    },
    closed({ all }, { key, start, end }) {
      say(this, key, 'closed', start, end, all)
    },
  })
}

/** The outputs of each key. With `faults` 0 nothing fails. */
async function run(window: object, seed: number, faults: number) {
  const [below, chance] = [randomOf(seed), randomOf(seed + 1000)]
  const { settings } = definitionOf(window, () => chance(100) < faults)
  const store = new PartitionStore(undefined)
  const sent: { key: string; value: string }[] = []
  let now = 0
  const task = {
    store,
    partition: 0,
    roomBytes: 1e9,
    signal: new AbortController().signal,
    client: { doors: { clock: { now: () => 0, timestamp: () => now } } },
    thread: { report() {} },
    wake() {},
    send: (_: string, record: never) => sent.push(record) - 1,
    outputs: {
      topic: () => ({
        write: (_: number, key: string, value: string) => sent.push({ key, value }) - 1,
      }),
      withdraw: (place: number) => sent.splice(place, 1, { key: 'withdrawn', value: '' }),
    },
  } as never
  const start = (closedUpTo: number) => {
    const effects = new StepEffects(settings, task, true)
    Object.assign(effects.destinations, {
      prepareTopic() {},
      // Some records are written at once, and some when their step has succeeded.
      limitsOf: () => (faults > 0 && chance(4) === 0 ? undefined : { bytesMax: 1e6 }),
    })
    const state = new KeyedState(store, settings.windowing, shapeOf(settings), () => {
      if (chance(200) < faults) throw new Error('too large for now')
    })
    const keyed = new KeyedSteps(settings, state, { task, tables: [], effects, timers: undefined })
    const attempts = new Attempts(keyed, { partitions: 1, streamTime: () => 0 })
    return new KeyQueues({ keyed, attempts, clock: undefined, coversTime: () => true }, closedUpTo)
  }
  let queues = start(Number.NEGATIVE_INFINITY)
  let watermark = 0
  const fetched: FetchedRecord[] = []
  const fetch = { recordsAt: (at: readonly number[]) => at.flatMap((it) => fetched[it] ?? []) }
  for (let at = 0; at < RECORDS; at++) {
    const [key, time] = [`k${below(3)}`, 2 * at - below(4) * below(8)]
    watermark = Math.max(watermark, time)
    now += chance(100)
    while (queues.closeNext(watermark) || (chance(4) > 0 && queues.retryNext()));
    const place = {
      topic: INPUTS[below(2)]?.name ?? '',
      partition: 0,
      offset: BigInt(at),
      leaderEpoch: 0,
    }
    const bytes = { key: Buffer.from(key), value: Buffer.from(`r${at}`) }
    const raw = FetchedRecord.of(
      { ...place, ...bytes, timestamp: new Date(time) },
      new RecordHeaders([]),
    )
    const times = { time, lookupTime: time, closedUpTo: queues.closedUpTo, at: 0 }
    await queues.handle(
      { kind: 'record', queue: key, key, raw, ...times, decoded: undefined },
      { fetch, offset: fetched.push(raw) - 1 },
    )
    if (chance(15) > 0) continue
    queues.settle()
    if (faults > 0 && chance(2) === 0) queues = start(queues.closedUpTo)
  }
  do {
    now += 60_000
    while (queues.closeNext(1e6) || queues.retryNext());
    queues.settle()
  } while (Number.isFinite(queues.pauses.nextAt))
  const of = (key: string) => sent.filter((it) => it.key === key).map(({ value }) => value)
  return { outputs: ['k0', 'k1', 'k2'].map((key) => of(key).sort()), left: store.range('', 1) }
}

for (const shape of [{ size: 10 }, { size: 12, advance: 4 }, { gap: 6 }, { within: 5 }])
  t.test(`failures change no result with ${JSON.stringify(shape)}`, async (t) => {
    const window = { ...shape, grace: 4 }
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { outputs } = await run(window, seed, 0)
      t.same(await run(window, seed, 8), { outputs, left: [] }, `seed ${seed}`)
    }
  })
