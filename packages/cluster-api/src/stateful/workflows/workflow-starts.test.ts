// Runs that entities, processors, other runs and schedules start, signal and cancel. In virtual time.

import { entity, processor, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'
import { ONE, warningsOf } from '../fixtures/workflows.ts'

t.setTimeout(300_000)

const sum = workflow('sum', {
  ...ONE,
  async run(total: number) {
    this.on('add', (amount: number) => {
      total += amount
      this.setProgress(total)
    })
    await this.receive('never')
  },
})

t.test('a handler, a timer, a processor and a run each call a run once', async (t) => {
  const clerk = entity('clerk', {
    ...ONE,
    on: {
      begin() {
        void this.workflow(sum, 'a').signal('add', 1)
        this.after('1h', 'due')
        if (this.attempt === 1) throw new Error('so that signal is not sent')
      },
      due() {
        void this.workflow(sum, 'a').start(1000)
      },
    },
  })
  const feed = processor('feed', {
    input: 'amounts',
    process(_, { value }) {
      const run = this.workflow(sum, 'a')
      const text = Buffer.from(value ?? []).toString()
      void (text === 'stop' ? run.cancel() : run.signal('add', Number(text)))
    },
  })
  const parent = workflow('parent', {
    ...ONE,
    async run() {
      await this.workflow(sum, 'a').signal('add', 100)
      await this.step('between', () => {})
      void this.workflow(sum, 'orphan').start(0)
    },
  })
  const options = { run: [sum, clerk, feed, parent], topics: ['amounts'], crashBetweenSteps: true }
  await withSystem(options, async ({ system, cluster, advance }) => {
    const producer = cluster.producer()
    await system.entity(clerk, 'c').tell.begin()
    await system.workflow(parent, 'p').start()
    await producer.send('amounts', { value: '10' })
    await advance('2h')
    t.equal((await system.workflow(sum, 'a').status()).progress, 1111)
    await producer.send('amounts', { value: 'stop' })
    await advance('1m')
    const { runs, counts } = await system.workflowRuns(sum, { status: 'waiting' })
    t.same([runs.map(({ id }) => id), counts], [['orphan'], { waiting: 1, cancelled: 1 }])
  })()
})

t.test('a schedule does what `overlap` says', async (t) => {
  const overlaps = ['skip', 'queue', 'cancel', 'allow'] as const
  const run = overlaps.map((overlap) =>
    workflow(overlap, {
      ...ONE,
      schedule: { cron: '0 * * * *', overlap, input: 100 },
      run(minutes: number) {
        return this.sleep('work', minutes * 60_000)
      },
    }),
  )
  const found: string[][] = []
  const warnings = await warningsOf(
    withSystem({ run }, async ({ system, advance }) => {
      await advance('200m')
      for (const each of run) {
        const { runs } = await system.workflowRuns(each)
        found.push(runs.map(({ id, status }) => `${id.slice(11, 13)} ${status}`).sort())
      }
    }),
  )
  t.same(found, [
    ['01 completed', '03 waiting'],
    ['01 completed', '02 waiting'],
    ['01 cancelled', '02 cancelled', '03 waiting'],
    ['01 completed', '02 waiting', '03 waiting'],
  ])
  t.match(warnings, [/schedule of 'skip' skips 2020-01-01T02:00:00.000Z/])
})

t.test('a deployment changes a schedule, or ends it', async (t) => {
  const started: string[] = []
  const release = (cron?: string) =>
    workflow('job', {
      ...ONE,
      ...(cron && { schedule: { cron } }),
      run() {
        return this.step('note', () => started.push(this.id.slice(11, 16)))
      },
    })
  await withSystem({}, async ({ system, advance }) => {
    for (const cron of ['1 0 * * *', '1,3 0 * * *', undefined, '9 0 * * *']) {
      const running = await system.run(release(cron))
      await new Promise((resolve) => setTimeout(resolve, 120_000))
      await running.close()
      await advance(0)
    }
  })()
  t.same(started, ['00:01', '00:03'])
  t.throws(() => release('every night'), /cron expression 'every night' is not valid/)
})

t.test('a release without schedules holds one, as it does a run of a later version', async (t) => {
  const job = workflow('job', { ...ONE, schedule: { interval: '1h' }, run() {} })
  await withSystem({ run: [job] }, async ({ system, advance }) => {
    await advance('90m')
    const { status, version } = await system.workflow(job, 'actorlog.schedule').status()
    t.same([status, version], ['waiting', 2 ** 31])
    t.same((await system.workflowRuns(job)).counts, { completed: 1 }, 'it is not listed')
  })()
})

t.test('a timeout names the run, and what to do', async (t) => {
  await withSystem({ run: [sum] }, async ({ system }) => {
    const run = system.workflow(sum, 'a').with({ timeout: '2s' })
    await run.start(0)
    await t.rejects(run.result(), { code: 'ACTOR_ASK_DEADLINE', message: /^sum\/a has not ended/ })
    await t.rejects(run.ask('ad', 1), { message: /not answered 'ad'.*this\.on\('ad'/ })
  })()
})
