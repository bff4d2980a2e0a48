// What a function has called is run or reported. Without a cluster.
import t from 'tap'
import { type Run, storedRun } from '../fixtures/stored-run.ts'
import { thrownOutcome } from '../store/records.ts'

const nothing = (): void => {}
const always = { cancellable: false }

t.test('a run ends only after its uncancellable steps, and those that follow them', async (t) => {
  const run = storedRun(function () {
    const undo = async (): Promise<void> => {
      await this.step('refund', nothing, always)
      await this.step('release', nothing, always)
    }
    return Promise.all([this.step('pay', nothing), undo(), this.step('mail', nothing)])
  })
  await run.start()
  const { attempts } = await run.finish(1, thrownOutcome(new Error('declined')))
  t.same([attempts.get(2)?.entry.name, attempts.get(3)], ['refund', null])
  await run.finish(2)
  t.match(run.state, { status: 'running', open: [{ name: 'release' }] })
  await run.finish(4)
  t.match(run.state, { status: 'failed', error: 'declined' })
  t.same(run.mistakes, [])
})

t.test('a retry takes back the error that has ended the function', async (t) => {
  const run = storedRun(function () {
    return Promise.all([this.step('pay', nothing), this.step('ship', nothing, always)])
  })
  await run.start()
  await run.finish(1, thrownOutcome(new Error('down')))
  await run.finish(2, { value: 'shipped' })
  await run.send('retry')
  t.same((await run.finish(1, { value: 'paid' })).result, { value: ['paid', 'shipped'] })
})

t.test('what is not awaited is reported, and the loser of a race is not', async (t) => {
  const ways: [Run, RegExp | undefined][] = [
    [
      async function () {
        await this.step('first', nothing)
        for (const name of ['ada', 'bob']) void (async () => await this.sleep(name, '1h'))()
      },
      /without waiting for the sleep 'ada' and 1 more calls/,
    ],
    [
      async function () {
        void this.step('first', nothing)
        await this.receive('go')
      },
      /never awaited the step 'first', which has failed: down/,
    ],
    [
      async function () {
        void Promise.all([this.step('first', nothing)])
        await this.receive('go')
      },
      /never awaited a Promise.all, race or any, which has failed: down/,
    ],
    [
      async function () {
        void this.receive('go')
        await this.step('first', nothing)
      },
      /signal 'go' was taken by a receive that the function has never awaited/,
    ],
    [
      function () {
        return Promise.race([this.step('first', nothing), this.step('slow', nothing).then(String)])
      },
      undefined,
    ],
  ]
  for (const [at, [way, text]] of ways.entries()) {
    const run = storedRun(way)
    await run.start()
    if (at === 3) await run.signal('go')
    await run.finish(at === 3 ? 2 : 1, at === 1 || at === 2 ? thrownOutcome(new Error('down')) : {})
    await run.signal('go')
    t.equal(run.state.status, at === 1 || at === 2 ? 'failed' : 'completed')
    t.match(run.mistakes, text ? [{ text }] : [])
    t.equal(run.state.warnings?.length, text && 1)
  }
})

t.test('a loop that awaits nothing fails its run', async (t) => {
  const run = storedRun(function () {
    for (;;) void this.sleep('day', '1d')
  })
  await run.start()
  t.match(run.state, { status: 'failed', entries: 0, error: /the sleep 'day'.*lack an await/ })
})

t.test('a value that would be emptied is refused, and named', async (t) => {
  class Secret {
    #value = 1
    get value(): number {
      return this.#value
    }
  }
  const values: [unknown, RegExp][] = [
    [new Response('paid'), /value is an instance of Response/],
    [{ links: [new URL('http://localhost/')] }, /value\.links\[0\] is an instance of URL/],
    [{ file: new Blob(['a']) }, /value\.file is an instance of Blob/],
    [new Map([['a', new Headers({ a: 'b' })]]), /value\.a is an instance of Headers/],
    [new Secret(), /instance of Secret, which would come back as \{\}/],
  ]
  for (const [value, error] of values) {
    const run = storedRun(() => value)
    await run.start()
    t.match(run.state, { status: 'failed', error })
  }
})

t.test('the time and the random values are the same in each replay', async (t) => {
  const seen = new Set<string>()
  const run = storedRun(async function () {
    const began = this.now
    await this.receive('first')
    seen.add(JSON.stringify([began, this.now, this.random(), this.random(), this.uuid()]))
    await this.receive('last')
  })
  await run.start()
  for (const name of ['first', 'other', 'last']) await run.signal(name)
  t.match([...seen], [/^\[1,2,(0\.\d+),(?!\1)0\.\d+,"\w{8}-\w{4}-4\w{3}-8\w{3}-\w{12}"\]$/])
})

t.test('a random value cannot be drawn where a replay would skip it', async (t) => {
  const run = storedRun(function () {
    return this.condition('lucky', () => this.random() < 1)
  })
  await run.start()
  t.match(run.state, { status: 'failed', error: /Call this\.random\(\) in the function/ })
})

t.test('a call in a finally around continueAsNew is made or reported', async (t) => {
  const awaited: Run = async function () {
    try {
      await this.continueAsNew()
    } finally {
      await this.step('unlock', nothing)
    }
  }
  const returned: Run = async function () {
    try {
      return this.continueAsNew()
    } finally {
      await this.step('unlock', nothing)
    }
  }
  const [left, waiting] = [storedRun(awaited), storedRun(returned)]
  await left.start()
  t.match(left.mistakes, [{ text: /step 'unlock'.*continueAsNew\(\).* after the try/ }])
  t.match(left.state, { status: 'running', entries: 0, warnings: [/'unlock'/] })
  await waiting.start()
  await waiting.finish(1)
  t.same([waiting.state.continuedAt, waiting.mistakes], [2, []], 'a step that was called finishes')
})

t.test('a finally without calls runs at continueAsNew, and the next line does not', async (t) => {
  const passed: string[] = []
  const run = storedRun(async function () {
    try {
      await this.continueAsNew()
      passed.push('next line')
    } finally {
      passed.push('finally')
    }
  })
  await run.start()
  t.same([passed, run.mistakes, run.state.continuedAt], [['finally'], [], 1])
})

t.test('a signal without which a condition throws is not taken for lost', async (t) => {
  const run = storedRun(async function () {
    const jobs: string[] = []
    let isOpen = false
    this.on('job', (job) => void jobs.push(`${job}`))
    this.on('open', () => (isOpen = true))
    await this.condition('ready', () => isOpen && jobs.reduce((all, it) => all + it) !== '')
    return this.continueAsNew(0)
  })
  await run.start()
  await run.signal('job', 'wash')
  await run.signal('open')
  t.same([run.state.entries, run.mistakes], [0, []])
})
