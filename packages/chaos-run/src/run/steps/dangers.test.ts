// Each step's fault fires twice: with an input at stake, which meets its danger, and with nothing at stake.
import t from 'tap'
import { PartitionReads } from '../../tap/reads.ts'
import { BATTERY_STEPS } from './battery.ts'
import { coverageOf } from './coverage-table.ts'

const STEP_MS = 9_500
const FAULT_MS = 10_000

/** What happens to one record, in ms since the fault began. */
type Input = Partial<Record<'fed' | 'fetched' | 'sent' | 'refused' | 'committed' | 'taken', number>>

interface Scene {
  readonly fault: { type: string; forMs?: number; heldSinceMs?: number }
  readonly atStake: Input
  /** The fault shows only in the work that follows it. */
  readonly needsLaterInput?: true
}

const doneAt = (ms: number): Input => ({ fed: ms, fetched: ms, sent: ms, committed: ms })
const IN_HAND = { fed: -100, fetched: -100, committed: 30_000 }
const CRASH = { type: 'crashed' }
const HELD = { type: 'crashed', heldSinceMs: FAULT_MS - 50 }
const lasting = (forMs: number, type = 'fault'): Scene => ({
  fault: { type, forMs },
  atStake: IN_HAND,
})
const before = (fault: Scene['fault']): Scene => ({
  fault,
  atStake: doneAt(1_900),
  needsLaterInput: true,
})

const SCENES: Record<string, Scene> = {
  'crash-before-first-commit': before(CRASH),
  'crash-before-send': { fault: HELD, atStake: IN_HAND },
  'crash-before-call': { fault: HELD, atStake: IN_HAND },
  'crash-after-commit': { fault: CRASH, atStake: doneAt(0) },
  redelivery: { fault: CRASH, atStake: doneAt(0) },
  'crash-after-send': { fault: CRASH, atStake: { ...IN_HAND, sent: 0 } },
  'crash-after-transaction': { fault: CRASH, atStake: doneAt(-10) },
  'crash-after-call': { fault: CRASH, atStake: IN_HAND },
  'crash-during-work': { fault: CRASH, atStake: IN_HAND },
  deployment: { fault: { type: 'terminated' }, atStake: IN_HAND },
  'service-outage': lasting(3_000),
  'lost-response': lasting(500),
  'statement-error': lasting(100),
  'slow-connection': lasting(1_200),
  takeover: { ...lasting(5_000, 'paused'), atStake: { ...IN_HAND, taken: 1_000 } },
  backlog: before(CRASH),
  'more-crashes': { fault: CRASH, atStake: IN_HAND },
  'start-errors': before({ type: 'fault', forMs: 0 }),
  'record-errors': lasting(0),
  'refused-sends': { ...lasting(15_000), atStake: { ...IN_HAND, refused: 10 } },
  'isolated-leader': lasting(6_000),
  'leader-transfer': lasting(2_000),
  'broker-crash': lasting(4_000),
  'group-errors': lasting(0),
  rebalance: { ...lasting(2_000, 'paused'), atStake: { ...doneAt(2_500), fed: 500 } },
  'transaction-timeout': lasting(800),
  'producer-expiry': before({ type: 'fault', forMs: 800 }),
  'cluster-outage': lasting(3_000),
  'coordinator-restart': lasting(2_000),
  'duplicate-event': before({ type: 'fault', forMs: 0 }),
}

/** The cells of the paths from `orders` to these topics. An earlier record was finished long before the step. */
function statesOf(step: string, fault: object, input: Input, outputs = ['invoices'], backlog = 0) {
  const reads = new PartitionReads({ topic: 'orders', partition: 0 })
  const [ends, sends]: [object[], object[]] = [[], []]
  for (const [from, times] of [doneAt(-8_000), input].entries())
    for (const [what, ms] of Object.entries(times)) {
      const [to, at] = [from + 1, { atMs: FAULT_MS + ms, request: 0, instance: 1 }]
      if (what === 'fed') ends.push({ ...at, endOffset: to })
      else if (what === 'fetched') reads.fetched({ ...at, from, to })
      else if (what === 'taken') reads.fetched({ ...at, from, to, instance: 2 })
      else if (what === 'committed') reads.commit({ ...at, group: 'g', offset: to } as never)
      else sends.push({ ...at, topic: 'invoices', result: { errorCode: what === 'sent' ? 0 : 19 } })
    }
  const history = {
    events: [
      { type: 'step', name: step, atMs: STEP_MS, ...(backlog > 0 && { backlog }) },
      { ...fault, atMs: FAULT_MS, instance: 1 },
    ],
    reads: [reads],
    feedEnds: new Map([['orders-0', ends]]),
    sends: { all: sends },
    counts: { commits: 1 },
    dropped: 'heldSinceMs' in fault ? [{ topic: 'invoices', instance: 1 }] : [],
  }
  const paths = outputs.map(
    (to) => ({ input: 'topic', from: 'orders', output: 'topic', to }) as const,
  )
  return coverageOf(paths, [{ step, name: step, state: 'done' }], history as never)
    .map(({ state }) => state)
    .join()
}

t.test('each step has a row in SCENES', async (t) => {
  t.same(Object.keys(SCENES).sort(), BATTERY_STEPS.toSorted())
})

for (const [step, { fault, atStake, needsLaterInput }] of Object.entries(SCENES))
  t.test(step, async (t) => {
    const stateWith = (input: Input) => statesOf(step, fault, input)
    t.equal(stateWith(atStake), 'met', 'an input is at stake')
    t.equal(stateWith({}), 'unmet', 'no input comes')
    t.equal(stateWith(doneAt(-900)), 'unmet', 'an input was finished 0.9 s before')
    if (needsLaterInput) {
      t.equal(stateWith({ fed: 1_900 }), 'unmet', 'a later input is never fetched')
      t.equal(stateWith(IN_HAND), 'unmet', 'only an earlier input is unfinished')
    } else
      for (const ms of [100, 1_900])
        t.equal(
          stateWith(doneAt((fault.forMs ?? 0) + ms)),
          'unmet',
          `an input comes ${ms} ms after`,
        )
  })

t.test('SIGTERM meets no records that only wait for their commit', async (t) => {
  t.equal(statesOf('deployment', { type: 'terminated' }, { ...IN_HAND, fetched: -4_000 }), 'unmet')
})

t.test('a send without an input is not at stake', async (t) => {
  t.equal(statesOf('crash-after-send', CRASH, { sent: 0 }), 'unmet')
})

t.test('a held send counts for its own topic', async (t) => {
  t.equal(statesOf('crash-before-send', HELD, IN_HAND, ['invoices', 'mails']), 'met,unmet')
})

t.test('a step that begins amid a backlog meets no danger', async (t) => {
  const stateWith = (backlog: number) =>
    statesOf('crash-before-send', HELD, IN_HAND, undefined, backlog)
  t.same([40, 0].map(stateWith), ['unmet', 'met'])
})
