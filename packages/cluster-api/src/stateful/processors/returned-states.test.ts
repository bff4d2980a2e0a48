// A `process` that returns its new state to nobody fails, and one that returns something else by accident does not.
import { topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import t, { containing } from 'tap'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

interface Count {
  views: number | null
}
type Process = (
  state: Count,
  value: Count & { inner: Count },
  found: unknown,
  at: number,
) => unknown

const json = { key: codec.string, value: codec.json<Count & { inner: Count }>(), partitions: 1 }
const views = topic('views', json)
const known = topic('known', { ...json, value: codec.json<Count>() })

/** The stored count, and the errors, after so many records. */
async function outcomeOf(process: Process, count = 3) {
  const counter = processor('counter', {
    input: views,
    tables: { known },
    state: (): Count => ({ views: 0 }),
    process(state, { value, offset }) {
      return process(state, value, this.tables.known.get('home'), Number(offset))
    },
  })
  let outcome: unknown
  await withSystem({ run: [counter], topics: [views, known] }, async (test) => {
    const producer = test.cluster.producer()
    await producer.send(known, { key: 'home', value: { views: 7 }, timestamp: 1 })
    const record = { key: 'home', value: { views: 8, inner: { views: 9 } } }
    await producer.sendBatch(views, Array(count).fill(record))
    await test.advance('2s')
    const failures = test.events.flatMap((it) => (it.type === 'actorFailed' ? `${it.error}` : []))
    outcome = [(await test.system.processor(counter).get('home'))?.views, ...failures.slice(0, 1)]
  })().catch((error) => t.match(error.message, LOST))
  return outcome
}

const LOST = containing("'process' of the processor 'counter' has returned a new state")
function add(state: Count): undefined {
  state.views = (state.views ?? 0) + 1
}

t.test('a new state that nobody receives fails its record', async (t) => {
  t.match(await outcomeOf((state) => ({ ...state, views: 1 })), [undefined, LOST])
  t.match(await outcomeOf(() => ({ views: null })), [undefined, LOST])
})

t.test('also long after the first calls, which the guards sample', async (t) => {
  const lost = await outcomeOf(
    (state, _, __, at) => (at === 4321 ? { views: -1 } : add(state)),
    5000,
  )
  t.match(lost, [4321, LOST])
  const changed: Process = (state, _, __, at) =>
    add(state) ?? (at >= 4321 ? { views: -1 } : undefined)
  t.same(await outcomeOf(changed, 5000), [5000])
})

t.test('any other result is ignored', async (t) => {
  const unchanged: Record<string, Process> = {
    'the state': (state) => state,
    'a copy': (state) => ({ ...state }),
    'more fields': () => ({ views: 1, more: 1 }),
    'a promise': async () => ({ views: 1 }),
    'a part of the value': (_, { inner }) => inner,
    "a table's value": (_, __, found) => found,
  }
  for (const [name, process] of Object.entries(unchanged))
    t.same(await outcomeOf(process), [0], name)
  t.same(await outcomeOf((state) => add(state) ?? { views: -1 }), [3], 'after a change')
})
