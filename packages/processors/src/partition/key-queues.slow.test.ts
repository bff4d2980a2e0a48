// Whatever fails for a while, and wherever the task is restarted, each key gets the results of a run without failures.
// A key with many records gets the pairs of a model, and costs no more for each record than a key with few.
import { codec, FetchedRecord, RecordHeaders } from '@actorlog/client'
import { PartitionStore } from '@actorlog/stateful-engine/engine'
import t from 'tap'
import { processor } from '../definition.ts'
import { Attempts } from '../functions/attempts.ts'
import { KeyedSteps } from '../functions/keyed-steps.ts'
import { StepEffects } from '../functions/step-effects.ts'
import type { ProcessorContext } from '../options.ts'
import { KeyedState, shapeOf } from '../store/keyed-state.ts'
import { EventTimes } from '../time/event-times.ts'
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

type Input = { key: string; time: number; side: number; value?: string }

function disordered(seed: number): Input[] {
  const below = randomOf(seed)
  return Array.from({ length: RECORDS }, (_, at) => ({
    key: `k${below(3)}`,
    time: 2 * at - below(4) * below(8),
    side: below(2),
  }))
}

/** Hundreds of records have one key and one time. None is late with a grace of 4. */
function crowded(seed: number): Input[] {
  const below = randomOf(seed)
  return Array.from({ length: 400 }, (_, at) => ({
    key: below(20) === 0 ? 'k1' : 'k0',
    time: at < 200 ? 7 * Math.floor(at / 100) + below(2) : at - 190 - below(3),
    side: Number(at > 100 && below(30) === 0),
  }))
}

/** The outputs of each key, in their order. With `faults` 0 nothing fails. */
async function run(window: object, inputs: Input[], { seed = 0, faults = 0 } = {}) {
  const chance = randomOf(seed + 1000)
  const cost = { statesRead: 0, bytesRead: 0, bytesWritten: 0, largestBytes: 0 }
  const { settings } = definitionOf(window, () => chance(100) < faults)
  const store = new PartitionStore(undefined)
  const get = store.get.bind(store)
  store.get = (id) => {
    cost.bytesRead += get(id)?.value.length ?? 0
    return get(id)
  }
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
    const eventTimes = new EventTimes(settings, {} as never, true, {})
    const effects = new StepEffects(settings, task, eventTimes, { hasSent: true })
    Object.assign(effects.destinations, {
      prepareTopic() {},
      // Some records are written at once, and some when their step has succeeded.
      limitsOf: () => (faults > 0 && chance(4) === 0 ? undefined : { bytesMax: 1e6 }),
    })
    const state = new KeyedState(store, settings.windowing, shapeOf(settings), (sizeBytes) => {
      cost.bytesWritten += sizeBytes
      cost.largestBytes = Math.max(cost.largestBytes, sizeBytes)
      if (chance(200) < faults) throw new Error('too large for now')
    })
    const find = state.find.bind(state)
    state.find = (slot: never) => {
      cost.statesRead++
      return find(slot)
    }
    const host = { task, tables: [], eventTimes, effects, timers: undefined }
    const keyed = new KeyedSteps(settings, state, host)
    const attempts = new Attempts(keyed, { partitions: 1, streamTime: () => 0 })
    return new KeyQueues(
      { keyed, attempts, clock: undefined, coversTime: () => true, watchOrders() {} },
      closedUpTo,
    )
  }
  let queues = start(Number.NEGATIVE_INFINITY)
  let watermark = 0
  const fetched: FetchedRecord[] = []
  const fetch = { recordsAt: (at: readonly number[]) => at.flatMap((it) => fetched[it] ?? []) }
  for (const [at, { key, time, side, value = `r${at}` }] of inputs.entries()) {
    watermark = Math.max(watermark, time)
    now += chance(100)
    while (queues.closeNext(watermark) || (chance(4) > 0 && queues.retryNext()));
    const place = {
      topic: INPUTS[side]?.name ?? '',
      partition: 0,
      offset: BigInt(at),
      leaderEpoch: 0,
    }
    const bytes = { key: Buffer.from(key), value: Buffer.from(value) }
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
  queues.settle()
  do {
    now += 60_000
    while (queues.closeNext(1e6) || queues.retryNext());
    queues.settle()
  } while (Number.isFinite(queues.pauses.nextAt))
  const of = (key: string) => sent.filter((it) => it.key === key).map(({ value }) => value)
  return { outputs: ['k0', 'k1', 'k2'].map(of), left: store.range('', 1), cost }
}

const sorted = (outputs: string[][]) => outputs.map((it) => it.toSorted())

for (const shape of [{ size: 10 }, { size: 12, advance: 4 }, { gap: 6 }, { within: 5 }])
  t.test(`failures change no result with ${JSON.stringify(shape)}`, async (t) => {
    const window = { ...shape, grace: 4 }
    for (let seed = 1; seed <= SEEDS; seed++) {
      const expected = await run(window, disordered(seed), { seed })
      const { outputs, left } = await run(window, disordered(seed), { seed, faults: 8 })
      t.same([sorted(outputs), left], [sorted(expected.outputs), []], `seed ${seed}`)
    }
  })

/** A record's pairs follow its arrival, in the order of their times. Records without any follow their times too. */
function modelJoin(inputs: Input[], key: string, within: number) {
  const all = inputs.map((it, at) => ({ ...it, at })).filter((it) => it.key === key)
  const byTime = all.toSorted((a, b) => a.time - b.time)
  const partnersOf = (own: (typeof all)[number]) =>
    byTime.filter((it) => it.side !== own.side && Math.abs(it.time - own.time) <= within)
  const pairs = all.flatMap((own) =>
    partnersOf(own)
      .filter((it) => it.at < own.at)
      .map((it) => (own.side === 0 ? `r${own.at} r${it.at}` : `r${it.at} r${own.at}`)),
  )
  return { pairs, lone: byTime.filter((it) => !partnersOf(it)[0]).map((it) => `lone r${it.at}`) }
}

t.test('a key with many records gets its pairs and its unmatched records in order', async (t) => {
  for (let seed = 1; seed <= 4; seed++)
    for (const faults of [0, 1]) {
      const inputs = crowded(seed)
      const { outputs, left } = await run({ within: 5, grace: 4 }, inputs, { seed, faults })
      const [busy = []] = outputs
      const lone = busy.filter((it) => it.startsWith('lone'))
      const pairs = busy.filter((it) => !it.startsWith('lone'))
      t.same({ pairs, lone, left }, { ...modelJoin(inputs, 'k0', 5), left: [] }, `seed ${seed}`)
    }
})

for (const [name, timeOf] of [
  ['a time each', (at: number) => at],
  ['a few times', (at: number) => Math.floor(at / 150)],
  ['one time', () => 0],
] as const)
  t.test(
    `a join's record costs the same among 300 and 1,200 of its key with ${name}`,
    async (t) => {
      const costOf = async (count: number) => {
        const inputs = Array.from({ length: count }, (_, at) => ({
          key: 'k0',
          time: timeOf(at),
          side: Number(at > 0),
        }))
        const { outputs, cost } = await run({ within: 10_000 }, inputs)
        t.equal(outputs[0]?.length, count - 1)
        return cost
      }
      const [few, many] = [await costOf(300), await costOf(1200)]
      for (const kind of ['statesRead', 'bytesRead', 'bytesWritten'] as const)
        t.ok(many[kind] <= 5 * few[kind], `${kind}: ${few[kind]} and ${many[kind]}`)
    },
  )

t.test('records of one key and time that are too large together are stored apart', async (t) => {
  const inputs = [0, 0, 0, 1].map((side) => ({ key: 'k0', time: 0, side, value: 'x'.repeat(6e5) }))
  const { outputs, cost } = await run({ within: 5 }, inputs)
  t.equal(outputs[0]?.length, 3)
  t.ok(cost.largestBytes > 6e5 && cost.largestBytes < 7e5, `${cost.largestBytes} bytes`)
})
