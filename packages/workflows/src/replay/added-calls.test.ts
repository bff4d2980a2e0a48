// A call that new code adds to a run's past is a difference, and any other new call is made. Without a cluster.

import { holdFingerprintOf } from '@actorlog/stateful-engine/handlers'
import type { WorkflowDefinition } from '@actorlog/stateful-engine/messages'
import t from 'tap'
import type { WorkflowContext } from '../context.ts'
import type { Changes } from '../decisions/changes.ts'
import { workflow } from '../definition.ts'
import { storedRun } from '../fixtures/stored-run.ts'
import { ENTRIES_MAX } from '../store/limits.ts'

type Add = (run: WorkflowContext, id: string) => unknown
type Code = (run: WorkflowContext, at: (place: string, id?: unknown) => unknown) => unknown

const other: WorkflowDefinition<unknown> = workflow('other', { run: (_: unknown) => {} })
const nothing = () => {}
const SENDS: Record<string, Add> = {
  start: (run, id) => run.workflow(other, id).start(1),
  signal: (run, id) => run.workflow(other, id).signal('note', 1),
  cancel: (run, id) => run.workflow(other, id).cancel(),
}
const start: Add = (run, id) => run.workflow(other, id).start(1)
const targets = ({ tells }: Changes) => tells.map(({ id }) => id)
const errorOf = (turn: Promise<unknown>) => turn.then(nothing, (error: Error) => error)

const member: Code = async (run, at) => {
  run.on('renew', async (month) => void (await at('signal', month)))
  run.on('ask', async (month) => {
    await at('ask', month)
    return run.uuid()
  })
  run.on('slow', async (month) => {
    await run.step('price', nothing)
    await at('slow', month)
  })
  await at('first')
  await run.step('a', nothing)
  await at('between')
  await Promise.race([run.step('b', nothing), run.receive('never')])
  await at('last')
  await run.receive('end')
  await at('future')
}
const PASSED = ['first', 'between', 'last', 'signal', 'ask', 'slow']

/** A run that has handled two messages of each name, and whose code then gets `add` at one place. */
async function released(place: string, add: Add, code = member) {
  let isNew = false
  const run = storedRun(function () {
    return code(this, (its, id = '') => isNew && its === place && add(this, `${its}${id}`))
  })
  const finishSteps = async (): Promise<string[]> => {
    const step = run.firstStep()
    return step === undefined ? [] : [...targets(await run.finish(step)), ...(await finishSteps())]
  }
  const month = async (value: number) => [
    ...targets(await run.signal('renew', value)),
    ...targets(await run.send('request', 'ask', { value }, null)),
    ...targets(await run.signal('slow', value)),
    ...(await finishSteps()),
  ]
  await run.start()
  await finishSteps()
  for (const value of [1, 2]) await month(value)
  isNew = true
  const hold = () => errorOf(run.signal('wake'))
  const accept = async () => run.accept(holdFingerprintOf(await hold()))
  return { ...run, month, hold, accept, deploy: (its: boolean) => (isNew = its) }
}

t.test('an added send holds the run, and once accepted goes out only for the future', async (t) => {
  for (const place of PASSED)
    for (const [name, send] of Object.entries(SENDS))
      for (const add of [send, ((run, id) => void send(run, id)) satisfies Add]) {
        const run = await released(place, add)
        const label = `${name} at ${place}, ${add === send ? '' : 'not '}awaited`
        const isHandler = ['signal', 'ask', 'slow'].includes(place)
        const detail = isHandler
          ? `2 calls, the first to other/${place}1; if the run goes on, it leaves them out`
          : `1 call, to other/${place}; if the run goes on, it leaves it out`
        t.match(await run.hold(), { message: RegExp(`^This code adds the send.*${detail}`) }, label)
        await run.accept()
        t.same(await run.month(3), isHandler ? [`${place}3`] : [], label)
        t.same(await run.month(4), isHandler ? [`${place}4`] : [], label)
        t.same([targets(await run.signal('end')), run.state.status], [[], 'completed'], label)
      }
})

t.test('a send in a part that the run has not passed goes out', async (t) => {
  const run = await released('future', start)
  t.same(targets(await run.signal('end')), ['future'])
  const stored = await released('new', start, async (run, at) => {
    if (at('new', 0) !== false) run.on('renew', (month) => at('new', month))
    await run.receive('end')
  })
  await stored.accept()
  t.same(targets(await stored.signal('wake')), ['new1', 'new2'], 'for signals that had no handler')
})

t.test('a run without any entry has passed its beginning, unless it is new', async (t) => {
  let isNew = false
  const run = storedRun(async function () {
    if (isNew) void start(this, 'a')
    await new Promise((resolve) => this.on('next', resolve))
    return this.continueAsNew(undefined)
  })
  await run.start()
  isNew = true
  t.match(await errorOf(run.signal('wake')), { message: /adds the send 'start' at the beginning/ })
  isNew = false
  await run.signal('next')
  isNew = true
  t.same(targets(await run.send('resume')), ['a'])
})

t.test('the code can be rolled back, and a further send holds the run again', async (t) => {
  let times = 1
  const run = await released('signal', (run, id) => {
    for (let i = 0; i < times; i++) void start(run, id)
  })
  await run.accept()
  t.equal(await run.hold(), undefined)
  run.deploy(false)
  t.equal(await run.hold(), undefined)
  run.deploy(true)
  times = 2
  t.match(await run.hold(), { message: /adds the send 'start' in the handler of the signal/ })
})

t.test('an added step or child holds the run, and is made once that is accepted', async (t) => {
  const step: Add = (run) => void run.step('mail', nothing)
  const child: Add = (run, id) => void run.child('pack', other, 1, { id })
  for (const place of PASSED)
    for (const add of [step, child]) {
      const run = await released(place, add)
      t.match(await run.hold(), {
        message: /^This code adds the (step|child).*makes (it|them) now/,
      })
      await run.accept()
      const { attempts, tells } = await run.signal('wake')
      const count = ['signal', 'ask', 'slow'].includes(place) ? 2 : 1
      t.equal([...attempts.values()].filter(Boolean).length + tells.length, count)
      t.equal(await run.hold(), undefined)
    }
})

t.test('an added wait holds the run, unless it has lost or joins the present wait', async (t) => {
  const remind: Add = (run, id) => void run.sleep('day', '1d').then(() => start(run, id))
  const held = { message: /adds the sleep 'day'/ }
  for (const place of ['signal', 'ask', 'slow', 'first', 'between'])
    t.match(await (await released(place, remind)).hold(), held, place)
  const waiting: Code = async (run, at) => {
    run.on('renew', async (month) => {
      at('handler', month)
      await run.sleep('year', '365d')
    })
    const limited = (place: string, wait: Promise<unknown>) =>
      Promise.race([wait, ...(at(place) ? [run.sleep('limit', '1d')] : [])])
    await limited('lost', run.step('a', nothing))
    await limited('present', run.receive('end'))
  }
  t.match(await (await released('handler', remind, waiting)).hold(), held, 'a handler that waits')
  for (const place of ['lost', 'present'])
    t.equal(await (await released(place, () => true, waiting)).hold(), undefined, place)
  const loop: Code = async (run, at) => {
    for (;;) at('loop', await run.receive('renew'))
  }
  t.match(await (await released('loop', remind, loop)).hold(), held, 'a loop of receives')
})

t.test('an added child holds a run of 0.9.0, though it depends on the clock', async (t) => {
  const launch = Date.now() - 1000
  const run = await released('signal', (run, id) => {
    if (Date.now() >= launch) void run.child('pack', other, 1, { id })
  })
  delete run.state.rules
  t.match(await run.hold(), { message: /adds the child 'pack'/ })
})

t.test('a send behind a removed wait goes out once that is accepted', async (t) => {
  const run = await released(
    'edit',
    () => true,
    async (run, at) => {
      if (!at('edit')) await run.sleep('trial', '7d')
      await start(run, 'bill')
      await run.receive('end')
    },
  )
  t.match(await run.hold(), { message: /has the sleep 'trial'.*adds the send 'start'/ })
  await run.accept()
  t.same(targets(await run.signal('wake')), ['bill'])
})

t.test('added sends cannot be accepted beside a missing wait, or without end', async (t) => {
  const renamed = await released(
    'edit',
    () => true,
    async (run, at) => {
      run.on('renew', (month) => void (at('edit') && start(run, `${month}`)))
      await run.receive(at('edit') ? 'stop' : 'end')
    },
  )
  const endless = await released('first', async (run) => {
    for (;;) await start(run, 'a')
  })
  for (const run of [renamed, endless]) {
    const error = await run.hold()
    t.same([error instanceof Error, holdFingerprintOf(error)], [true, undefined])
  }
})

t.test('a retry makes the sends from the failure on, and holds for an earlier one', async (t) => {
  let [isBroken, hasFirst] = [true, false]
  const run = storedRun(async function () {
    if (hasFirst) void start(this, 'first')
    await this.step('a', nothing)
    if (isBroken) throw new TypeError('broken')
    await this.workflow(other, 'mended').signal('note')
  })
  await run.start()
  await run.finish(1)
  isBroken = false
  hasFirst = true
  const error = await errorOf(run.send('retry'))
  t.match(error, { message: /adds the send 'start' at the beginning/ })
  run.accept(holdFingerprintOf(error))
  t.same([targets(await run.send('retry')), run.state.status], [['first', 'mended'], 'completed'])
})

t.test('a retry makes the send of a branch that has thrown while another went on', async (t) => {
  let isBroken = true
  const run = storedRun(async function () {
    const charge = async () => {
      await this.step('charge', nothing)
      if (isBroken) throw new TypeError('broken')
      await start(this, 'ship')
    }
    const [charged] = await Promise.allSettled([charge(), this.step('mail', nothing)])
    if (charged.status === 'rejected') throw charged.reason
  })
  await run.start()
  for (const number of [1, 2]) await run.finish(number)
  isBroken = false
  const error = await errorOf(run.send('retry'))
  t.match(error, { message: /adds the send 'start' after the step 'charge'.*makes it now/ })
  run.accept(holdFingerprintOf(error))
  t.same([targets(await run.send('retry')), run.state.status], [['ship'], 'completed'])
})

t.test('unchanged code is not held for the sends that a full journal has refused', async (t) => {
  const run = storedRun(async function () {
    const sends = Array.from({ length: ENTRIES_MAX + 1 }, () => start(this, 'a'))
    const [first] = await Promise.allSettled(sends)
    await this.receive('end')
    return first?.status
  })
  await run.start()
  t.match(await run.signal('end'), { tells: [], result: { value: 'rejected' } })
})

t.test('a run of 0.9.0 whose send depends on the clock warns, and sends nothing', async (t) => {
  let due = Number.POSITIVE_INFINITY
  const run = storedRun(async function () {
    this.on('renew', () => void (Date.now() >= due && start(this, 'late')))
    await this.receive('end')
  })
  await run.start()
  delete run.state.rules
  await run.signal('renew')
  due = Date.now()
  t.same(targets(await run.signal('wake')), [])
  t.match(run.state.warnings, [/depends on the clock or on chance.*leaves the send out/])
  t.same(targets(await run.signal('renew')), ['late'])
})

t.test('nor is it held if its send depends on the weekday', async (t) => {
  // The distortions of the clock miss some days of the week, and the journal's own time does not.
  for (let days = 1; days < 7; days++) {
    const then = Date.now() - days * 86_400_000
    let isReplay = false
    const run = storedRun(async function () {
      this.on('renew', () => {
        const day = new Date(isReplay ? Date.now() : then).getUTCDay()
        if (day !== new Date(then).getUTCDay()) void start(this, 'call')
      })
      await this.receive('end')
    })
    run.advance(then)
    await run.start()
    delete run.state.rules
    await run.signal('renew')
    isReplay = true
    t.same(targets(await run.signal('wake')), [])
  }
})

t.test('a send beside stored ones of its name goes out only for the future', async (t) => {
  const note: Add = (run, id) => run.workflow(other, 'ledger').signal('note', id)
  const sent = ({ tells }: Changes) =>
    tells.map((it) => /(fee|bonus|bill)\d/.exec(JSON.stringify([it.id, it.args]))?.[0])
  for (const send of [start, note])
    for (const isAwaited of [false, true])
      for (const next of [
        ['fee', 'bonus'],
        ['bonus', 'fee'],
        ['bonus', 'fee', 'bonus'],
      ]) {
        let names = ['fee']
        const run = storedRun(async function () {
          this.on('renew', async (month) => {
            for (const name of names) {
              const sending = send(this, `${name}${month}`)
              if (isAwaited) await sending
            }
          })
          for (;;) await send(this, `bill${await this.receive('bill')}`)
        })
        const label = `${next}, ${send === start ? 'start' : 'signal'}, awaited: ${isAwaited}`
        await run.start()
        for (const month of [1, 2]) for (const it of ['renew', 'bill']) await run.signal(it, month)
        names = next
        const error = await errorOf(run.signal('wake'))
        t.match(error, { message: /^This code adds the send.*leaves them out/ }, label)
        run.accept(holdFingerprintOf(error))
        t.same(sent(await run.signal('wake')), [], label)
        names = ['fee']
        t.same(sent(await run.signal('renew', 3)), ['fee3'], `${label}: after a rollback`)
        names = next
        run.accept(holdFingerprintOf(await errorOf(run.signal('wake'))))
        for (const month of [4, 5]) {
          t.same(
            sent(await run.signal('renew', month)),
            next.map((it) => it + month),
            label,
          )
          t.same(sent(await run.signal('bill', month)), [`bill${month}`], label)
        }
      }
})

t.test(
  'sends behind the steps of items are one difference, and a moved send another',
  async (t) => {
    const run = await released('item', start, async (run, at) => {
      for (const item of ['ada', 'bob']) {
        await run.step(`book ${item}`, nothing)
        at('item', item)
      }
      await run.step('approve', nothing)
      at('item', 'moved')
      await run.receive('end')
    })
    const message = /after a step 'book…'.*2 calls.*Further differences \(1\).*the step 'approve'/
    t.match(await run.hold(), { message })
  },
)
