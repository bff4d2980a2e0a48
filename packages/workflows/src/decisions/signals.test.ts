// A signal is handled, still stored, or reported, however a race is written. Without a cluster.
import { RefusalError } from '@actorlog/runtime/actors'
import t from 'tap'
import type { WorkflowContext } from '../context.ts'
import { storedRun } from '../fixtures/stored-run.ts'
import { unwrap } from '../store/records.ts'
import { describeRun } from '../tools/descriptions.ts'

type Race = (run: WorkflowContext) => Promise<unknown>

const { race } = Promise

/** The checkout comes while the step for an item runs. */
async function cartWith(first: Race, isKept: boolean) {
  const run = storedRun(
    async function () {
      while ((await first(this)) !== 'checkout') await this.step('price', () => {})
      return 'checked out'
    },
    { isKept },
  )
  await run.start()
  await run.signal('add', 'add')
  const step = run.state.entries
  await run.signal('checkout', 'checkout')
  return { ...run, result: (await run.finish(step)).result }
}

t.test('races of calls lose no signal', async (t) => {
  const both = (run: WorkflowContext) => [run.receive('add'), run.receive('checkout')]
  const ways: Record<string, Race> = {
    bare: (run) => Promise.race(both(run)),
    any: (run) => Promise.any(both(run)),
    labelled: (run) => Promise.race(both(run).map((it) => it.then(String))),
    chain: (run) => Promise.race(both(run).map((it) => it.then(String).catch(String).finally())),
    asyncCallback: (run) => Promise.race(both(run).map((it) => it.then(async (name) => name))),
    guarded: (run) => {
      const all = both(run)
      for (const each of all) void each.catch(String).finally(String)
      return Promise.race(all)
    },
    set: (run) => Promise.race(new Set(both(run))),
    nested: (run) => Promise.race(both(run).map((it) => Promise.race([it]))),
    all: (run) => Promise.race(both(run).map((it) => Promise.all([it]).then(String))),
    ownWinner: (run) =>
      Promise.race([(async () => await run.receive('add'))(), run.receive('checkout')]),
    assigning: async (run) => {
      let got: unknown
      await Promise.race(both(run).map((it) => it.then((value) => (got = value))))
      return got
    },
    wrapped: (run) => Promise.race(both(run).map(async (it) => await it)),
    wrappedTwice: (run) =>
      Promise.race(both(run).map(async (it) => await (async () => await it.then(String))())),
    catching: (run) => Promise.race(both(run).map(async (it) => await it.catch(String))),
    returned: (run) =>
      Promise.race([run.receive('add'), Promise.all([]).then(() => run.receive('checkout'))]),
  }
  for (const [name, way] of Object.entries(ways)) {
    for (const isKept of [true, false]) {
      const { result, mistakes } = await cartWith(way, isKept)
      t.strictSame([result, mistakes], [{ value: 'checked out' }, []], name)
    }
  }
  t.equal(Promise.race, race, 'the combinators are put back')
})

t.test('a signal that the loser of a race by hand takes is reported', async (t) => {
  const byHand: Race = (run) =>
    new Promise((resolve) => ['add', 'checkout'].map((it) => run.receive(it).then(resolve)))
  for (const isKept of [true, false]) {
    const { state, mistakes } = await cartWith(byHand, isKept)
    t.match(mistakes, [{ level: 'event', text: /'checkout' may be lost.*receive\(\[names\]/ }])
    t.equal(state.warnings?.length, 1)
  }
})

t.test('a function of your own that is awaited again has lost nothing', async (t) => {
  const run = storedRun(async function () {
    const answer = (async () => await this.receive('answer'))()
    await Promise.race([answer, this.step('wait', () => {})])
    await this.step('remind', () => {})
    return await answer
  })
  await run.start()
  await run.finish(2)
  await run.signal('answer', 'yes')
  t.strictSame([(await run.finish(3)).result, run.mistakes], [{ value: 'yes' }, []])
})

t.test('a handler takes the stored signals in order, and answers asks', async (t) => {
  const run = storedRun(async function () {
    const items: unknown[] = []
    await this.step('first', () => {})
    this.on('add', (item) => {
      if (item === 'sold') throw new RefusalError('sold out')
      if (item === 'bad') throw new RangeError('unknown item')
      return items.push(item)
    })
    await this.condition('full', () => items.length === 3)
    return items
  })
  await run.start()
  await run.signal('add', 'tea')
  await run.signal('add', 'sold')
  t.same((await run.send('request', 'add', { value: 'rum' }, 'key')).replies, [])
  t.same((await run.finish(1)).replies, [['reply 4', { value: 2 }]])
  t.match(run.state.warnings, [/handler of the signal 'add' has failed: .*sold out/])
  const answerTo = async (name: string, value: string, key: string | null) =>
    unwrap((await run.send('request', name, { value }, key)).replies[0]?.[1] ?? {})
  t.equal(await answerTo('add', 'rum', 'key'), 2, 'a key gets the same answer')
  await t.rejects(answerTo('add', 'gin', 'key'), /used for another ask/)
  await t.rejects(answerTo('add', 'bad', null), { cause: { name: 'RangeError' } })
  await run.send('request', 'typo', {}, null)
  const { result, replies } = await run.signal('add', 'milk')
  t.same(result, { value: ['tea', 'rum', 'milk'] })
  t.throws(() => unwrap(replies[0]?.[1] ?? {}), /ended without answering 'typo'/)
  await t.rejects(answerTo('add', 'late', null), /its status is completed/)
})

t.test('a run that continues keeps its signals, and first lets its handlers finish', async (t) => {
  const keys: string[] = []
  const run = storedRun(
    async function (input) {
      keys.push(this.uuid())
      if (input !== undefined) return [input, await this.receive('add')]
      let total = 0
      this.on('add', async () => (total += await this.step('price', () => 0)))
      await this.receive('next')
      return this.continueAsNew('again')
    },
    { isKept: true },
  )
  await run.start()
  await run.send('request', 'add', {}, null)
  await run.signal('next')
  await run.signal('add', 'kept')
  t.same((await run.finish(3, { value: 5 })).replies, [['reply 2', { value: 5 }]])
  t.equal(run.stored.size, 2, 'only the input and the signal are left')
  t.same((await run.send('resume')).result, { value: ['again', 'kept'] })
  t.equal(new Set(keys).size, 2)
  t.match(run.mistakes, [{ text: /while its handler 'add' was running.*this\.runningHandlers/ }])
})

t.test('a run that only has handlers can be cancelled', async (t) => {
  const run = storedRun(function () {
    return new Promise((resolve) => this.on('done', resolve))
  })
  await run.start()
  await run.send('cancel', null)
  t.match(run.state, { status: 'cancelled', warnings: [/its catch and finally have not run/] })
})

t.test('a branch that has taken a signal and then loses is reported', async (t) => {
  const ways: Race[] = [
    (run) => run.receive('a').then(() => run.step('price', () => {})),
    (run) => Promise.all([run.receive('a'), run.receive('b')]),
  ]
  for (const way of ways) {
    const run = storedRun(function () {
      return Promise.race([way(this), this.receive('end')])
    })
    await run.start()
    for (const name of ['a', 'end']) await run.signal(name)
    t.match(run.mistakes, [{ text: /'a' may be lost: a branch has taken it/ }])
  }
})

t.test('a run that ends without the signal of a lost receive says so', async (t) => {
  const run = storedRun(async function () {
    await Promise.race([this.receive('stop').then(String), this.step('prepare', () => {})])
    await this.receive('end')
  })
  await run.start()
  await run.finish(2)
  for (const name of ['stop', 'end']) await run.signal(name)
  t.match(run.mistakes, [{ text: /'stop' was not handled.*this\.on\(\)/ }])
})

t.test('the waits for a call go on in the same order as for a native promise', async (t) => {
  const orderOf = async (promise: Promise<unknown>): Promise<string[]> => {
    const order: string[] = []
    const ways: Record<string, () => Promise<unknown>> = {
      awaited: async () => void (await promise),
      returned: async () => promise,
      labelled: () => promise.then(String),
      chained: () => promise.then(() => promise).catch(String),
      closed: () => promise.finally(String),
      raced: () => Promise.race([promise]),
      all: async () => void (await Promise.all([promise])),
      bare: () => promise,
    }
    const note = ([name, way]: [string, () => Promise<unknown>]) =>
      way().then(() => order.push(name))
    await Promise.all(Object.entries(ways).map(note))
    return order
  }
  const run = storedRun(function () {
    return orderOf(this.receive('go'))
  })
  await run.start()
  const native = await orderOf(new Promise((resolve) => setImmediate(resolve)))
  t.same((await run.signal('go')).result, { value: native })
})

t.test("a handler's queue that continueAsNew leaves behind is reported", async (t) => {
  type Way = (run: WorkflowContext, queue: unknown[]) => Promise<unknown>
  const step = (run: WorkflowContext) => run.step('work', () => {})
  const first = async (run: WorkflowContext, queue: unknown[]): Promise<void> => {
    await run.condition('job', () => queue.length > 0)
    queue.shift()
    await step(run)
  }
  const ways: Record<string, [Way, level?: string]> = {
    dropped: [(run, queue) => first(run, queue), 'lostSignal'],
    twoSteps: [(run, queue) => first(run, queue).then(() => step(run)), 'lostSignal'],
    lastStep: [(run) => step(run), 'event'],
    passed: [(run, queue) => first(run, queue).then(() => queue)],
    counted: [(run, queue) => first(run, queue).then(() => queue.length)],
    batch: [(run, queue) => first(run, queue).then(() => queue.splice(0) && step(run))],
    flag: [(run, queue) => run.condition('all', () => queue.length === 3)],
  }
  for (const [name, [way, level]] of Object.entries(ways)) {
    const run = storedRun(
      async function () {
        const queue: unknown[] = []
        this.on('job', (job) => void queue.push(job))
        return this.continueAsNew(await way(this, queue))
      },
      { isKept: true },
    )
    await run.start()
    for (const job of ['x1', 'x2', 'x3']) await run.signal('job', job)
    while (run.state.continuedAt === undefined) await run.finish(run.firstOpen())
    t.match(run.mistakes, level ? [{ level, text: /'job' (is|may be) lost.*input/ }] : [], name)
  }
})

t.test('the answers to keyed asks count toward the journal, until they expire', async (t) => {
  const run = storedRun(async function () {
    this.on('get', () => 'x'.repeat(800_000))
    await this.receive('next')
    return this.continueAsNew()
  })
  const goOn = () => run.signal('next').then(() => run.send('resume'))
  await run.start()
  for (const key of ['a', 'b']) await run.send('request', 'get', {}, key).then(goOn)
  t.equal(Math.round(run.state.bytes / 800_000), 2)
  run.advance(23 * 3_600_000)
  await run.send('request', 'get', {}, 'c').then(goOn)
  t.equal(Math.round(run.state.bytes / 800_000), 3)
  run.advance(2 * 3_600_000)
  await goOn()
  t.equal(Math.round(run.state.bytes / 800_000), 1)
  t.same(
    [...run.stored.keys()].filter((key) => key.includes('\0q')),
    ['j:a\0qkc'],
  )
})

t.test('a lost receive gets a signal that came before its timeout, and no later one', async (t) => {
  const cases = { early: 'yes', late: 'no reply', takenByAnother: 'no reply' }
  for (const isKept of [true, false])
    for (const [name, expected] of Object.entries(cases)) {
      const run = storedRun(
        async function () {
          const reply = this.receive('reply', { timeout: '2d' })
          await Promise.race([reply, this.sleep('patience', '1d')])
          await this.sleep('until the event', '2d')
          if (name === 'takenByAnother') await this.receive('reply')
          return (await reply) ?? 'no reply'
        },
        { isKept },
      )
      await run.start()
      await run.send('due', 2)
      if (name !== 'late') await run.signal('reply', 'yes')
      await run.send('due', 1)
      await run.signal('reply', 'too late')
      t.same((await run.send('due', 3)).result, { value: expected }, name)
    }
})

t.test('the status names a signal while only a lost callback has asked for it', async (t) => {
  const run = storedRun(async function () {
    let stops = 0
    await Promise.race([this.receive('quit').then(() => stops++), this.sleep('trial', '7d')])
    await this.sleep('month', '30d')
    await this.receive('quit')
    await this.receive('end')
  })
  const warnings = () => describeRun('flow', 'a', run.state, undefined).warnings
  await run.start()
  await run.send('due', 2)
  await run.signal('quit')
  t.match(warnings(), [/'quit' waits.*this\.on\('quit'/])
  await run.send('due', 3)
  t.same(warnings(), [])
})

t.test('a signal that is deleted with its run is named', async (t) => {
  const run = storedRun(() => {})
  await run.start()
  await run.signal('late')
  await run.send('expire')
  t.equal(
    run.state.warnings?.at(-1),
    "It has ended, and the time that 'keep' gives is over, so the signal 'late', which it has not received, is deleted.",
  )
})
