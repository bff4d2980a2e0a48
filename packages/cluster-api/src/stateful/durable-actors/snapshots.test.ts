// A snapshot and a replay give the same state, also when the code changes.
import { rejects, throws } from 'node:assert/strict'
import type { ActorDefinition } from '@actorlog/runtime/actors'
import { actor, type DurableOptions } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { warningsOf } from '../fixtures/warnings.ts'

const cluster = await Cluster.start()
const system = await System.start({ workers: 0, cluster })
system.watch(() => {})
t.teardown(async () => {
  await system.close()
  await cluster.close()
})

type State = Record<string, unknown>
type Options = DurableOptions<State, number> & { state(): State }

/** Its message calls `change` with the state and, given `apply`, persists the event 1. */
function define(journal: string, options: Options, change = (_: State) => {}): ActorDefinition {
  return actor('a', {
    journal,
    snapshotEvery: 3,
    ...options,
    on: {
      step(s) {
        change(s)
        if (options.apply !== undefined) this.persist(1)
      },
      get: (s) => s,
    },
  })
}

async function run(definition: ActorDefinition, id: string, steps = 0): Promise<State> {
  const ref = await system.spawn(definition, id)
  try {
    for (let i = 0; i < steps; i++) await ref.ask.step()
    return await ref.ask.get()
  } finally {
    await system.stop(ref)
  }
}

function count(s: State, ...keys: string[]): void {
  for (const key of keys) s[key] = Number(s[key]) + 1
}

const v1: Options = { state: () => ({ n: 0 }), apply: (s) => count(s, 'n') }
const v2: Options = { state: () => ({ n: 0, m: 0 }), apply: (s) => count(s, 'n', 'm') }

t.test('a new field gets its value from the events, with or without a snapshot', async (t) => {
  for (const steps of [2, 3]) {
    await run(define('field', v1), `${steps}`, steps)
    t.same(await run(define('field', v2), `${steps}`), { n: steps, m: steps })
  }
  const doubled: Options = { ...v1, version: 2, apply: (s) => count(s, 'n', 'n') }
  t.same(await run(define('field', doubled), '3'), { n: 6 }, 'so does a new version')
})

t.test('without the events, a changed state needs migrate', async (t) => {
  await run(define('migrated', v1), 'a', 3)
  await cluster.admin.deleteRecords([{ topic: 'migrated', partition: 0 }])
  await rejects(run(define('migrated', v2), 'a'), { message: /add 'migrate'/ })
  const migrate = (s: State, from: number) => ({ ...s, m: from * 100 })
  const next = define('migrated', { ...v2, version: 2, migrate })
  t.same(await run(next, 'a', 1), { n: 4, m: 101 })
  t.same(await run(next, 'a'), { n: 4, m: 101 }, 'once')
  await rejects(run(define('migrated', v1), 'a'), { message: /stored with version 2/ })
})

t.test('a whole state gains new fields, keeps deleted ones deleted, and migrates', async (t) => {
  const drop = (s: State) => void delete s['old']
  await run(define('whole', { state: () => ({ n: 1, old: 1 }) }, drop), 'a', 1)
  const state = () => ({ n: 0, old: 0, added: 7 })
  t.strictSame(await run(define('whole', { state }), 'a'), { n: 1, added: 7 })
  await rejects(run(define('whole', { state, version: 2 }), 'a'), { message: /needs 'migrate'/ })
  const migrate = (s: State) => ({ total: s['n'] })
  t.strictSame(await run(define('whole', { state, version: 2, migrate }), 'a'), { total: 1 })
})

const OPEN = Object.freeze({ name: 'open' })

/** Counts its events, but from the event `from` on only while it has the very constant. */
function comparing(from: number): Options {
  return {
    state: () => ({ status: OPEN, n: 0 }),
    apply: (s) => void ((Number(s['n']) < from || s['status'] === OPEN) && count(s, 'n')),
  }
}

t.test('no snapshot is kept from which the events give another state', async (t) => {
  // With 3 and 9, the earlier snapshots equal the state.
  for (const from of [0, 3, 9]) {
    const definition = define('identity', comparing(from))
    t.match(await run(definition, `${from}`, 10), { n: 10 })
    t.match(await run(definition, `${from}`, 10), { n: 20 })
    t.match(await run(definition, `${from}`), { n: 20 })
  }
})

t.test('a restart after a failure keeps the events that compare with ===', async (t) => {
  let fails = false
  const change = (s: State) => {
    if (!fails) return
    count(s, 'n')
    throw new Error('failed')
  }
  const ref = await system.spawn(define('failing', comparing(9), change), 'a')
  for (let i = 0; i < 10; i++) await ref.ask.step()
  fails = true
  await rejects(ref.ask.step())
  t.match(await ref.ask.get(), { n: 10 })
  await system.stop(ref)
})

t.test('an actor without snapshots is migrated all the same, and stays so', async (t) => {
  await run(define('differing', comparing(0)), 'a', 4)
  const migrate = (s: State) => ({ n: s['n'], m: 100 })
  const next = define('differing', { ...v2, version: 2, migrate })
  t.match(await run(next, 'a', 1), { n: 5, m: 101 })
  t.match(await run(next, 'a'), { n: 5, m: 101 })
})

t.test('snapshots return once the events give the same state from them', async (t) => {
  await run(define('cured', comparing(0)), 'a', 4)
  const cured = define('cured', comparing(Number.POSITIVE_INFINITY))
  await run(cured, 'a', 1)
  await cluster.admin.deleteRecords([{ topic: 'cured', partition: 0 }])
  t.same(
    await warningsOf(/differs|cannot be replayed/, async () =>
      t.match(await run(cured, 'a'), { n: 5 }),
    ),
    [],
  )
})

t.test('an actor without snapshots outlasts the retention of its journal', async (t) => {
  const definition = define('trimmed', comparing(0))
  await run(definition, 'a', 7)
  await cluster.admin.deleteRecords([{ topic: 'trimmed', partition: 0 }])
  const reopen = async () => t.match(await run(definition, 'a'), { n: 7 })
  t.equal((await warningsOf(/cannot be replayed.* after event 7/, reopen)).length, 1)
})

t.test('a replay takes the place of a wrong snapshot', async (t) => {
  await run(define('wrong', { ...comparing(0), apply: () => {} }), 'a', 6)
  t.match(await run(define('wrong', comparing(0)), 'a'), { n: 0 })
  const never = define('wrong', { ...comparing(0), snapshotEvery: Number.POSITIVE_INFINITY })
  t.match(await run(never, 'a'), { n: 6 })
  t.match(await run(define('wrong', { ...comparing(0), version: 2 }), 'a'), { n: 6 })
  await cluster.admin.deleteRecords([{ topic: 'wrong', partition: 0 }])
  await rejects(run(never, 'a'), { message: /has deleted its old records/ })
})

t.test('what a snapshot cannot hold is refused at once', async (t) => {
  class Money {}
  const state = () => ({ cash: new Money() })
  await rejects(run(define('refused', { ...v1, state }), 'a'), {
    message: /state\.cash is an instance of Money/,
  })
  const put = (s: State) => {
    s['list'] = [new Map([['k', new Money()]])]
  }
  for (const definition of [
    define('refused', { ...v1, apply: put }),
    define('refused', { state: v1.state }, put),
  ]) {
    await rejects(run(definition, 'b', 1), { message: /state\.list\[0\]\.k is an instance/ })
    t.same(await run(definition, 'b'), { n: 0 }, 'and is not written')
  }
})

t.test('wrong options are named', async () => {
  throws(() => define('j', { ...v1, version: 0 }), /'version'/)
  throws(() => define('j', { ...v1, migrate: (s) => s }), /without a 'version'/)
  throws(() => actor('a', { version: 2, on: {} }), /no 'journal'/)
})

t.test("a handler that catches an error of 'apply' keeps no half of its event", async (t) => {
  const definition = actor('a', {
    journal: 'caught',
    state: () => ({ n: 0 }),
    apply: (s, by: number) => {
      if (by < 0) throw new Error('negative')
      s.n += by
      if (s.n > 5) throw new Error('too much')
    },
    on: {
      add(s, ...amounts: number[]) {
        try {
          for (const by of amounts) this.persist(by)
        } catch {
          // The caller gets the state as it is.
        }
        return s.n
      },
    },
  })
  const ref = await system.spawn(definition, 'a')
  t.equal(await ref.ask.add(1, -1), 1, 'an error before the change is no failure')
  for (const amounts of [[7], [1, 7]]) {
    await rejects(ref.ask.add(...amounts), { message: /threw after it had changed the state/ })
    t.equal(await ref.ask.add(), 1)
  }
  await system.stop(ref)
})

t.test('the input of the spawn that wrote first counts, before a snapshot is due', async (t) => {
  const definition = actor('a', {
    journal: 'inputs',
    state: (n: number) => ({ n }),
    apply: (s, by: number) => {
      s.n += by
    },
    on: {
      add(s) {
        this.persist(1)
        return s.n
      },
    },
  })
  const states: number[] = []
  for (const input of [100, 0]) {
    const ref = await system.spawn(definition, 'a', { input })
    states.push(await ref.ask.add())
    await system.stop(ref)
  }
  t.same(states, [101, 102])
})

t.test("a start reads the actor's own events, not those of others", async (t) => {
  const definition = define('shared', { ...v1, snapshotEvery: 100 })
  const fill = () => cluster.producer().sendBatch('shared', Array(5000).fill(foreign))
  // An entry of the actor that cannot be decoded, among records of others: a recovery that reads it fails.
  const headers = { actor: 'a', sequence: '1000', encoding: 'json' }
  const foreign = { key: 'other', value: 'x'.repeat(100), partition: 0 }
  const plant = async (key: string) => {
    await fill()
    await cluster.producer().send('shared', { key, value: '{', headers, partition: 0 })
    await fill()
  }
  await cluster.admin.createTopics({
    name: 'shared',
    partitions: 1,
    config: { 'retention.ms': -1 },
  })
  await run(definition, 'quiet', 1)
  await plant('quiet')
  await run(definition, 'quiet', 1)
  await plant('quiet')
  t.same(await run(definition, 'quiet'), { n: 2 })
  await plant('new')
  t.same(await run(definition, 'new'), { n: 0 })
})
