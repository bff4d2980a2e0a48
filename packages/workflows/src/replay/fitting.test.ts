// New code keeps all that has left a run, or the run is held. Without a cluster.

import { RefusalError } from '@actorlog/runtime/actors'
import { holdFingerprintOf } from '@actorlog/stateful-engine/handlers'
import type { WorkflowDefinition } from '@actorlog/stateful-engine/messages'
import t from 'tap'
import type { WorkflowContext } from '../context.ts'
import { workflow } from '../definition.ts'
import { type Run, type StoredRun, storedRun } from '../fixtures/stored-run.ts'

type Code = (run: WorkflowContext) => unknown

const other: WorkflowDefinition<unknown> = workflow('other', { run: (_: unknown) => {} })
const nothing = () => {}

/** A run that has had its first steps finished, and waits for 'end' behind the code. */
async function released(before: Code, after: Code, prepare = async (_: StoredRun) => {}) {
  let code = before
  const body: Run = async function () {
    const result = await code(this)
    await this.receive('end')
    return result
  }
  const run = storedRun(body)
  await run.start()
  for (let step = run.firstStep(); step !== undefined; step = run.firstStep())
    await run.finish(step, { value: step })
  await prepare(run)
  code = after
  const end = () => run.signal('end').then(({ result }) => result)
  const hold = async () => await end().then(nothing, (error: Error) => error)
  const accept = async () => run.accept(holdFingerprintOf(await hold()))
  return { ...run, end, hold, accept, deploy: (next: Code) => (code = next) }
}

const cart =
  (most: number, weight = 1): Code =>
  (run) => {
    const got = { count: 0 }
    run.on('add', (count) => {
      if (count > most) throw new RefusalError('too many')
      got.count += weight * count
      return got.count
    })
    return got
  }
const refusing =
  (error: () => unknown): Code =>
  (run) =>
    run.on('add', () => Promise.reject(error()))
const coded = (code: string) => refusing(() => Object.assign(new RefusalError('no'), { code }))
const asked = async (run: StoredRun) => {
  for (const value of [50, 2]) await run.send('request', 'add', { value }, null)
}
/** As a run of 0.9.0, whose function has the real time and chance. */
const askedEarlier = async (run: StoredRun) => {
  delete run.state.rules
  await asked(run)
}
const signalled = async (run: StoredRun) => void (await run.signal('add', 50))
const steps =
  (...names: string[]): Code =>
  async (run) => {
    for (const name of names) await run.step(name, nothing)
  }
const notify =
  (...sends: [id: string, value: unknown][]): Code =>
  (run) =>
    Promise.all(sends.map(([id, value]) => run.workflow(other, id).signal('note', value)))
const drawing =
  (method: 'uuid' | 'random', first: number, second: number): Code =>
  async (run) => {
    for (let i = 0; i < first; i++) run[method]()
    await run.step('validate', nothing)
    for (let i = 0; i < second; i++) run[method]()
  }

t.test('each difference holds the run, is named, and is gone after a rollback', async (t) => {
  const child =
    (id: string, input: number): Code =>
    (run) =>
      void run.child('c', other, input, { id })
  const late: Code = (run) => void run.on('add', () => run.step('price', nothing))
  const cases: Record<string, [Code, Code, RegExp, ((run: StoredRun) => Promise<void>)?]> = {
    stricter: [cart(100), cart(10), /has not refused the ask 'add'.*RefusalError.*too many/, asked],
    looser: [cart(10), cart(100), /has refused the ask 'add', but in this code it takes it/, asked],
    answer: [
      cart(100),
      cart(100, 2),
      /another answer to the ask 'add' \(100 in place of 50\)/,
      asked,
    ],
    signal: [cart(100), cart(10), /has not refused the signal 'add'/, signalled],
    refusedSignal: [cart(10), cart(100), /has refused the signal 'add'/, signalled],
    errorName: [
      refusing(() => new RangeError('no')),
      refusing(() => new TypeError('no')),
      /refuses the ask 'add' with another error \(the field 'name': TypeError in place of RangeError/,
      asked,
    ],
    errorCode: [coded('FULL'), coded('GONE'), /'code': GONE in place of FULL/, signalled],
    slower: [cart(100), late, /has finished with the ask 'add'.*still waits/, asked],
    uuid: [
      drawing('uuid', 0, 1),
      drawing('uuid', 1, 1),
      /this\.uuid\(\) more often.*1 calls in place of 0/,
    ],
    random: [drawing('random', 2, 0), drawing('random', 1, 0), /this\.random\(\) less often/],
    moved: [drawing('uuid', 1, 0), drawing('uuid', 0, 1), /this\.uuid\(\) less often/],
    inHandler: [
      (run) => run.on('add', () => run.uuid()),
      (run) => run.on('add', () => run.uuid() + run.uuid()),
      /uuid\(\) more often/,
      signalled,
    ],
    added: [
      notify(['a', 1]),
      notify(['b', 1], ['a', 1]),
      /adds the send 'signal note' at the beginning.*to other\/b/,
    ],
    appended: [notify(['a', 1]), notify(['a', 1], ['b', 1]), /adds the send 'signal note'/],
    value: [
      notify(['a', { n: 1 }]),
      notify(['a', { n: 2 }]),
      /another value with the send 'signal note'/,
    ],
    child: [child('a', 1), child('b', 1), /the child 'c' another target/],
    input: [child('a', 1), child('a', 2), /another value with the child 'c' \(2 in place of 1\)/],
    sameName: [
      steps('mail'),
      (run) => Promise.all([steps('mail')(run), steps('mail')(run)]),
      /calls the step 'mail' once more/,
    ],
    throws: [
      steps('a'),
      () => Object(null).address.postcode,
      /throws before that: TypeError.*'postcode'/,
    ],
  }
  for (const [name, [before, after, text, prepare]] of Object.entries(cases)) {
    const run = await released(before, after, prepare)
    t.match((await run.hold())?.message, text, name)
    run.deploy(before)
    t.notMatch((await run.end()) ?? { error: 'open' }, { error: Object }, name)
  }
})

t.test('code that throws after it has made all calls holds the run too', async (t) => {
  let isBroken = false
  const run = storedRun(async function () {
    const end = this.receive('end')
    if (isBroken) throw new TypeError('broken')
    return await end
  })
  await run.start()
  isBroken = true
  await t.rejects(run.signal('end'), /throws where the run waits: TypeError: broken/)
})

t.test('edits that change nothing which has left the run hold nothing', async (t) => {
  const cases: Record<string, [Code, Code, ((run: StoredRun) => Promise<void>)?]> = {
    firstDraw: [drawing('uuid', 0, 0), drawing('uuid', 1, 1)],
    fieldOrder: [notify(['a', { x: 1, y: 2 }]), notify(['a', { y: 2, x: 1 }])],
    sameChecks: [cart(60), cart(70), asked],
    reworded: [refusing(() => new Error('no')), refusing(() => new Error('sorry')), asked],
  }
  for (const [name, [before, after, prepare]] of Object.entries(cases))
    t.equal(await (await released(before, after, prepare)).hold(), undefined, name)
})

t.test('in a run of 0.9.0, a value that differs in each replay gives a warning', async (t) => {
  for (const value of [
    () => Date.now(),
    () => new Date(),
    Math.random,
    () => crypto.randomUUID(),
  ]) {
    const code: Code = (run) => run.on('add', () => ({ at: value() }))
    const run = await released(code, code, askedEarlier)
    // The clock may not have moved yet.
    for (const since = Date.now(); Date.now() === since;);
    t.equal(await run.hold(), undefined)
    t.match(run.state.warnings, [/another answer to the ask 'add' in each replay.*this\.now/])
  }
})

t.test(
  'a value that depends on the clock or on chance only now and then holds nothing',
  async (t) => {
    const due = Date.now()
    let isOver = false
    const answers = [
      () => Math.max(0, due + (isOver ? 0 : 60_000) - Date.now()),
      () => Math.random() < 0.5,
    ]
    for (const answer of Array.from({ length: 10 }, () => answers).flat()) {
      isOver = false
      const code: Code = (run) => run.on('add', answer)
      const run = await released(code, code, askedEarlier)
      isOver = true
      t.equal(await run.hold(), undefined)
    }
  },
)

t.test(
  'in a run of 0.10.0, an answer that is made of a monotonic clock holds nothing',
  async (t) => {
    for (const read of [() => performance.now() / 1000, () => process.uptime()]) {
      let waited = 3600
      const code: Code = (run) => {
        const since = read() - waited
        run.on('add', () => ({ minutes: Math.floor((read() - since + 1) / 60) }))
      }
      const run = await released(code, code, (stored) => {
        delete stored.state.hasStrictRules
        return asked(stored)
      })
      // A replay takes no time.
      waited = 0
      t.equal(await run.hold(), undefined)
      t.match(run.state.warnings, [/another answer to the ask 'add' in each replay/])
    }
  },
)

t.test('the hold for a variable of the process names the cause and the cure', async (t) => {
  let host = 'a'
  const code: Code = (run) => run.on('add', () => ({ host }))
  const run = await released(code, code, asked)
  host = 'b'
  t.match(
    (await run.hold())?.message,
    /field 'host'.*not changed.*the process.*let a step return it/,
  )
  await run.accept()
  t.equal(await run.hold(), undefined)
})

t.test('steps with names of their own, and the ids they return, cannot be swapped', async (t) => {
  const ids =
    (...names: string[]): Code =>
    async (run) => {
      const pairs = names.map(async (name) => [name, await run.step(name, nothing)])
      return Object.fromEntries(await Promise.all(pairs))
    }
  const together = await released(ids('payment', 'trace'), ids('trace', 'payment'))
  t.same(await together.end(), { value: { payment: 1, trace: 2 } })
  const inTurn = await released(steps('pay ada', 'pay bob'), steps('pay bob', 'pay ada'))
  t.match((await inTurn.hold())?.message, /has the step 'pay ada', but .* the step 'pay bob'/)
})

t.test('a time in one field hides no other difference', async (t) => {
  const total =
    (it: number): Code =>
    (run) =>
      run.on('add', () => ({ total: it, at: Date.now() }))
  const run = await released(total(52), total(0), askedEarlier)
  t.match((await run.hold())?.message, /the field 'total': 0 in place of 52/)
})

t.test('a draw that moves before another one holds the run', async (t) => {
  const run = await released(drawing('uuid', 0, 2), drawing('uuid', 1, 1))
  t.match((await run.hold())?.message, /1 calls in place of 0 before the step 'validate'/)
})

t.test('the first draws of a run can be added, and then count', async (t) => {
  const run = await released(drawing('uuid', 0, 0), drawing('uuid', 1, 0))
  for (const name of ['once', 'twice']) await t.resolves(run.signal(name))
  run.deploy(drawing('uuid', 2, 0))
  t.match((await run.hold())?.message, /uuid\(\) more often/)
})

t.test('a hold cannot be accepted if a message would be sent twice', async (t) => {
  const after: Code = (run) => void notify(['audit', 1], ['store', 2])(run)
  const error = await (await released(notify(['stock', 2]), after)).hold()
  t.match(error?.message, /another target/)
  t.equal(holdFingerprintOf(error), undefined)
})

t.test('an added continueAsNew cannot be accepted if it loses received signals', async (t) => {
  const counting =
    (most: number): Code =>
    async (run) => {
      for (let count = 0; count < most; count++) await run.receive('add')
      return run.continueAsNew(undefined)
    }
  const twice = async (run: StoredRun) => {
    for (const value of [1, 2]) await run.signal('add', value)
  }
  const error = await (await released(counting(9), counting(1), twice)).hold()
  t.match(error?.message, /continues as new before that.*would be lost/)
  t.equal(holdFingerprintOf(error), undefined)
  t.type(
    holdFingerprintOf(await (await released(counting(9), counting(2), twice)).hold()),
    'number',
  )
})

t.test('accepted differences stay accepted, and further ones do not', async (t) => {
  const cases: Record<string, [Code, Code, ((run: StoredRun) => Promise<void>)?]> = {
    answer: [cart(100), cart(100, 2), asked],
    refusal: [cart(100), cart(10), asked],
    error: [coded('FULL'), coded('GONE'), asked],
    draws: [drawing('uuid', 1, 1), drawing('uuid', 2, 1)],
    target: [notify(['a', 1]), notify(['b', 1])],
    removed: [steps('a', 'log', 'b'), steps('a', 'b')],
    swapped: [steps('a', 'b'), steps('b', 'a')],
    removedWait: [(run) => void run.sleep('idle', '1d'), nothing],
  }
  for (const [name, [before, after, prepare]] of Object.entries(cases)) {
    const run = await released(before, after, prepare)
    await run.accept()
    const { attempts, tells } = await run.signal('other')
    t.same(
      [[...attempts.values()].filter(Boolean), tells],
      [[], []],
      `${name}: nothing is repeated`,
    )
    t.equal(await run.hold(), undefined, name)
    t.equal(run.state.status, 'completed', name)
  }
  const run = await released(cart(100), cart(100, 2), asked)
  await run.accept()
  run.deploy(cart(100, 3))
  t.match((await run.hold())?.message, /150 in place of 50/)
})

t.test(
  'a hold cannot be accepted if finished steps would run again, or the code throws',
  async (t) => {
    for (const after of [steps('check', 'a'), () => Object(null).a.b]) {
      const error = await (await released(steps('a'), after)).hold()
      t.match(error?.message, /The journal has the step 'a'/)
      t.equal(holdFingerprintOf(error), undefined)
    }
  },
)

const charges =
  (count: number): Code =>
  (run) =>
    Promise.all(Array.from({ length: count }, () => run.step('charge', nothing)))
const jobs =
  (...inputs: string[]): Code =>
  (run) =>
    Promise.all(inputs.map((it) => run.child('job', other, it)))

/** The hold of a run whose calls have these results, or are open. */
async function removal(before: Code, after: Code, results: readonly unknown[]) {
  let code = before
  const run = storedRun(async function () {
    const result = await code(this)
    await this.receive('end')
    return result
  })
  await run.start()
  for (const [at, value] of results.entries()) await run.finish(at + 1, { value })
  code = after
  return { run, error: await run.signal('look').then(nothing, (error: Error) => error) }
}

t.test('the removal of one of several calls of a name is refused if it can matter', async (t) => {
  const cases: Record<string, [Code, Code, unknown[]]> = {
    'both are open': [charges(2), charges(1), []],
    'the second is open': [charges(2), charges(1), ['fee']],
    'the results differ': [charges(2), charges(1), ['fee', 'price']],
    'an earlier result differs': [charges(3), charges(2), ['fee', 'paid', 'paid']],
    'the first child': [jobs('fee', 'price'), jobs('price'), []],
    'children of one input': [jobs('fee', 'fee'), jobs('fee'), []],
  }
  for (const [name, args] of Object.entries(cases)) {
    const { error } = await removal(...args)
    t.match(error?.message, /cannot tell which call was removed.*'this\.version'/, name)
    t.equal(holdFingerprintOf(error), undefined, name)
  }
})

t.test('such a removal can be accepted if no call can get what is not its own', async (t) => {
  const emptying: Code = async (run) => (await run.step('charge', () => [0])).pop()
  const cases: Record<string, [Code, Code, unknown[]]> = {
    'a shorter loop with equal results': [charges(3), charges(1), ['sent', 'sent', 'sent']],
    'the code changes its result': [charges(2), emptying, [[1], [1]]],
    'all calls of the name': [charges(2), charges(0), ['fee', 'price']],
    'the last child, which its input shows': [jobs('fee', 'price'), jobs('fee'), []],
  }
  for (const [name, args] of Object.entries(cases)) {
    const { run, error } = await removal(...args)
    t.type(holdFingerprintOf(error), 'number', name)
    run.accept(holdFingerprintOf(error))
    await t.resolves(run.signal('look'), name)
  }
})

t.test('a stored acceptance of release 0.5.0 holds for a removal that is refused', async (t) => {
  const { run } = await removal(charges(2), charges(1), ['first'])
  // The fingerprint that release 0.5.0 gives this hold.
  run.accept(538316255)
  await run.signal('look')
  t.same((await run.signal('end')).result, { value: ['first'] })
})

t.test('a failed run goes on with mended code, which draws and calls more', async (t) => {
  let isBroken = true
  const run = storedRun(async function () {
    for (let i = 0; i < 2; i++) {
      this.uuid()
      if (i === 1 && isBroken) throw new TypeError('broken')
      await this.step('mail', nothing)
    }
    return this.uuid().length
  })
  await run.start()
  await run.finish(1)
  isBroken = false
  await run.send('retry')
  t.same((await run.finish(2)).result, { value: 36 })
})
